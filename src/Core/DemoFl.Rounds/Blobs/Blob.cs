using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using DemoFl.Protocol;
using DemoFl.Sharing;
using DemoFl.Storage;

namespace DemoFl.Rounds;

/// <summary>
/// Immutable bytes, up to 8 GiB: a model, a masked sum or a file. Large ones are <see cref="MappedMemory"/>, so a blob must stay reachable
/// while a span of it is in use, and never holds a secret. Thread-safe.
/// </summary>
internal sealed class Blob
{
    public const long MaxLength = (8L << 30) - 1024;

    // One of the two holds the content.
    private readonly ReadOnlyMemory<byte> _bytes;
    private readonly ReadOnlyMemory<float> _values;
    private StrongBox<Hash256>? _hash;

    public Blob(ReadOnlyMemory<byte> bytes)
    {
        _bytes = bytes;
        Length = bytes.Length;
    }

    /// <summary>Wraps values, or their first <paramref name="length"/> bytes.</summary>
    public Blob(ReadOnlyMemory<float> values, long? length = null)
    {
        _values = values;
        Length = length ?? ((long)values.Length * sizeof(float));
    }

    public long Length { get; }

    /// <summary>SHA-256, computed on first use.</summary>
    public Hash256 Hash => (_hash ??= new(_values.IsEmpty ? Hash256.Of(_bytes.Span) : HashOf(Chunks()))).Value;

    /// <exception cref="InvalidOperationException">The blob exceeds 2 GiB.</exception>
    public ReadOnlyMemory<byte> Bytes => Length <= Array.MaxLength ? Slice(0, (int)Length) : throw LargeVectors.NotContiguous(Length);

    /// <summary>The content as float32.</summary>
    public ReadOnlyMemory<float> Values =>
        _values.IsEmpty ? new CastMemory<byte, float>(MemoryMarshal.AsMemory(_bytes)).Memory : _values[..(int)(Length / sizeof(float))];

    public static bool IsLarge(long bytes) => LargeVectors.IsLarge(bytes / sizeof(float));

    /// <summary>Zeros for a blob's content, in a scratch file if they are many.</summary>
    public static Memory<float> Allocate(int values) =>
        LargeVectors.IsLarge(values) ? MappedMemory.Scratch(values, MappedMemory.ScratchFolders) : new float[values];

    /// <summary>Copies values, and optionally changes the copy.</summary>
    public static Blob CopyOf(ReadOnlySpan<float> values, Action<Span<float>>? change = null)
    {
        var copy = LargeVectors.IsLarge(values.Length) ? Allocate(values.Length) : GC.AllocateUninitializedArray<float>(values.Length);
        values.CopyTo(copy.Span);
        change?.Invoke(copy.Span);
        return new Blob(copy);
    }

    /// <summary>The content of a file that is never rewritten in place. It outlives the file's deletion.</summary>
    /// <exception cref="InvalidDataException">The file exceeds 8 GiB.</exception>
    public static Blob OfFile(string path)
    {
        using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
        long length = file.Length;
        if (length > MaxLength)
        {
            throw new InvalidDataException($"{path} has {length} bytes, and no file of a run reaches 8 GiB. Restore it from a backup.");
        }

        // Windows cannot replace a mapped file.
        return IsLarge(length) && !OperatingSystem.IsWindows() ? new Blob(MappedMemory.Of(file), length) : Read(file, length);
    }

    /// <summary>Copies the next bytes of a stream.</summary>
    /// <exception cref="EndOfStreamException">It has fewer.</exception>
    public static Blob Read(Stream stream, long length)
    {
        var blob = IsLarge(length) ? new Blob(Allocate(LargeVectors.ValuesFor(length)), length) : new Blob(new byte[length]);
        foreach (var chunk in blob.Chunks())
        {
            stream.ReadExactly(MemoryMarshal.AsMemory(chunk).Span);
        }

        return blob;
    }

    public static Hash256 HashOf(IEnumerable<ReadOnlyMemory<byte>> chunks)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        foreach (var chunk in chunks)
        {
            hash.AppendData(chunk.Span);
        }

        return new Hash256(hash.GetHashAndReset());
    }

    public ReadOnlyMemory<byte> Slice(long offset, int length) =>
        _values.IsEmpty ? _bytes.Slice((int)offset, length) : _values.BytesAt(offset, length);

    public IEnumerable<ReadOnlyMemory<byte>> Chunks(int size = LargeVectors.ChunkBytes, long from = 0)
    {
        for (long at = from; at < Length; at += size)
        {
            yield return Slice(at, (int)Math.Min(size, Length - at));
        }
    }

    public byte[] ToArray()
    {
        byte[] copy = Bytes.ToArray();
        GC.KeepAlive(this);
        return copy;
    }

    public void WriteTo(Stream stream)
    {
        foreach (var chunk in Chunks())
        {
            stream.Write(chunk.Span);
        }
    }
}
