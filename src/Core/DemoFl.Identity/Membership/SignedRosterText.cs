using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;

namespace DemoFl.Identity;

/// <summary>The grammar of a <see cref="SignedRoster"/>. Everything but the entries is a comment to a reader of plain rosters.</summary>
internal static partial class SignedRosterText
{
    public const string Header = "#: demofl-roster 1\n";
    public const string SignatureMark = "#: signature ";

    private const string ChangedCluster = "cluster-changed";

    /// <summary>Whether a text has any line of a signed roster, so that the remains of one are not taken for a plain roster.</summary>
    public static bool IsSigned(string text) =>
        Mark().IsMatch(text) || (text.Length > 1 && Header.StartsWith(text, StringComparison.Ordinal));

    /// <summary>The canonical text that is signed.</summary>
    public static string Format(RosterContent content, long version, ReadOnlySpan<byte> organiser)
    {
        var text = new StringBuilder(Header);
        text.Append(CultureInfo.InvariantCulture, $"#: federation {content.Federation}\n#: version {version}\n");
        text.Append("#: organiser ").Append(Convert.ToBase64String(organiser)).Append('\n').Append(content.Members.Format());
        string[] lines =
        [
            .. content.Servers.Select(s => $"address {s.Name} {s.Url.OriginalString} {s.PeerUrl?.OriginalString}".TrimEnd()),
            .. content.HasChangedCluster ? [ChangedCluster] : Array.Empty<string>(),
            .. content.Candidates.Select(name => $"candidate {name}"),
            .. content.People.Select(p => $"person {p.Name} {p.Role.ToString().ToLowerInvariant()} {p.TokenHash}"),
            .. content.Revoked.Select(key => $"revoked {Convert.ToBase64String(key.Span)}"),
            .. content.History.Counts.Select(entry => $"history {entry.Key} {entry.Value}").Order(StringComparer.Ordinal),
        ];
        return text.AppendJoin("", lines.Select(line => $"#: {line}\n")).ToString();
    }

    /// <summary>Reads the lines before the entries.</summary>
    public static (string Federation, long Version, byte[] Organiser) ParseHead(string text)
    {
        var head = Head().Match(text);
        if (!head.Success)
        {
            throw new FormatException("The roster's first four lines are damaged, or have an unknown format.");
        }

        string federation = head.Groups[1].Value;
        long version = long.Parse(head.Groups[2].Value, CultureInfo.InvariantCulture);
        byte[] organiser = Convert.FromBase64String(head.Groups[3].Value);
        return (federation, version, organiser);
    }

    /// <summary>Reads the rest. Unknown lines are skipped, so that the format can grow.</summary>
    public static RosterContent ParseContent(string text, string federation)
    {
        var marked = text.Split('\n').Where(line => line.StartsWith("#: ", StringComparison.Ordinal));
        string[][] lines = [.. marked.Select(line => line[3..].Split(' '))];
        var content = new RosterContent(federation, Roster.Of(RosterText.Parse(text)))
        {
            Servers = [.. Of("address", 3).Select(ParseServer)],
            HasChangedCluster = Of(ChangedCluster, 1).Any(),
            Candidates = [.. Of("candidate", 2).Select(w => w[1])],
            People = [.. Of("person", 4).Select(ParsePerson)],
            Revoked = [.. Of("revoked", 2).Select(w => (ReadOnlyMemory<byte>)Convert.FromBase64String(w[1]))],
            History = HistoryOf(Of("history", 3)),
        };
        return content.Error() is { } error ? throw new FormatException(error) : content;

        IEnumerable<string[]> Of(string kind, int minWords)
        {
            foreach (string[] words in lines.Where(line => line[0] == kind))
            {
                if (words.Length < minWords)
                {
                    throw new FormatException($"A line '{kind}' is too short.");
                }

                yield return words;
            }
        }
    }

    private static RosterServer ParseServer(string[] words)
    {
        var url = new Uri(words[2]);
        var peerUrl = words.Length > 3 ? new Uri(words[3]) : null;
        return new RosterServer(words[1], url, peerUrl);
    }

    private static RosterPerson ParsePerson(string[] words) => new(words[1], RoleOf(words[2]), words[3]);

    private static RemovalHistory HistoryOf(IEnumerable<string[]> lines)
    {
        var counts = new Dictionary<string, int>();
        foreach (string[] words in lines)
        {
            if (!int.TryParse(words[2], NumberStyles.None, CultureInfo.InvariantCulture, out int count) || !counts.TryAdd(words[1], count))
            {
                throw new FormatException("A line 'history' is repeated, or has no count.");
            }
        }

        return new RemovalHistory(counts);
    }

    private static PersonRole RoleOf(string word) =>
        Enum.TryParse(word, ignoreCase: true, out PersonRole role) ? role : throw new FormatException("A person has an unknown role.");

    [GeneratedRegex(@"^#: (demofl-roster\b|(organiser|revoked) MFkw|signature [A-Za-z0-9+/]{40})", RegexOptions.Multiline)]
    private static partial Regex Mark();

    [GeneratedRegex(
        @"\A#: demofl-roster 1\n#: federation ([a-z0-9._-]{1,63})\n#: version ([1-9][0-9]{0,17})\n#: organiser ([A-Za-z0-9+/]{122}==)\n"
    )]
    private static partial Regex Head();
}
