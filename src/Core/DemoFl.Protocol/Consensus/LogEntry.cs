using System.Collections.Immutable;

namespace DemoFl.Protocol;

/// <summary>One line of the replicated log. What is at a position is the same wherever it stands.</summary>
/// <param name="Index">Counted from 1.</param>
/// <param name="Ballot">Of the coordinator that proposed it.</param>
/// <param name="Agreement">What is agreed once the entry is committed.</param>
internal sealed record LogEntry(long Index, Ballot Ballot, Agreement Agreement)
{
    /// <summary>Where it stands.</summary>
    public LogPosition Position => new(Index, Ballot);

    /// <exception cref="ArgumentException">The entries do not follow <paramref name="index"/> one by one.</exception>
    internal static void RequireNoGaps(long index, ImmutableArray<LogEntry> entries)
    {
        foreach (var entry in entries)
        {
            if (entry.Index != ++index)
            {
                throw new ArgumentException($"Entry {entry.Index} stands where {index} belongs.", nameof(entries));
            }
        }
    }
}
