namespace DemoFl.Storage;

/// <summary>The content of a file as a node last saw it, with its parsed form. Not thread-safe.</summary>
internal sealed class LogCopy
{
    /// <summary>File times can be coarse, so the end of the file is compared too. That has a log's last entry or its hash.</summary>
    private const int ComparedBytes = 4096;

    private DateTime _written;

    /// <summary>The content, followed by room for appended lines; empty if there is no such buffer.</summary>
    private byte[] _buffer = [];

    public ReadOnlyMemory<byte> Content { get; private set; }

    /// <summary>The parsed form of this content, or of an earlier one that it continues; or null.</summary>
    public object? Parsed { get; private set; }

    /// <summary>Whether <see cref="Parsed"/> is of this content.</summary>
    public bool IsParsed { get; private set; }

    /// <summary>Opens a file for reading; null if it does not exist. On Windows, a reader that does not share it fails writers.</summary>
    public static FileStream? Open(string path) =>
        File.Exists(path) ? new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete, 0) : null;

    /// <summary>Whether a file still has this content.</summary>
    public bool Matches(FileStream? file)
    {
        if (file is null || file.Length != Content.Length || File.GetLastWriteTimeUtc(file.SafeFileHandle) != _written)
        {
            return false;
        }

        var end = Content.Span[Math.Max(0, Content.Length - ComparedBytes)..];
        Span<byte> stored = stackalloc byte[end.Length];
        int read = RandomAccess.Read(file.SafeFileHandle, stored, Content.Length - end.Length);
        return stored[..read].SequenceEqual(end);
    }

    public void Replace(ReadOnlyMemory<byte> content, DateTime written)
    {
        _buffer = [];
        _written = written;
        Content = content;
        IsParsed = false;
    }

    /// <summary>Appends a line after the complete ones. Earlier readers keep their content, because none of its lines changes.</summary>
    public void Append(int length, ReadOnlySpan<byte> line, DateTime written)
    {
        if (length != Content.Length || length + line.Length > _buffer.Length)
        {
            _buffer = new byte[length + (length / 4) + line.Length];
            Content[..length].CopyTo(_buffer);
        }

        line.CopyTo(_buffer.AsSpan(length));
        _written = written;
        Content = _buffer.AsMemory(0, length + line.Length);
        IsParsed = false;
    }

    public void SetParsed(object parsed)
    {
        Parsed = parsed;
        IsParsed = true;
    }
}
