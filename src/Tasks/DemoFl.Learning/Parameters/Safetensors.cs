using System.Buffers.Binary;
using System.Runtime.InteropServices;
using DemoFl.Storage;

namespace DemoFl.Learning;

/// <summary>
/// Reads and writes checkpoints in the safetensors format (all read as float32), which PyTorch, JAX and the Hugging Face tools load:
/// eight bytes little-endian header length, a JSON header, then the tensors' bytes without gaps. Equal input gives equal bytes.
/// Thread-safe.
/// </summary>
internal static class Safetensors
{
    /// <summary>The longest header that is read, in bytes.</summary>
    public const int MaxHeaderBytes = 16 * 1024 * 1024;

    private const string FormatKey = "format", PyTorch = "pt";

    // A file may claim any size: memory follows the bytes that really arrive, in steps of this many values.
    private const int FirstAllocationValues = 1 << 20;

    /// <summary>
    /// Metadata for <see cref="Write(Stream, ParameterLayout, ReadOnlySpan{float}, IReadOnlyDictionary{string, string})"/>, which writes them as
    /// they are, with what transformers and others ask of a model: the format <c>pt</c>, unless these name one.
    /// </summary>
    public static Dictionary<string, string> ForLoaders(IReadOnlyDictionary<string, string> metadata)
    {
        var all = metadata.ToDictionary(StringComparer.Ordinal);
        all.TryAdd(FormatKey, PyTorch);
        return all;
    }

    /// <summary>
    /// Writes a checkpoint by way of a temporary file beside it, flushed to disk and renamed: the path never holds half a file.
    /// </summary>
    /// <exception cref="ArgumentException">The number of values is not the layout's.</exception>
    public static void Write(
        string path, ParameterLayout layout, ReadOnlySpan<float> values, IReadOnlyDictionary<string, string>? metadata = null)
    {
        // The writer may not hold on to a span.
        float[] all = values.ToArray();
        DurableFile.WriteShared(path, file => Write(file, layout, all, metadata));
    }

    /// <summary>Writes a checkpoint to a stream at its present position.</summary>
    /// <exception cref="ArgumentException">The number of values is not the layout's.</exception>
    public static void Write(
        Stream stream, ParameterLayout layout, ReadOnlySpan<float> values, IReadOnlyDictionary<string, string>? metadata = null) =>
        Write(stream.Write, layout, values, metadata);

    /// <summary>Passes a checkpoint's bytes on in order, without copying the values.</summary>
    /// <exception cref="ArgumentException">The number of values is not the layout's.</exception>
    internal static void Write(
        Action<ReadOnlySpan<byte>> write, ParameterLayout layout, ReadOnlySpan<float> values, IReadOnlyDictionary<string, string>? metadata)
    {
        RequireLittleEndian();
        if (values.Length != layout.Length)
            throw new ArgumentException(
                $"The layout has {layout.Length} parameters, but {values.Length} values were given.", nameof(values));

        var header = SafetensorsHeader.Encode(layout, metadata);
        Span<byte> length = stackalloc byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64LittleEndian(length, (ulong)header.Length);
        write(length);
        write(header);
        while (!values.IsEmpty)
        {
            var chunk = values[..Math.Min(values.Length, FirstAllocationValues)];
            write(MemoryMarshal.AsBytes(chunk));
            values = values[chunk.Length..];
        }
    }

