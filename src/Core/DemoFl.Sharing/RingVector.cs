namespace DemoFl.Sharing;

/// <summary>
/// d words of Z_2^k, little-endian, over one buffer, or in chunks above 2 GiB: the bytes that are summed are the bytes on the wire.
/// Starts as zero. Not safe for concurrent writers; sums commute, so the order of additions never matters.
/// </summary>
internal sealed partial class RingVector
{
    private readonly byte[]? _buffer;

    /// <summary>A vector of <paramref name="length"/> zero words.</summary>
    /// <param name="ring">k.</param>
    /// <param name="length">d, at least 0; d * k / 8 bytes must be below 8 GiB.</param>
    /// <exception cref="ArgumentException">The ring is unknown or the length is out of range.</exception>
    public RingVector(RingWidth ring, int length)
    {
        if (ring is not (RingWidth.Bits8 or RingWidth.Bits16 or RingWidth.Bits32 or RingWidth.Bits64))
            throw new ArgumentException($"Ring width k = {(int)ring} must be 8, 16, 32 or 64 bits.", nameof(ring));
        var wordBytes = (int)ring / 8;
        var most = (long)Array.MaxLength * sizeof(float) / wordBytes;
        if (length < 0 || length > most)
            throw new ArgumentException($"Length d = {length} must be in [0, {most}] words.", nameof(length));
        Ring = ring;
        Length = length;
        if (LongByteLength <= Array.MaxLength) _buffer = Zeros.Of<byte>(length * wordBytes);
        else _chunks = Split(Zeros.Of<float>(LargeVectors.ValuesFor(LongByteLength)));
    }

    /// <summary>k.</summary>
    public RingWidth Ring { get; }

    /// <summary>d, in words.</summary>
    public int Length { get; }

    /// <summary>d * k / 8, up to 2 GiB; see <see cref="LongByteLength"/>.</summary>
    public int ByteLength => checked((int)LongByteLength);

    /// <summary>The words as they go on the wire, up to 2 GiB; see <see cref="Chunks"/>.</summary>
    public Memory<byte> Memory => _buffer ?? _contiguous ?? throw LargeVectors.NotContiguous(LongByteLength);

    /// <summary>The words as they go on the wire, up to 2 GiB; see <see cref="Chunks"/>.</summary>
    public Span<byte> Bytes => _buffer ?? Memory.Span;

    /// <summary>this += other, word by word modulo 2^k.</summary>
    /// <exception cref="ArgumentException">The other vector has another ring or length.</exception>
    public void Add(RingVector other)
    {
        RequireSameShape(other);
        Combine(other, RingWords.Add);
    }

    /// <summary>this -= other, word by word modulo 2^k.</summary>
    /// <exception cref="ArgumentException">The other vector has another ring or length.</exception>
    public void Subtract(RingVector other)
    {
        RequireSameShape(other);
        Combine(other, RingWords.Subtract);
    }

    /// <summary>Adds a received piece to the words that start at <paramref name="byteOffset"/>.</summary>
    /// <param name="byteOffset">Where the piece starts, in bytes; a multiple of the word size.</param>
    /// <param name="words">Whole little-endian words, of any memory alignment; may be empty.</param>
    /// <exception cref="ArgumentException">Offset or length is not a whole number of words, or the piece leaves the vector.</exception>
    public void AddAt(int byteOffset, ReadOnlySpan<byte> words) => AddChunk(byteOffset, words);

    /// <summary>Takes a piece off the words that start at <paramref name="byteOffset"/>.</summary>
    /// <inheritdoc cref="AddAt"/>
    public void SubtractAt(int byteOffset, ReadOnlySpan<byte> words) => SubtractChunk(byteOffset, words);

    /// <summary>Sets every word to zero.</summary>
    public void Clear()
    {
        _buffer.AsSpan().Clear();
        foreach (var chunk in _chunks) chunk.Span.Clear();
    }

    /// <summary>The word at <paramref name="index"/> read in two's complement, in [-2^(k-1), 2^(k-1)).</summary>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="index"/> is not in [0, d).</exception>
    public long SignedAt(int index)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(index);
        ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual(index, Length);
        return _buffer is null
            ? RingWords.ReadSigned(Ring, ChunkFrom((long)index * WordSize).Span, 0)
            : RingWords.ReadSigned(Ring, _buffer, index);
    }

    /// <summary>Bytes of one word, k / 8.</summary>
    internal int WordSize => (int)Ring / 8;

    internal void SetAt(int index, long value) => RingWords.Write(Ring, Bytes, index, value);

    private void RequireRoom(long byteOffset, ReadOnlySpan<byte> words)
    {
        if (byteOffset < 0 || byteOffset > LongByteLength || byteOffset % WordSize != 0)
        {
            throw new ArgumentException(
                $"Offset {byteOffset} must be a multiple of {WordSize} in [0, {LongByteLength}].", nameof(byteOffset));
        }

        var room = LongByteLength - byteOffset;
        if (words.Length > room || words.Length % WordSize != 0)
        {
            throw new ArgumentException(
                $"A piece of {words.Length} bytes at offset {byteOffset} must be a multiple of {WordSize} in [0, {room}].", nameof(words));
        }
    }

    private void RequireSameShape(RingVector other)
    {
        if (other.Ring == Ring && other.Length == Length)
            return;
        throw new ArgumentException(
            $"A vector of {other.Length} words of {(int)other.Ring} bits does not fit one of {Length} words of {(int)Ring} bits.",
            nameof(other));
    }
}
