using System.Text.Json.Serialization;

namespace DemoFl.Learning;

/// <summary>A task's progress in the unit of the job's <c>rounds</c>, without preprocessing, tree levels and evaluations.</summary>
/// <param name="Done">The completed units.</param>
/// <param name="Total">The planned units. A run may stop early.</param>
/// <param name="Unit">The unit's name in the singular.</param>
internal sealed record TaskProgress(
    [property: JsonPropertyName("done")] int Done,
    int Total,
    [property: JsonPropertyName("unit")] string Unit = "round"
)
{
    /// <summary>The planned units; at least <see cref="Done"/>, even if a run was resumed with fewer.</summary>
    [JsonPropertyName("total")]
    public int Total { get; } = Math.Max(Done, Total);

    /// <summary>Whether the units are the job's <c>rounds</c>, and not the questions of a plan.</summary>
    internal bool CountsRounds => Unit is "round" or "boosting round";

    /// <summary>For example, "3 of 100 boosting rounds".</summary>
    public override string ToString() => $"{Done} of {Total} {Unit}{(Total == 1 ? "" : "s")}";
}
