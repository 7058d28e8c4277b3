using System.Security.Cryptography;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;
using DemoFl.Storage;

namespace DemoFl.Hosting.Kits;

/// <summary>The JSON files that participants and the organiser exchange, and the fingerprints that they compare.</summary>
internal static class KitFormat
{
    public const int Version = 1;

    private const int MaxBytes = 4 * 1024 * 1024;
    private const int FingerprintBytes = 16;

    private static readonly JsonSerializerOptions Options = new()
    {
        PropertyNamingPolicy = JsonNamingPolicy.CamelCase,
        WriteIndented = true,
        NewLine = "\n",
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
        AllowDuplicateProperties = false,
        Converters = { new JsonStringEnumConverter(JsonNamingPolicy.CamelCase, allowIntegerValues: false) },
    };

    /// <summary>The first 128 bits of a SHA-256, in groups for reading aloud.</summary>
    public static string Fingerprint(ReadOnlySpan<byte> content) =>
        string.Join(' ', SHA256.HashData(content).Take(FingerprintBytes).Chunk(2).Select(pair => Convert.ToHexStringLower(pair)));

    public static void Save<T>(string path, T value) => SaveText(path, JsonSerializer.Serialize(value, Options) + "\n");

    public static void SaveText(string path, string text)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(Path.GetFullPath(path))!);
        DurableFile.WriteShared(path, file => file.Write(Encoding.UTF8.GetBytes(text)));
    }

    /// <summary>Reads a file from an untrusted source.</summary>
    /// <exception cref="CliException">The file is missing, malformed or not valid.</exception>
    public static T Load<T>(string path, string kind, Func<T, bool> isValid)
    {
        if (!File.Exists(path))
        {
            throw new CliException($"There is no {kind} {path}. Put the file there, or correct the name.");
        }

        return new FileInfo(path).Length <= MaxBytes && TryRead(path, isValid) is [var value]
            ? value
            : throw new CliException($"{path} is not an intact {kind} of a known format version. Ask its sender for the file again.");
    }

    private static T[] TryRead<T>(string path, Func<T, bool> isValid)
    {
        try
        {
            return JsonSerializer.Deserialize<T>(File.ReadAllText(path), Options) is { } value && isValid(value) ? [value] : [];
        }
        catch (Exception e) when (e is JsonException or FormatException or CryptographicException)
        {
            return [];
        }
    }
}
