using System.Text.RegularExpressions;
using DemoFl.Learning;

namespace DemoFl.Hosting.Runs;

/// <summary>
/// Calls a local run's unnamed parties by their files in text for people: <c>north</c> for the <c>node-001</c> that reads north.csv.
/// Stored files, JSON and job keys keep the nodes' names. Immutable.
/// </summary>
internal sealed partial class PartyLabels
{
    private readonly Dictionary<string, string> _labels = [];

    public PartyLabels(IReadOnlyList<LocalParty> parties)
    {
        LocalParty[] unnamed = [.. parties.Where((party, index) => party.Name == LocalIdentities.ProcessName(index))];
        var stems = unnamed.Where(party => party.Trainer is null && StemOf(party) != party.Name).ToLookup(StemOf);
        foreach (var alike in stems.Where(group => group.Key.Length > 0))
        {
            bool isUnique = alike.Count() == 1 && parties.All(party => party.Name != alike.Key);
            foreach (var party in alike.Where(party => alike.Count(other => other.Data == party.Data) == 1))
            {
                _labels[party.Name] = TextTable.Printable(isUnique ? alike.Key : party.Data);
            }
        }
    }

    /// <summary>Replaces the names in a message. One in a path stays, and so does one in quotes, which is the user's own text.</summary>
    public string In(string text) => NumberedName().Replace(text, found => _labels.GetValueOrDefault(found.Value, found.Value));

    public Diagnostic In(Diagnostic diagnostic) => diagnostic with { Text = In(diagnostic.Text) };

    /// <summary>Empty for generated data.</summary>
    private static string StemOf(LocalParty party) =>
        Path.GetFileNameWithoutExtension(Path.TrimEndingDirectorySeparator(Datasets.PlaceOf(party.Data) ?? ""));

    [GeneratedRegex("""(?<![\w/\\.'"=-])node-\d{3,}(?![\w/\\-]|\.\w)""")]
    private static partial Regex NumberedName();
}
