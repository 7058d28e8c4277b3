using System.Text.Json;
using System.Text.Json.Serialization;
using DemoFl.Privacy;

namespace DemoFl.Consent;

/// <summary>The kinds of job in a project.</summary>
internal enum ProjectWork
{
    /// <summary>Summaries, built-in studies and plans.</summary>
    Studies,

    /// <summary>Training, trees, and the evaluation of models.</summary>
    Training,

    /// <summary>Site functions.</summary>
    Functions,
}

/// <summary>The terms of a project that each owner can narrow.</summary>
/// <param name="Analysts">The users who may submit its jobs, as the server names them.</param>
/// <param name="Work">The kinds of job.</param>
/// <param name="Columns">The schema's columns that jobs may read; empty without a schema.</param>
/// <param name="Ends">The last day (UTC) on which a node answers.</param>
/// <param name="Risk">The highest risk of a finding that passes unasked: low or medium.</param>
/// <param name="FreeArguments">Whether site functions that take any number or formula run unasked.</param>
/// <param name="Limits">The most that all its jobs together may use.</param>
internal sealed record ProjectScope(
    string[] Analysts,
    ProjectWork[] Work,
    string[] Columns,
    DateOnly Ends,
    Risk Risk,
    bool FreeArguments,
    ProjectCounts Limits
)
{
    /// <summary>The days after a project's end for which a node keeps its workspace.</summary>
    public const int WorkspaceDays = 30;

    /// <summary>The quota in bytes on the files that the project's code keeps at a site; 0 for none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long Workspace { get; init; }

    /// <summary>The most kept columns that a site stores at one time.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int KeptColumns { get; init; }

    /// <summary>Whether survival curves may show single events unasked.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool ExactCurves { get; init; }

    /// <summary>Whether the project stores files or columns at the sites.</summary>
    [JsonIgnore]
    public bool HasWorkspace => Workspace > 0 || KeptColumns > 0;

    /// <summary>Null if the text is malformed.</summary>
    public static ProjectScope? Find(string text)
    {
        try
        {
            var scope = JsonSerializer.Deserialize(text, ConsentJson.Default.ProjectScope);
            return scope?.IsValid() == true ? scope : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    public static string NameOf(ProjectWork work) => $"{work}".ToLowerInvariant();

    public string ToJson() => JsonSerializer.Serialize(this, ConsentJson.Default.ProjectScope);

    public bool HasEndedAt(DateTimeOffset now) => DateOnly.FromDateTime(now.UtcDateTime) > Ends;

    /// <summary>The scope that allows only what both allow.</summary>
    public ProjectScope Within(ProjectScope other)
    {
        string[] analysts = [.. Analysts.Intersect(other.Analysts)];
        ProjectWork[] work = [.. Work.Intersect(other.Work)];
        string[] columns = [.. Columns.Intersect(other.Columns)];
        var ends = Ends < other.Ends ? Ends : other.Ends;
        var risk = Risk < other.Risk ? Risk : other.Risk;
        var limits = ProjectCounts.Combine(Limits, other.Limits, Math.Min);
        return new ProjectScope(analysts, work, columns, ends, risk, FreeArguments && other.FreeArguments, limits)
        {
            Workspace = Math.Min(Workspace, other.Workspace),
            KeptColumns = Math.Min(KeptColumns, other.KeptColumns),
            ExactCurves = ExactCurves && other.ExactCurves,
        };
    }

    public bool IsWithin(ProjectScope other) => Within(other).ToJson() == ToJson();

    public bool IsValid()
    {
        bool hasNames = Analysts.Concat(Columns).All(name => !string.IsNullOrEmpty(name));
        bool hasLimits = Limits.Named().All(limit => limit.Count is >= 0 and <= ProjectCounts.Most);
        bool hasQuotas = Workspace >= 0 && KeptColumns >= 0;
        return hasNames && hasLimits && hasQuotas && Work.All(Enum.IsDefined) && Risk is Risk.Low or Risk.Medium;
    }
}
