namespace DemoFl.Learning;

/// <summary>What of a data set may be used at all. The loader keeps to it, so that what is beyond never reaches a trainer.</summary>
/// <param name="Columns">The columns of a table that may be read, the label's among them; null for all. Others are not even parsed.</param>
/// <param name="TrainingShare">
/// The share of the training examples that may be used, above 0 and up to 1; at least one stays. The same data give the same examples.
/// </param>
internal sealed record DatasetLimits(IReadOnlyList<string>? Columns = null, double TrainingShare = 1)
{
    /// <summary>A stream of draws that no other part of the library uses.</summary>
    private const ulong Seed = 0x6F77_6E65_7273;

    /// <summary>Everything may be used.</summary>
    public static DatasetLimits None { get; } = new();

    /// <summary>Whether a table is read for differential privacy: no cell decides whether its row counts, or whether reading fails.</summary>
    internal bool ForPrivacy { get; init; }

    /// <summary>The job for which a node reads its table; null for any other reader.</summary>
    internal TrainingRead? Job { get; init; }

    /// <inheritdoc cref="Tables.TableOptions.Kept"/>
    internal Tables.IKeptColumns? Kept { get; init; }

    internal TrainTest Apply(TrainTest parts) =>
        TrainingShare < 1 ? parts with { Train = parts.Train.Subset(HoldOut.Deal(parts.Train.Count, 1 - TrainingShare, Seed).Train) } : parts;
}
