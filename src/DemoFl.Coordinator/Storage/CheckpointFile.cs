using System.Globalization;
using System.Security.Cryptography;
using DemoFl.Learning;
using DemoFl.Storage;

namespace DemoFl.Coordinator.Storage;

/// <summary>
/// The safetensors files of a run folder. Their metadata have a <c>schema</c> version and a <c>digest</c>: SHA-256 (hex) of the same file
/// without its digest, so that no byte that matters changes unnoticed.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class CheckpointFile
{
    public const int SchemaVersion = 1;

    private const string Schema = "schema";
    private const string Digest = "digest";

    /// <summary>Writes one durably, in place of what is there.</summary>
    public static void Write(string path, ParameterLayout layout, Func<ReadOnlySpan<float>> values, IReadOnlyDictionary<string, string> metadata)
    {
        var all = Safetensors.ForLoaders(metadata);
        all.Remove(Digest);
        all[Schema] = SchemaVersion.ToString(CultureInfo.InvariantCulture);
        var digest = HeavyWork.PassOver((long)values().Length * sizeof(float), () => DigestOf(layout, values(), all));
        DurableFile.Write(path, stream =>
        {
            // The values are hashed while they are written. The digest then replaces a placeholder of its length.
            var written = new Dictionary<string, string>(all) { [Digest] = new('0', 2 * SHA256.HashSizeInBytes) };
            Safetensors.Write(stream, layout, values(), written);
            written[Digest] = digest.GetAwaiter().GetResult();
            stream.Position = sizeof(ulong);
            stream.Write(SafetensorsHeader.Encode(layout, written));
        });
        GC.KeepAlive(values);
    }

    /// <exception cref="InvalidDataException">It is missing, damaged, or of a later program; the message names it.</exception>
    public static (ParameterLayout Layout, float[] Values, IReadOnlyDictionary<string, string> Metadata) Read(string path)
    {
        if (!File.Exists(path))
        {
            throw new InvalidDataException($"{path} is missing.");
        }

        using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
        return Read(file, path);
    }

    /// <inheritdoc cref="Read(string)"/>
    public static (ParameterLayout Layout, float[] Values, IReadOnlyDictionary<string, string> Metadata) Read(Stream stream, string path)
    {
        var read = Parse(() => Safetensors.Read(stream), path);
        Verify(read.Layout, read.Values, read.Metadata, path);
        return read;
    }

    /// <summary>Like <see cref="Read(string)"/>, but maps a large file.</summary>
    internal static (ParameterLayout Layout, Blob Values, IReadOnlyDictionary<string, string> Metadata) Load(string path) =>
        Load(File.Exists(path) ? Blob.OfFile(path) : throw new InvalidDataException($"{path} is missing."), path);

    /// <summary>Verifies a file's content and returns its values without copying them.</summary>
    internal static (ParameterLayout Layout, Blob Values, IReadOnlyDictionary<string, string> Metadata) Load(Blob file, string path)
    {
        var read = Parse(() => Safetensors.Load(new BlobStream(file)), path);
        Verify(read.Layout, read.Values.Values.Span, read.Metadata, path);
        GC.KeepAlive(read.Values);
        return read;
    }

    private static void Verify(
        ParameterLayout layout, ReadOnlySpan<float> values, IReadOnlyDictionary<string, string> metadata, string path)
    {
        if (metadata.GetValueOrDefault(Schema) is var schema && schema != $"{SchemaVersion}")
        {
            throw new InvalidDataException($"{path} has schema version {schema ?? "none"}; this program reads {SchemaVersion}, another release may read it.");
        }

        var rest = metadata.Where(m => m.Key != Digest).ToDictionary();
        if (DigestOf(layout, values, rest) != metadata.GetValueOrDefault(Digest))
        {
            throw new InvalidDataException($"{path} is damaged: its content does not match its digest.");
        }
    }

    private static T Parse<T>(Func<T> read, string path)
    {
        try
        {
            return read();
        }
        catch (InvalidDataException e)
        {
            throw new InvalidDataException($"{path}: {e.Message}", e);
        }
    }

    private static string DigestOf(ParameterLayout layout, ReadOnlySpan<float> values, IReadOnlyDictionary<string, string> metadata)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        Safetensors.Write(hash.AppendData, layout, values, metadata);
        return Convert.ToHexStringLower(hash.GetHashAndReset());
    }
}
