namespace DemoFl.Learning;

/// <summary>The commit record of a run with a strategy, which up to release 8 ended with the strategy's own bytes.</summary>
internal static class StoredStrategy
{
    /// <summary>The strategy's bytes after the weights; empty in a record of today.</summary>
    public static ReadOnlyMemory<byte> MemoryIn(ReadOnlyMemory<byte> record, int weights) =>
        record.IsEmpty ? default : record[StrategyMemory.LengthOf(weights)..];
}
