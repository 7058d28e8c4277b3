using System.Globalization;
using System.Security.Cryptography;
using DemoFl.Learning;
using DemoFl.Storage;

namespace DemoFl.Coordinator.Storage;

/// <summary>
/// The safetensors files of a run folder. Their metadata have a <c>schema</c> version and a <c>digest</c>, so that no byte that matters
/// changes unnoticed. In version 1, that is SHA-256 (hex) of the same file without its digest. In version 2, it is SHA-256 of the header's
/// JSON without the digest, followed by the SHA-256 of the values, which a round has already computed.
/// </summary>
internal static class CheckpointFile
{
    /// <summary>The version that <see cref="Write"/> writes.</summary>
    public const int SchemaVersion = 1;

    private const int ModelSchemaVersion = 2;
    private const string Schema = "schema";
    private const string Digest = "digest";

    /// <summary>Writes one durably, in place of what is there.</summary>
    public static void Write(string path, ParameterLayout layout, Func<ReadOnlySpan<float>> values, IReadOnlyDictionary<string, string> metadata)
    {
        var all = WithoutDigest(metadata, SchemaVersion);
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

    /// <summary>Like <see cref="Write"/>, but uses the values' known hash instead of hashing them again.</summary>
    internal static void WriteModel(string path, ParameterLayout layout, Blob values, IReadOnlyDictionary<string, string> metadata)
    {
        var all = WithoutDigest(metadata, ModelSchemaVersion);
        all[Digest] = DigestOf(layout, values.Hash, all);
        DurableFile.Write(path, stream => Safetensors.Write(stream, layout, values.Values.Span, all));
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
        Verify(read.Layout, new Blob(read.Values), read.Metadata, path);
        return read;
    }

    /// <summary>Like <see cref="Read(string)"/>, but maps a large file.</summary>
    internal static (ParameterLayout Layout, Blob Values, IReadOnlyDictionary<string, string> Metadata) Load(string path) =>
        Load(File.Exists(path) ? Blob.OfFile(path) : throw new InvalidDataException($"{path} is missing."), path);

    /// <summary>Verifies a file's content and returns its values without copying them.</summary>
    internal static (ParameterLayout Layout, Blob Values, IReadOnlyDictionary<string, string> Metadata) Load(Blob file, string path)
    {
        var read = Parse(() => Safetensors.Load(new BlobStream(file)), path);
        Verify(read.Layout, read.Values, read.Metadata, path);
        GC.KeepAlive(read.Values);
        return read;
    }

    private static Dictionary<string, string> WithoutDigest(IReadOnlyDictionary<string, string> metadata, int version)
    {
        var all = Safetensors.ForLoaders(metadata);
        all.Remove(Digest);
        all[Schema] = version.ToString(CultureInfo.InvariantCulture);
        return all;
    }

    private static void Verify(ParameterLayout layout, Blob values, IReadOnlyDictionary<string, string> metadata, string path)
    {
        string schema = metadata.GetValueOrDefault(Schema) ?? "none";
        if (schema != $"{SchemaVersion}" && schema != $"{ModelSchemaVersion}")
        {
            throw new InvalidDataException(
                $"{path} has schema version {schema}; this program reads {SchemaVersion} and {ModelSchemaVersion}, "
                    + "another version of DemoFl may read it."
            );
        }

        var rest = metadata.Where(m => m.Key != Digest).ToDictionary();
        string digest = schema == $"{SchemaVersion}" ? DigestOf(layout, values.Values.Span, rest) : DigestOf(layout, values.Hash, rest);
        if (digest != metadata.GetValueOrDefault(Digest))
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

    private static string DigestOf(ParameterLayout layout, Hash256 values, IReadOnlyDictionary<string, string> metadata) =>
        Convert.ToHexStringLower(SHA256.HashData([.. SafetensorsHeader.Encode(layout, metadata), .. values.ToArray()]));
}
