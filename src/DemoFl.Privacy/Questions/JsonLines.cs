using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace DemoFl.Privacy;

/// <summary>An append-only file of JSON lines that only its user can read.</summary>
internal static class JsonLines
{
    /// <summary>Ignores a last line that a crash cut short: its answer never left.</summary>
    /// <param name="path">The file, which need not exist.</param>
    /// <param name="type">The type of a line.</param>
    /// <param name="length">The bytes of all complete lines.</param>
    /// <exception cref="InvalidDataException">The file is damaged.</exception>
    public static List<T> Read<T>(string path, JsonTypeInfo<T> type, out int length)
    {
        byte[] bytes = File.Exists(path) ? File.ReadAllBytes(path) : [];
        List<T> entries = [];
        length = 0;
        try
        {
            while (bytes.AsSpan(length).IndexOf((byte)'\n') is >= 0 and int line)
            {
                entries.Add(JsonSerializer.Deserialize(bytes.AsSpan(length, line), type) ?? throw new JsonException());
                length += line + 1;
            }
        }
        catch (JsonException e)
        {
            throw new InvalidDataException($"{path} is damaged in line {entries.Count + 1}; restore it from a backup.", e);
        }

        return entries;
    }

    /// <summary>Durably writes a line after the complete ones. The caller holds the lock under which it read their length.</summary>
    public static void Append(string path, int length, byte[] json)
    {
        var options = new FileStreamOptions
        {
            Mode = FileMode.OpenOrCreate,
            Access = FileAccess.Write,
            Share = FileShare.Read,
        };
        if (!OperatingSystem.IsWindows())
        {
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        }

        using var file = new FileStream(path, options);
        file.SetLength(length);
        file.Position = length;
        file.Write([.. json, (byte)'\n']);
        file.Flush(flushToDisk: true);
    }
}
