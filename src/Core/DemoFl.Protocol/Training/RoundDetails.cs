namespace DemoFl.Protocol;

/// <summary>
/// The part of a <see cref="RoundSpec"/> for exact averaging, evaluation and named metrics. It is signed with the rest.
/// </summary>
/// <param name="Purpose">The content of the answer.</param>
/// <param name="Index">The training round, from 1, not counting aborted rounds. In an evaluation, the last training round.</param>
/// <param name="Rounds">The job's number of training rounds.</param>
/// <param name="Tensors">The number of tensors with counters of their own; 0 in an evaluation and without secure aggregation.</param>
internal sealed record RoundDetails(RoundPurpose Purpose, int Index, int Rounds, int Tensors)
{
    /// <summary>The most named metrics of a job.</summary>
    public const int MaxMetrics = 16;

    /// <summary>The largest absolute exponent of a limit.</summary>
    public const int MaxLimit = 96;

    private const int FixedLanes = 17,
        LanesPerMetric = 12,
        LanesPerMagnitude = 4;

    /// <summary>Whether updates are neither clipped nor capped. The clip range and C_max then do not apply to training.</summary>
    public bool IsExact { get; init; }

    /// <summary>Whether the update is minus the mean gradient of the loss over all of a party's examples, without local steps.</summary>
    public bool IsGradient { get; init; }

    /// <summary>For an exact update: log2 of each tensor's limit on count * |W_i - W_t|.</summary>
    public ValueList<int> Limits { get; init; }

    /// <summary>For an exact update: the tensors that are sent in 64 bits.</summary>
    public WideTensors Wide { get; init; }

    /// <summary>The job's own settings for trainers, as a JSON object; empty if it has none.</summary>
    public string Config { get; init; } = "";

    /// <summary>The names of the trainers' metrics to aggregate.</summary>
    public ValueList<string> Metrics { get; init; }

    /// <summary>The count of contributors; null for none. It is not signed.</summary>
    public ContributorCount? Contributors { get; init; }

    /// <summary>The persons of each class at all parties, rounded down; empty unless a table's preparation has counted them.</summary>
    /// <remarks>They are the server's word, and are not signed.</remarks>
    public ValueList<int> ClassPersons { get; init; }

    /// <summary>Counts and metrics, then either wide tensors, overflows and magnitudes, or each tensor's clipped values.</summary>
    internal int LaneCount =>
        FixedLanes
        + (LanesPerMetric * Metrics.Count)
        + (IsExact ? (Purpose == RoundPurpose.Update ? Wide.Values : 0) + 1 + (LanesPerMagnitude * Tensors) : Tensors);

    internal CanonicalWriter AddTo(CanonicalWriter writer)
    {
        int flags = (IsExact ? 1 : 0) | (IsGradient ? 2 : 0);
        writer.Text("details").Int32((int)Purpose);
        writer.Int32(Index).Int32(Rounds).Int32(Tensors);
        writer.Int32(flags).Text(Config);

        writer.Int32(Limits.Count);
        foreach (int limit in Limits)
        {
            writer.Int32(limit);
        }

        writer.Int32(Wide.Values).Int32(Wide.Indices.Count);
        foreach (int tensor in Wide.Indices)
        {
            writer.Int32(tensor);
        }

        writer.Int32(Metrics.Count);
        foreach (string name in Metrics)
        {
            writer.Text(name);
        }

        return writer;
    }
}
