using System.Buffers.Binary;
using DemoFl.Consent;
using DemoFl.Privacy;
using DemoFl.Storage;

namespace DemoFl.Node.Owner;

/// <summary>
/// Heads of other owners' disclosure logs, seen while this node was a leader. Lets an owner detect a rollback of its disk. Thread-safe.
/// </summary>
/// <remarks>
/// A record is written before the answer is sent, without fsync. An owner could answer twice only by restoring a copy after every leader of
/// that round lost power at that moment.
/// </remarks>
internal sealed class OtherBooks : IDisposable
{
    /// <summary>Maximum number of logs tracked; this node gives further owners no rollback detection.</summary>
    internal const int Most = 100_000;

    private const int LineBytes = BookHead.BookBytes + sizeof(int) + sizeof(ulong) + BookHead.SignatureBytes;

    private readonly Lock _gate = new();
    private readonly Dictionary<string, BookHead> _newest = [];
    private readonly AppendedFile? _file;

    /// <summary>Creates an in-memory store.</summary>
    public OtherBooks() { }

    private OtherBooks(string path)
    {
        _file = AppendedFile.Open(path, Read, OwnerFolder.PrivateMode);
        if (_file.Length == 0)
        {
            foreach (var head in _newest.Values)
            {
                Write(head);
            }
        }
    }

    /// <summary>Opens the store in the node's folder.</summary>
    /// <param name="folder">Held by this process for as long as this is open.</param>
    /// <exception cref="RecordException">The file cannot be read or written.</exception>
    public static OtherBooks Open(OwnerFolder folder)
    {
        string path = Path.Combine(folder.Path, "books");
        try
        {
            return new OtherBooks(path);
        }
        catch (Exception e) when (RecordException.IsDenial(e))
        {
            throw RecordException.Of(path, e);
        }
    }

    /// <summary>
    /// Records a party's log head. Returns the previous head, which its log must still contain; null if there was no different one.
    /// </summary>
    public BookHead? Exchange(BookHead shown)
    {
        if (!shown.IsGenuine())
        {
            return null;
        }

        lock (_gate)
        {
            string book = Convert.ToHexString(shown.Book.Span);
            var earlier = _newest.GetValueOrDefault(book);
            if (earlier is null ? _newest.Count < Most : shown.Entries > earlier.Entries)
            {
                Write(shown);
                _newest[book] = shown;
            }

            return earlier is null || (earlier.Entries, earlier.Mark) == (shown.Entries, shown.Mark) ? null : earlier;
        }
    }

    /// <summary>Closes the file.</summary>
    public void Dispose() => _file?.Dispose();

    private static BookHead Parse(ReadOnlySpan<byte> line)
    {
        byte[] key = line[..BookHead.BookBytes].ToArray();
        int entries = BinaryPrimitives.ReadInt32LittleEndian(line[BookHead.BookBytes..]);
        ulong mark = BinaryPrimitives.ReadUInt64LittleEndian(line[(BookHead.BookBytes + sizeof(int))..]);
        byte[] signature = line[^BookHead.SignatureBytes..].ToArray();
        return new BookHead(key, entries, mark, signature);
    }

    /// <summary>Loads the file. The last record of each log wins; a torn final record is discarded.</summary>
    /// <returns>The length to keep; 0 if most records are superseded, so that the newest are written again.</returns>
    private long Read(FileStream file)
    {
        byte[] all = new byte[file.Length];
        file.ReadExactly(all);
        int lines = all.Length / LineBytes;
        for (int i = 0; i < lines; i++)
        {
            var head = Parse(all.AsSpan(i * LineBytes, LineBytes));
            _newest[Convert.ToHexString(head.Book.Span)] = head;
        }

        return lines > 2 * _newest.Count ? 0 : lines * (long)LineBytes;
    }

    private void Write(BookHead head)
    {
        if (_file is null)
        {
            return;
        }

        byte[] line = new byte[LineBytes];
        head.Book.Span.CopyTo(line);
        BinaryPrimitives.WriteInt32LittleEndian(line.AsSpan(BookHead.BookBytes), head.Entries);
        BinaryPrimitives.WriteUInt64LittleEndian(line.AsSpan(BookHead.BookBytes + sizeof(int)), head.Mark);
        head.Signature.Span.CopyTo(line.AsSpan(LineBytes - BookHead.SignatureBytes));
        try
        {
            _file.Append(line, durable: false);
        }
        catch (Exception e) when (RecordException.IsDenial(e))
        {
            // The disk is full. The head stays in memory, and the other leaders store it too.
        }
    }
}
