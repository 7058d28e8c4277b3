namespace DemoFl.Coordinator.Definitions;

/// <summary>The properties that decide whether two training jobs' results can be subtracted.</summary>
/// <param name="Dataset">The name of the nodes' dataset.</param>
/// <param name="Start">The SHA-256 of the start file, or else the built-in model, its seed and its columns.</param>
/// <param name="IsExactFit">Whether the result follows from the rows, whatever the start.</param>
/// <param name="KMin">The job's k_min.</param>
internal sealed record ModelOrigin(string? Dataset, string Start, bool IsExactFit, int KMin)
{
    /// <summary>The SHA-256 of each model that the job only evaluates; empty for training.</summary>
    public string[] Evaluated { get; init; } = [];
}
