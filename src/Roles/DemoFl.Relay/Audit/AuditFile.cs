using DemoFl.Storage;

namespace DemoFl.Relay.Audit;

/// <summary>
/// The audit file: whole lines at the end of <c>audit.jsonl</c>. When it is full it becomes <c>audit.1.jsonl</c>, the one before is archived,
/// and a new one begins. Created at the first line. The only place that writes it. Not thread-safe.
/// </summary>
internal sealed class AuditFile(string path, long maxBytes) : IDisposable
{
    /// <summary>16 MiB; with the file before it, twice that.</summary>
    public const long DefaultMaxBytes = 16L * 1024 * 1024;

    /// <summary>Its name in a run folder.</summary>
    public const string Name = "audit.jsonl";

    private AppendedFile? _stream;

    public string Path => path;

    /// <summary>The file before this one.</summary>
    public string Previous => PreviousOf(path);

    public static string PreviousOf(string path) => System.IO.Path.Combine(System.IO.Path.GetDirectoryName(path)!, "audit.1.jsonl");

    /// <summary>Opens an existing file, so that its loss is noticed before the first line.</summary>
    /// <inheritdoc cref="Append" path="/exception"/>
    public void Watch() => _stream ??= File.Exists(path) ? Open() : null;

    /// <summary>Adds a line and hands it to the operating system.</summary>
    /// <exception cref="IOException">It could not be written.</exception>
    /// <exception cref="UnauthorizedAccessException">The folder or the file may not be written.</exception>
    public void Append(ReadOnlySpan<byte> line)
    {
        var stream = _stream ??= Open();
        if (stream.Length > 0 && stream.Length + line.Length > maxBytes)
        {
            Dispose();
            new AuditArchive(System.IO.Path.GetDirectoryName(path)!).Take(Previous);
            FileRename.Move(path, Previous, overwrite: true);
            stream = _stream = Open();
        }

        stream.Append(line, durable: false);
    }

    public void Dispose()
    {
        _stream?.Dispose();
        _stream = null;
    }

    /// <summary>A process that was killed in the middle of a line leaves half of one; the next begins on its own.</summary>
    private AppendedFile Open() => AppendedFile.Open(path, stream =>
    {
        if (stream.Length > 0)
        {
            stream.Seek(-1, SeekOrigin.End);
            if (stream.ReadByte() != '\n')
            {
                stream.Write("\n"u8);
            }
        }

        return stream.Length;
    });
}
