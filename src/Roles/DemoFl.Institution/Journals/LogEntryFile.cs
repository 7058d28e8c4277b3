using System.Globalization;
using System.Text;
using DemoFl.Storage;

namespace DemoFl.Institution.Journals;

/// <summary>The committed entries of an <see cref="AgreedJournal"/>, one per line: the log index and the entry in Base64.</summary>
internal sealed class LogEntryFile : IDisposable
{
    private readonly AppendedFile _file;

    private LogEntryFile(AppendedFile file, long last)
    {
        _file = file;
        Last = last;
    }

    /// <summary>Log index of the last entry; 0 for none.</summary>
    public long Last { get; private set; }

    /// <exception cref="IOException">It cannot be used, or another process uses it.</exception>
    /// <exception cref="InvalidDataException">It is damaged.</exception>
    public static (LogEntryFile File, IReadOnlyList<byte[]> Notes) Open(string path)
    {
        var lines = File.Exists(path) ? LineFile.Read(path).Lines : [];
        var notes = new List<byte[]>(lines.Count);
        long last = 0;
        foreach (var line in lines)
        {
            string text = Encoding.ASCII.GetString(line.Span);
            if (ParseLine(text) is not var (index, note) || index <= last)
            {
                throw new InvalidDataException(
                    $"{path}:{notes.Count + 1} is damaged. Copy the file from another institution that is stopped, or from a backup."
                );
            }

            notes.Add(note);
            last = index;
        }

        // Truncate a line torn by a crash. The Raft log still has the entry.
        return (new LogEntryFile(AppendedFile.Open(path, AppendedFile.LengthOfLines), last), notes);
    }

    /// <summary>Durable when it returns.</summary>
    public void Append(long index, ReadOnlySpan<byte> note)
    {
        string line = string.Create(CultureInfo.InvariantCulture, $"{index} {Convert.ToBase64String(note)}\n");
        _file.Append(Encoding.ASCII.GetBytes(line), durable: true);
        Last = index;
    }

    /// <inheritdoc/>
    public void Dispose() => _file.Dispose();

    /// <summary>Null if the line is malformed.</summary>
    private static (long Index, byte[] Note)? ParseLine(string line)
    {
        if (line.Split(' ') is not [var digits, var base64])
        {
            return null;
        }

        if (!long.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out long index))
        {
            return null;
        }

        byte[] buffer = new byte[line.Length];
        return Convert.TryFromBase64String(base64, buffer, out int length) ? (index, buffer[..length]) : null;
    }
}