    /// <summary>Reads a checkpoint file.</summary>
    /// <exception cref="InvalidDataException">The file is not a whole safetensors file; the message says what to do.</exception>
    public static (ParameterLayout Layout, float[] Values, IReadOnlyDictionary<string, string> Metadata) Read(string path)
    {
        using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.Read);
        try
        {
            return Read(file);
        }
        catch (InvalidDataException error)
        {
            throw new InvalidDataException($"{path}: {error.Message}", error);
        }
    }

    /// <summary>Reads a checkpoint from a stream, to the stream's end. The tensors come in the order of their bytes.</summary>
    /// <exception cref="InvalidDataException">The bytes are not a whole safetensors file; the message says what to do.</exception>
    public static (ParameterLayout Layout, float[] Values, IReadOnlyDictionary<string, string> Metadata) Read(Stream stream)
    {
        var (layout, metadata, types) = ReadHeader(stream);
        float[] values = [];
        ReadValues(stream, layout, types, length =>
        {
            Array.Resize(ref values, length);
            return values;
        });
        return (layout, values, metadata);
    }

    /// <summary>Reads a checkpoint from a seekable stream, keeping a large one off the heap. The float32 of a blob are not copied.</summary>
    internal static (ParameterLayout Layout, Blob Values, IReadOnlyDictionary<string, string> Metadata) Load(Stream stream)
    {
        var (layout, metadata, types) = ReadHeader(stream);
        if (stream is BlobStream { Blob: var file } && types.All(type => type.IsFloat32) && stream.Position % sizeof(float) == 0
            && stream.Length - stream.Position == (long)layout.Length * sizeof(float))
            return (layout, new Blob(file.Values[^layout.Length..]), metadata);
        return (layout, new Blob(ReadValues(stream, layout, types, Blob.Allocate)), metadata);
    }

    internal static (ParameterLayout Layout, IReadOnlyDictionary<string, string> Metadata, TensorType[] Types) ReadHeader(Stream stream)
    {
        RequireLittleEndian();
        Span<byte> length = stackalloc byte[sizeof(ulong)];
        if (stream.ReadAtLeast(length, length.Length, throwOnEndOfStream: false) < length.Length)
            throw new InvalidDataException("the file ends within the first 8 bytes; it is not a safetensors file. Export the model again.");

        var headerBytes = BinaryPrimitives.ReadUInt64LittleEndian(length);
        if (headerBytes is < 2 or > MaxHeaderBytes)
        {
            throw new InvalidDataException(
                $"the header claims {headerBytes} bytes, allowed are 2 to {MaxHeaderBytes}; "
                + "the file is damaged or not safetensors, export it again.");
        }

        var header = new byte[headerBytes];
        if (stream.ReadAtLeast(header, header.Length, throwOnEndOfStream: false) < header.Length)
            throw new InvalidDataException($"the file ends within its header of {headerBytes} bytes; copy or export it again.");

        return SafetensorsHeader.Decode(header);
    }

    /// <summary>Calls <paramref name="resize"/> once for a seekable stream, and otherwise as the bytes arrive.</summary>
    private static Memory<float> ReadValues(Stream stream, ParameterLayout layout, TensorType[] types, Func<int, Memory<float>> resize)
    {
        var promised = layout.Tensors.Zip(types, (tensor, type) => (long)tensor.Length * type.Size).Sum();
        if (stream.CanSeek && stream.Length - stream.Position < promised) throw Truncated(stream.Length - stream.Position, promised);
        var values = resize(stream.CanSeek ? layout.Length : Math.Min(layout.Length, FirstAllocationValues));
        var (filled, bytes) = (0, 0L);
        foreach (var (tensor, type) in layout.Tensors.Zip(types))
        {
            for (var end = filled + tensor.Length; filled < end;)
            {
                if (filled == values.Length) values = resize((int)Math.Min(layout.Length, filled * 2L));
                var count = Math.Min(Math.Min(end, values.Length) - filled, FirstAllocationValues);
                var read = type.Fill(stream, values.Span.Slice(filled, count));
                (filled, bytes) = (filled + count, bytes + read);
                if (read < count * type.Size) throw Truncated(bytes, promised);
            }
        }

        if (stream.ReadByte() >= 0)
            throw new InvalidDataException(
                $"there are bytes after the {promised} that the header describes; the file is damaged, export it again.");
        return values;
    }

    private static InvalidDataException Truncated(long bytes, long promised) =>
        new($"the tensors end after {bytes} bytes, the header promises {promised}; copy or export it again.");

    private static void RequireLittleEndian()
    {
        if (!BitConverter.IsLittleEndian)
            throw new PlatformNotSupportedException("Safetensors files are read and written on little-endian machines only.");
    }
}
