namespace DemoFl.Sharing;

// Access at any size, and vectors that overlay other memory.
internal sealed partial class RingVector
{
    private const int ChunkBytes = LargeVectors.ChunkBytes;

    private readonly Memory<byte>[] _chunks = [];
    private readonly Memory<byte>? _contiguous;

    /// <summary>A vector over existing memory, which is not cleared.</summary>
    internal RingVector(RingWidth ring, int length, Memory<float> memory)
    {
        Ring = ring;
        Length = length;
        _chunks = Split(memory);
        if (LongByteLength <= Array.MaxLength)
        {
            _contiguous = memory.BytesAt(0, ByteLength);
        }
    }

    /// <summary>64-bit words, in alternating chunks of two arrays.</summary>
    private RingVector(float[] even, float[] odd)
    {
        Ring = RingWidth.Bits64;
        Length = even.Length;
        int wholeBlocks = Length / LargeVectors.ChunkValues;
        _chunks = Split(ChunkAt);

        Memory<byte> ChunkAt(int index, int bytes)
        {
            int block = index / 2;
            if (block >= wholeBlocks)
            {
                return new byte[bytes];
            }

            float[] array = index % 2 == 0 ? even : odd;
            return array.AsMemory().BytesAt(block * (long)ChunkBytes, bytes);
        }
    }

    /// <summary>d * k / 8.</summary>
    public long LongByteLength => (long)Length * WordSize;

    /// <summary>The words as they go on the wire, at any size. No chunk splits a word.</summary>
    public IReadOnlyList<Memory<byte>> Chunks => _buffer is null ? _chunks : [_buffer];

    /// <summary>Whether the vector has an array of its own, and so is its only block.</summary>
    internal bool IsOneBlock => _buffer is not null;

    /// <summary>The pooled arrays that this vector overlays.</summary>
    internal float[][] Overlaid { get; private init; } = [];

    /// <summary>Adds whole words at a byte offset that may exceed 2 GiB.</summary>
    /// <inheritdoc cref="AddAt"/>
    public void AddChunk(long byteOffset, ReadOnlySpan<byte> words) => Combine(byteOffset, words, RingWords.Add);

    /// <summary>Subtracts whole words at a byte offset that may exceed 2 GiB.</summary>
    /// <inheritdoc cref="AddAt"/>
    public void SubtractChunk(long byteOffset, ReadOnlySpan<byte> words) => Combine(byteOffset, words, RingWords.Subtract);

    /// <summary>
    /// A vector that overwrites the two models from which it is encoded; the second only with 64-bit words. Each of its
    /// <see cref="BlocksToWrite"/> overwrites values of that block or of earlier ones, never of later ones.
    /// </summary>
    internal static RingVector InPlaceOf(RingWidth ring, float[] first, float[] second) =>
        ring == RingWidth.Bits64
            ? new(first, second) { Overlaid = [first, second] }
            : new(ring, first.Length, first) { Overlaid = [first] };

    /// <summary>The bytes from an offset to the end of its chunk.</summary>
    internal Memory<byte> ChunkFrom(long offset) =>
        _buffer?.AsMemory((int)offset) ?? _chunks[offset / ChunkBytes][(int)(offset % ChunkBytes)..];

    /// <summary>Passes each chunk with its byte offset.</summary>
    internal void Read(Action<long, ReadOnlySpan<byte>> take)
    {
        long offset = 0;
        foreach (var chunk in Chunks)
        {
            take(offset, chunk.Span);
            offset += chunk.Length;
        }
    }

    /// <summary>Contiguous blocks, each with the index of its first word and valid until the next.</summary>
    internal IEnumerable<(int Start, RingVector Block)> BlocksToRead()
    {
        foreach (var (start, block) in Blocks())
        {
            for (int done = 0; block != this && done < block.ByteLength; )
            {
                var source = ChunkFrom(((long)start * WordSize) + done);
                source[..Math.Min(source.Length, block.ByteLength - done)].CopyTo(block.Memory[done..]);
                done += source.Length;
            }

            yield return (start, block);
        }
    }

    /// <summary>Contiguous blocks that the caller overwrites entirely. Each is stored when the caller moves on.</summary>
    internal IEnumerable<(int Start, RingVector Block)> BlocksToWrite()
    {
        foreach (var (start, block) in Blocks())
        {
            yield return (start, block);
            if (block != this)
            {
                Combine((long)start * WordSize, block.Bytes, (_, target, words) => words.CopyTo(target));
                block.Clear();
            }
        }
    }

    private IEnumerable<(int Start, RingVector Block)> Blocks()
    {
        RingVector? block = null;
        for (int start = 0; start < Length; start += block.Length)
        {
            int length = Math.Min(LargeVectors.ChunkValues, Length - start);
            if (IsOneBlock)
            {
                block = this;
            }
            else if (block?.Length != length)
            {
                block = new RingVector(Ring, length);
            }

            yield return (start, block);
        }
    }

    private void Combine(RingVector other, Action<RingWidth, Span<byte>, ReadOnlySpan<byte>> combine)
    {
        for (long offset = 0; offset < LongByteLength; offset += other.ChunkFrom(offset).Length)
        {
            Combine(offset, other.ChunkFrom(offset).Span, combine);
        }
    }

    private void Combine(long offset, ReadOnlySpan<byte> words, Action<RingWidth, Span<byte>, ReadOnlySpan<byte>> combine)
    {
        RequireRoom(offset, words);
        while (!words.IsEmpty)
        {
            var target = ChunkFrom(offset).Span;
            int length = Math.Min(target.Length, words.Length);
            combine(Ring, target[..length], words[..length]);
            words = words[length..];
            offset += length;
        }
    }

    private Memory<byte>[] Split(Memory<float> memory)
    {
        return Split(ChunkAt);

        Memory<byte> ChunkAt(int index, int bytes) => memory.BytesAt((long)index * ChunkBytes, bytes);
    }

    /// <param name="chunkAt">Provides a chunk's memory, given its index and its number of bytes.</param>
    private Memory<byte>[] Split(Func<int, int, Memory<byte>> chunkAt)
    {
        int count = (int)((LongByteLength + ChunkBytes - 1) / ChunkBytes);
        var chunks = new Memory<byte>[count];
        for (int i = 0; i < count; i++)
        {
            long remaining = LongByteLength - ((long)i * ChunkBytes);
            chunks[i] = chunkAt(i, (int)Math.Min(ChunkBytes, remaining));
        }

        return chunks;
    }
}
