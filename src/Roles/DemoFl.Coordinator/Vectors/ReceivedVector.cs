using DemoFl.Learning;
using DemoFl.Sharing;
using DemoFl.Wire;

namespace DemoFl.Coordinator.Vectors;

/// <summary>
/// A vector that arrives in pieces. One stream at a time writes; a broken one is taken up at <see cref="Received"/>. The header is the
/// same every time, or the upload is refused.
/// </summary>
internal sealed class ReceivedVector(IVectorBuffer buffer, byte[] lanes, Hash256 nonceHash) : IOpenAnswer
{
    private int _busy;

    public int Received => buffer.Written;

    /// <summary><see cref="Received"/> of a vector that may exceed 2 GiB.</summary>
    public long LongReceived => buffer.LongWritten;

    public bool IsComplete => LongReceived == buffer.LongLength && (!HasKey || Key is not null);

    /// <summary>Whether the key of its sender's lock ends the upload.</summary>
    internal bool HasKey { get; init; }

    /// <summary>That key, once it is here. Its mask is subtracted when the vector is added.</summary>
    internal MaskSeed? Key { get; private set; }

    /// <inheritdoc cref="SumTerms.CompletesLocked"/>
    internal bool CompletesLocked { get; init; }

    /// <inheritdoc cref="CoordinatorInput.VectorReceived.Unlocked"/>
    internal Hash256? Unlocked { get; init; }

    public ReadOnlySpan<byte> Lanes => lanes;

    public Hash256 NonceHash => nonceHash;

    public bool Matches(ReadOnlySpan<byte> otherLanes, Hash256 otherNonceHash) => otherNonceHash == nonceHash && otherLanes.SequenceEqual(lanes);

    /// <summary>False while another stream is writing.</summary>
    public bool TryBegin() => Interlocked.CompareExchange(ref _busy, 1, 0) == 0;

    public void End() => Interlocked.Exchange(ref _busy, 0);

    public void Append(ReadOnlySpan<byte> piece)
    {
        if (piece.Length is 0 or > WireLimits.PieceBytes || piece.Length > buffer.LongLength - LongReceived)
        {
            throw new WireFormatException(
                $"A piece of {piece.Length} bytes at offset {LongReceived} does not fit a vector of {buffer.LongLength} bytes "
                + $"in pieces of at most {WireLimits.PieceBytes}.");
        }

        buffer.Append(piece);
    }

    /// <summary>Takes the next frame of the upload: a piece, or the key after the last piece.</summary>
    internal void Take(V1.VectorFrame frame)
    {
        if (!HasKey || LongReceived < buffer.LongLength)
        {
            Append(frame.Piece.Span);
            return;
        }

        Key = frame.LockKey.Length == MaskSeed.Size
            ? new MaskSeed(frame.LockKey.Span)
            : throw new WireFormatException($"The upload must end with a lock_key of {MaskSeed.Size} bytes.");
    }

    /// <summary>Hands the complete vector over, piece by piece with its offset in bytes; a piece is whole words.</summary>
    /// <exception cref="InvalidDataException">It cannot be read back from where it was kept.</exception>
    public void Read(Action<int, ReadOnlySpan<byte>> take) => buffer.Read(take);

    /// <inheritdoc/>
    public void ReadChunks(Action<long, ReadOnlySpan<byte>> take) => buffer.ReadChunks(take);
}
