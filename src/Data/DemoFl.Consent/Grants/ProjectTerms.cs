using System.Text.Json;
using System.Text.Json.Serialization;
using DemoFl.Privacy;

namespace DemoFl.Consent;

/// <summary>A project as its analyst proposes it. Each of its jobs announces these terms, and an approval covers exactly them.</summary>
/// <param name="Name">The name by which jobs refer to it.</param>
/// <param name="Purpose">The analyst's explanation.</param>
/// <param name="Sites">The names of its sites, sorted.</param>
/// <param name="MinSites">The fewest of them in any sum.</param>
/// <param name="Leaders">The fewest leaders of any job.</param>
/// <param name="Dataset">The dataset's name; empty for a node's unnamed one.</param>
/// <param name="Schema">The text of the schema; null if a trainer or a job's code reads the data itself.</param>
/// <param name="Where">The filter of the cohort; null for all rows.</param>
/// <param name="Scope">The terms that an owner can narrow.</param>
internal sealed record ProjectTerms(
    string Name,
    string Purpose,
    string[] Sites,
    int MinSites,
    int Leaders,
    string Dataset,
    string? Schema,
    string? Where,
    ProjectScope Scope
)
{
    /// <summary>The job key that names a project, and the task of the job that proposes one.</summary>
    public const string Key = ProjectDeclaration.Task;

    /// <summary>The longest <see cref="Text"/>, so that it fits into an announcement beside a plan.</summary>
    public const int MaxLength = 1 << 20;

    /// <summary>The key of a request that has warned its owner of a medium risk. Stored approvals have it, so it must not change.</summary>
    private const string MediumRisk = "risk=medium";

    /// <summary>The canonical JSON.</summary>
    [JsonIgnore]
    public string Text => JsonSerializer.Serialize(this, ConsentJson.Default.ProjectTerms);

    /// <summary>The owner's request, without its details. It has the same ID at every site.</summary>
    [JsonIgnore]
    public Ask Request =>
        new(AskKind.Project, Text, $"The project {Name}") { Disclosures = Scope.Risk == Risk.Medium ? [MediumRisk] : null };

    /// <summary>The terms at a site. A medium risk holds only if its owner has set it, or her request has warned of it.</summary>
    public ProjectScope ScopeUnder(Ask request, Narrowing narrowing)
    {
        var scope = narrowing.AppliedTo(Scope);
        bool isAccepted = narrowing.Risk == Risk.Medium || request.Disclosures?.Contains(MediumRisk) == true;
        return isAccepted ? scope : scope with { Risk = Risk.Low };
    }

    /// <summary>
    /// Whether the jobs of a version that this one replaces can go on within this one's scope. A workspace belongs to one version, so
    /// they cannot if they have one.
    /// </summary>
    public bool Admits(ProjectTerms replaced)
    {
        bool hasSameRows = Dataset == replaced.Dataset && Schema == replaced.Schema && Where == replaced.Where;
        bool hasItsSites = !replaced.Sites.Except(Sites).Any();
        bool isAsProtected = replaced.MinSites >= MinSites && replaced.Leaders >= Leaders;
        return hasSameRows && hasItsSites && isAsProtected && !replaced.Scope.HasWorkspace;
    }

    /// <summary>Null unless the text is canonical, and has no unknown part.</summary>
    public static ProjectTerms? Find(string text)
    {
        try
        {
            var terms = text.Length <= MaxLength ? JsonSerializer.Deserialize(text, ConsentJson.Default.ProjectTerms) : null;
            return terms?.Text == text && terms.IsValid() ? terms : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    /// <summary>Whether a text can name a project. It is also the name of a file, and cannot be taken for a job's number.</summary>
    public static bool IsName(string name)
    {
        bool isPlain = name.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_');
        return isPlain && name.Length is > 0 and <= 40 && char.IsAsciiLetter(name[0]);
    }

    private bool IsValid()
    {
        bool hasSites = Sites.All(site => !string.IsNullOrEmpty(site)) && Sites.Distinct().Count() == Sites.Length;
        bool hasCounts = MinSites >= TwoSites.Count && MinSites <= Sites.Length && Leaders > 0;
        return IsName(Name) && hasSites && hasCounts && (Where is null || Schema is not null) && Scope.IsValid();
    }
}
