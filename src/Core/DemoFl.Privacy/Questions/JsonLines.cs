using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using DemoFl.Storage;

namespace DemoFl.Privacy;

/// <summary>Files of JSON lines beside a disclosure log. Only their user can read them, unless they are shared.</summary>
internal static class JsonLines
{
    /// <summary>Ignores a last line that a crash cut short: its answer never left.</summary>
    /// <param name="path">The file, which need not exist.</param>
    /// <param name="type">The type of a line.</param>
    /// <param name="length">The bytes of all complete lines.</param>
    /// <exception cref="InvalidDataException">The file is damaged, or has lost entries while a node used it.</exception>
    public static List<T> Read<T>(string path, JsonTypeInfo<T> type, out int length)
    {
        Lines<T> Extend(ReadOnlyMemory<byte> bytes, Lines<T>? earlier) => Parse(bytes.Span, path, type, earlier);
        var lines = SharedLogs.Parse<Lines<T>>(path, SharedLogs.HasLinesOf, Extend);
        length = lines.Length;
        return [.. lines.Entries];
    }

    /// <summary>Parses only the lines after the earlier ones.</summary>
    private static Lines<T> Parse<T>(ReadOnlySpan<byte> bytes, string path, JsonTypeInfo<T> type, Lines<T>? earlier)
    {
        List<T> entries = [.. earlier?.Entries ?? []];
        int length = earlier?.Length ?? 0;
        try
        {
            while (bytes[length..].IndexOf((byte)'\n') is >= 0 and int line)
            {
                entries.Add(JsonSerializer.Deserialize(bytes.Slice(length, line), type) ?? throw new JsonException());
                length += line + 1;
            }
        }
        catch (JsonException e)
        {
            throw Damaged(path, entries.Count + 1, e);
        }

        return new Lines<T>(entries, length);
    }

    /// <summary>Reads a file that <see cref="Replace"/> wrote; null if there is none.</summary>
    /// <inheritdoc cref="Read" path="/exception"/>
    public static T? ReadWhole<T>(string path, JsonTypeInfo<T> type)
        where T : class
    {
        if (!File.Exists(path))
        {
            return null;
        }

        if (Parse(File.ReadAllBytes(path), path, type, earlier: null).Entries is [var only])
        {
            return only;
        }

        throw Damaged(path, line: 1, cause: null);
    }

    /// <summary>Atomically replaces a file by one line. A shared file needs no lock.</summary>
    public static void Replace(string path, byte[] json, bool isShared)
    {
        if (isShared)
        {
            DurableFile.WriteShared(path, Write);
        }
        else
        {
            DurableFile.Write(path, Write, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        }

        void Write(Stream file) => file.Write([.. json, (byte)'\n']);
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

        int earlier = SharedLogs.ReadLines(path).Length;
        if (OperatingSystem.IsWindows())
        {
            WindowsPrivateFile.CreateIfMissing(path);
        }

        using var file = new FileStream(path, options);
        file.SetLength(length);
        file.Position = length;
        file.Write([.. json, (byte)'\n']);
        file.Flush(flushToDisk: true);
        SharedLogs.RememberLine(path, earlier, [.. json, (byte)'\n']);
    }

    private static InvalidDataException Damaged(string path, int line, Exception? cause) =>
        new($"{path} is damaged in line {line}. Stop the node, and restore the file from a backup.", cause);

    /// <summary>The entries in the first <paramref name="Length"/> bytes of a file.</summary>
    private sealed record Lines<T>(List<T> Entries, int Length);
}
