using System.Buffers.Binary;

namespace DemoFl.Protocol;

/// <summary>Proof-of-work difficulty adjustment, targeting one block per <paramref name="Interval"/> across all parties.</summary>
/// <param name="Interval">Mean time between blocks.</param>
internal readonly record struct WorkTarget(TimeSpan Interval)
{
    /// <summary>Difficulty of the first block; low, so that adjustment starts quickly.</summary>
    public const ulong First = 1 << 16;

    /// <summary>One adjustment step is the difficulty divided by this.</summary>
    private const ulong StepDivisor = 8;

    /// <summary>Maximum downward steps per block.</summary>
    private const long MaxStepsDown = 4;

    /// <summary>
    /// A block's difficulty: one step above its parent's after a short interval, and lower the longer it took. For exponentially
    /// distributed intervals with the target mean, the steps cancel out.
    /// </summary>
    /// <param name="before">The parent block; height 0 for genesis.</param>
    /// <param name="time">The new block's timestamp.</param>
    public ulong After(BlockMessage.Found before, long time)
    {
        if (before.Height == 0)
        {
            return First;
        }

        long soon = Math.Max(1, (long)(Interval.TotalMilliseconds * 0.68)),
            steps = Math.Max(1 - ((time - before.Time) / soon), -MaxStepsDown);
        ulong step = Math.Max(1, before.Difficulty / StepDivisor);
        return steps > 0 ? before.Difficulty + step : Math.Max(1, before.Difficulty - Math.Min(before.Difficulty, step * (ulong)-steps));
    }

    /// <summary>Whether a hash meets the difficulty.</summary>
    public static bool IsReached(Hash256 hash, ulong difficulty)
    {
        Span<byte> bytes = stackalloc byte[Hash256.Size];
        hash.CopyTo(bytes);
        return BinaryPrimitives.ReadUInt128BigEndian(bytes) < UInt128.MaxValue / difficulty;
    }
}
