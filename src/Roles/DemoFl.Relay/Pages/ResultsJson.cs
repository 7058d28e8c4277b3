using System.Text.Json.Serialization;
using DemoFl.Coordinator.Reports;
using DemoFl.Learning;

namespace DemoFl.Relay.Pages;

/// <summary>The JSON of <see cref="ResultPages"/>. The README of this project describes the fields.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull
)]
[JsonSerializable(typeof(ResultsOverview))]
[JsonSerializable(typeof(JobDetail))]
[JsonSerializable(typeof(TreeOutline))]
internal sealed partial class ResultsJson : JsonSerializerContext;

/// <summary>The part of the console's front page that is for viewers only.</summary>
internal sealed record ResultsOverview(
    string? User,
    string? Role,
    Plot? Plot,
    IReadOnlyList<JobSummary> Jobs,
    IReadOnlyList<OnlineRow> Online,
    IReadOnlyList<MemberRow> Members
);

/// <summary>A node of the roster, as in <see cref="V1.MemberStatus"/>.</summary>
internal sealed record MemberRow(string Name, bool Online, long LastSeen, string Version, IReadOnlyList<string> Reasons, bool Removed);

/// <summary>A connected node, the datasets that its owner lists, and its reasons for staying out of jobs.</summary>
internal sealed record OnlineRow(
    string Name,
    IReadOnlyList<string> Datasets,
    bool InRun,
    IReadOnlyList<string> Holds,
    bool WithoutData = false
);

/// <summary>A job's origin, and the last value of each curve.</summary>
internal sealed record JobSummary(uint Number, string Author, string Purpose, string Waiting, IReadOnlyDictionary<string, double> Metrics)
{
    /// <summary>Null unless the job is a study plan.</summary>
    public PlanRow? Plan { get; init; }

    /// <summary>The name of the project that the job belongs to or proposes, or null.</summary>
    public string? Project { get; init; }

    /// <inheritdoc cref="JobOperations.OfferedTo"/>
    public IReadOnlyList<string> Actions { get; init; } = [];
}

/// <summary>
/// A job's page. <paramref name="Page"/> is a query's result.html, <paramref name="Diagnostics"/> are those that it lacks, and
/// <paramref name="Problem"/> names a file that could not be read.
/// </summary>
internal sealed record JobDetail(
    JobRow Job,
    JobSummary Summary,
    IReadOnlyDictionary<string, string> Settings,
    IReadOnlyList<string> Defaults,
    IReadOnlyList<JobCurve> Curves,
    PlotRow? Plot,
    string? Page,
    IReadOnlyList<JobFileRow> Files,
    IReadOnlyList<Diagnostic> Diagnostics,
    string? Problem
)
{
    /// <summary>The sites in the job's sums, and the other members; null if they are not known.</summary>
    public ModelSites? Sites { get; init; }
}

/// <summary>A file for download, with its size in bytes.</summary>
internal sealed record JobFileRow(string Name, ulong Size, string Sha256, bool Input);

/// <summary>One of a model's <paramref name="Count"/> trees. The first node is the root.</summary>
internal sealed record TreeOutline(int Count, int Outputs, IReadOnlyList<OutlineNode> Nodes);

/// <summary>A leaf with its weight, or a split whose children are at <paramref name="Yes"/> and the next index.</summary>
internal sealed record OutlineNode(string? Condition, bool MissingIsYes, int Yes, float Value);
