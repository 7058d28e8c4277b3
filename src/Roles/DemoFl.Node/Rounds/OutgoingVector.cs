using DemoFl.Sharing;

namespace DemoFl.Node.Rounds;

/// <summary>A vector to upload, which need not exist as a whole.</summary>
/// <param name="Length">Its length in bytes.</param>
/// <param name="ReadAsync">Returns at least one byte from an offset on, valid until the next call.</param>
internal sealed record OutgoingVector(long Length, Func<long, ValueTask<ReadOnlyMemory<byte>>> ReadAsync)
{
    /// <summary>No words, for a key that is sent alone.</summary>
    public static readonly OutgoingVector Empty = new(0, _ => default);

    /// <summary>The key that is revealed after the last piece, or null.</summary>
    public MaskSeed? LockKey { get; init; }

    public static OutgoingVector Of(RingVector vector) => new(vector.LongByteLength, offset => new(vector.ChunkFrom(offset)));
}
