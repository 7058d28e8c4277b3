using DemoFl.Protocol;
using DemoFl.Storage;

namespace DemoFl.Consent;

/// <summary>
/// Appends lines to the newest file of a record. What an append that failed has left behind is taken back, at once or before the next one. One call
/// at a time.
/// </summary>
internal sealed class RecordChain : IDisposable
{
    private readonly string _folder;
    private readonly TimeProvider _clock;
    private readonly int _maxBytes;
    private AppendedFile _file;
    private ChainLink _last;

    private RecordChain(string folder, TimeProvider clock, int maxBytes, AppendedFile file, ChainLink last)
    {
        (_folder, _clock, _maxBytes, _file, _last) = (folder, clock, maxBytes, file, last);
    }

    /// <summary>Bytes of a last line that was not whole.</summary>
    public int Torn { get; private init; }

    /// <summary>Goes on behind the last whole line.</summary>
    /// <exception cref="RecordException">The last line is damaged, or nothing can be written.</exception>
    public static RecordChain Open(string folder, TimeProvider clock, int maxBytes = RecordFiles.MaxBytes)
    {
        try
        {
            var files = RecordFiles.In(folder);
            RecordLine? last = null;
            for (int i = files.Count - 1; i >= 0; i--)
            {
                var (whole, torn, line) = Tail(files[i]);
                if (whole > 0 && line is null)
                {
                    throw new RecordException(
                        $"{files[i]}: the last line is not one of a record. Look at it with `demofl node log --verify`, and move the folder away to begin another.");
                }

                // A file that was begun and has no whole line yet goes on from the one before it.
                last = line;
                if (last is not null || i == 0)
                {
                    return Continue(folder, clock, maxBytes, files[^1], last, i == files.Count - 1 ? (whole, torn) : (0, (int)new FileInfo(files[^1]).Length));
                }
            }

            return Continue(folder, clock, maxBytes, RecordFiles.After(folder, null), null, (0, 0));
        }
        catch (Exception e) when (RecordException.IsDenial(e))
        {
            throw RecordException.Of(folder, e);
        }
    }

    /// <summary>Writes lines, and with <paramref name="durable"/> waits until the disk has them.</summary>
    /// <exception cref="RecordException">They cannot be written.</exception>
    public void Append(IReadOnlyList<RecordNote> notes, bool durable)
    {
        try
        {
            var (bytes, last) = Compose(notes);
            if (_file.Length > 0 && _file.Length + bytes.Length > _maxBytes)
            {
                Rotate();
            }

            _file.Append(bytes, durable);
            _last = last;
        }
        catch (Exception e) when (RecordException.IsDenial(e))
        {
            throw RecordException.Of(_folder, e);
        }
    }

    /// <summary>Closes the file.</summary>
    public void Dispose() => _file.Dispose();

    private static RecordChain Continue(
        string folder, TimeProvider clock, int maxBytes, string path, RecordLine? last, (long Whole, int Torn) tail)
    {
        var file = AppendedFile.Open(path, _ => tail.Whole, OwnerFolder.PrivateMode);
        try
        {
            DurableFile.SyncDirectory(folder);
            return new RecordChain(folder, clock, maxBytes, file, last?.Link ?? default) { Torn = tail.Torn };
        }
        catch
        {
            file.Dispose();
            throw;
        }
    }

    /// <summary>How many bytes of a file are whole lines, how many are not, and the last whole one.</summary>
    private static (long Whole, int Torn, RecordLine? Last) Tail(string path)
    {
        var tail = LineFile.Read(path, 2 * RecordFiles.MaxLineBytes);
        var (length, torn) = (new FileInfo(path).Length, tail.Rest.Length);

        // No line is that long, so none was torn here: cutting it off might cut off the record.
        return torn > RecordFiles.MaxLineBytes ? (length, 0, null) : (length - torn, torn, tail.Lines.Count == 0 ? null : RecordLine.Parse(tail.Lines[^1].Span));
    }

    private (byte[] Bytes, ChainLink Last) Compose(IReadOnlyList<RecordNote> notes)
    {
        using var lines = new MemoryStream();
        var (last, at) = (_last, _clock.GetUtcNow());
        foreach (var note in notes)
        {
            byte[] line = RecordLine.Compose(last, at, note);
            last = last.Then(line);
            lines.Write(line);
            lines.WriteByte((byte)'\n');
        }

        return (lines.ToArray(), last);
    }

    private void Rotate()
    {
        // What is in the old file and not yet on the disk must be there before anything that follows it.
        _file.Flush();
        var next = AppendedFile.Open(RecordFiles.After(_folder, _file.Path), _ => 0, OwnerFolder.PrivateMode);
        try
        {
            // A file whose name is lost in a crash takes with it what was durable in it.
            DurableFile.SyncDirectory(_folder);
        }
        catch
        {
            next.Dispose();
            throw;
        }

        _file.Dispose();
        _file = next;
    }
}
