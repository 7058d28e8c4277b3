namespace DemoFl.Storage;

/// <summary>A snapshot of a line-oriented file that may be written concurrently.</summary>
/// <param name="Lines">The complete lines, without line breaks.</param>
/// <param name="Rest">The bytes after the last line break: a write in progress, or one torn by a crash.</param>
internal sealed record LineFile(IReadOnlyList<ReadOnlyMemory<byte>> Lines, ReadOnlyMemory<byte> Rest)
{
    /// <summary>Reads a file.</summary>
    /// <param name="path">The file.</param>
    /// <param name="lastBytes">The maximum number of bytes to read from the end. The first line may then be partial.</param>
    /// <exception cref="IOException">The file cannot be read.</exception>
    /// <exception cref="UnauthorizedAccessException">Read access is denied.</exception>
    public static LineFile Read(string path, long lastBytes = long.MaxValue)
    {
        using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete, bufferSize: 0);
        long length = file.Length;
        byte[] bytes = new byte[Math.Min(length, lastBytes)];
        file.Position = length - bytes.Length;
        var rest = bytes.AsMemory(0, file.ReadAtLeast(bytes, bytes.Length, throwOnEndOfStream: false));
        var lines = new List<ReadOnlyMemory<byte>>();
        while (rest.Span.IndexOf((byte)'\n') is >= 0 and var end)
        {
            lines.Add(rest[..end]);
            rest = rest[(end + 1)..];
        }

        return new LineFile(lines, rest);
    }
}
