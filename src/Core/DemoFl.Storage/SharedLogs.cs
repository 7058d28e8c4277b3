namespace DemoFl.Storage;

/// <summary>
/// A node's copies of the logs that other processes may write too. Unlike an <see cref="AppendedFile"/>, such a log is not restored,
/// because the copy may lack their entries. A log that has lost entries is refused instead. The copy is then saved beside it, so that the
/// refusal outlasts the process. An unchanged log is neither read nor parsed again. Thread-safe.
/// </summary>
internal sealed class SharedLogs
{
    private static readonly AsyncLocal<SharedLogs?> OfFlow = new();

    private readonly Lock _gate = new();
    private readonly Dictionary<string, LogCopy> _copies = [];

    /// <summary>Whether a log's content has all entries of its earlier content. A missing file is empty.</summary>
    public delegate bool Continues(ReadOnlySpan<byte> later, ReadOnlySpan<byte> earlier);

    /// <summary>Keeps copies for the caller and the work that it starts, unless its own caller does so.</summary>
    public static void Watch() => OfFlow.Value ??= new SharedLogs();

    public static string SavedCopyOf(string path) => $"{path}.last-seen";

    /// <summary>Whether an exception is the refusal of a log that has lost entries.</summary>
    public static bool IsLoss(Exception failure) => failure.Data.Contains(nameof(SharedLogs));

    /// <summary>Reads the complete lines of a file that only grows.</summary>
    /// <inheritdoc cref="Read" path="/exception"/>
    public static ReadOnlyMemory<byte> ReadLines(string path)
    {
        var content = Read(path, HasLinesOf);
        return content[..CompleteLines(content.Span).Length];
    }

    /// <summary>The <see cref="Continues"/> of a file that only grows.</summary>
    public static bool HasLinesOf(ReadOnlySpan<byte> later, ReadOnlySpan<byte> earlier) => later.StartsWith(CompleteLines(earlier));

    /// <summary>Reads a log, which is empty if it does not exist.</summary>
    /// <exception cref="InvalidDataException">It has lost entries.</exception>
    public static ReadOnlyMemory<byte> Read(string path, Continues continues)
    {
        var logs = OfFlow.Value ?? new SharedLogs();
        lock (logs._gate)
        {
            return logs.Refresh(path, continues).Content;
        }
    }

    /// <summary>Reads and parses a log. All callers share the result, so none may change it.</summary>
    /// <param name="path">The log.</param>
    /// <param name="continues">Detects lost entries.</param>
    /// <param name="parse">Gets the content, and the result for an earlier one that it continues, or null.</param>
    /// <inheritdoc cref="Read" path="/exception"/>
    public static T Parse<T>(string path, Continues continues, Func<ReadOnlyMemory<byte>, T?, T> parse)
        where T : class
    {
        var logs = OfFlow.Value ?? new SharedLogs();
        lock (logs._gate)
        {
            var copy = logs.Refresh(path, continues);
            if (copy is not { IsParsed: true, Parsed: T })
            {
                copy.SetParsed(parse(copy.Content, copy.Parsed as T));
            }

            return (T)copy.Parsed!;
        }
    }

    /// <summary>The last result of <see cref="Parse"/> if the file has not changed since; otherwise null.</summary>
    public static object? FindParsed(string path)
    {
        var logs = OfFlow.Value ?? new SharedLogs();
        lock (logs._gate)
        {
            using var file = LogCopy.Open(path);
            return logs._copies.GetValueOrDefault(path) is { IsParsed: true } copy && copy.Matches(file) ? copy.Parsed : null;
        }
    }

    /// <summary>Notes the content of a log that the caller has written under its lock, and its parsed form if that is at hand.</summary>
    public static void Remember(string path, ReadOnlyMemory<byte> content, object? parsed = null)
    {
        if (OfFlow.Value is { } logs)
        {
            lock (logs._gate)
            {
                var copy = logs.CopyOf(path);
                copy.Replace(content, File.GetLastWriteTimeUtc(path));
                if (parsed is not null)
                {
                    copy.SetParsed(parsed);
                }
            }
        }
    }

    /// <summary>Notes a line that the caller has written under its lock, after reading this many bytes of complete lines.</summary>
    public static void RememberLine(string path, int length, ReadOnlySpan<byte> line)
    {
        if (OfFlow.Value is { } logs)
        {
            lock (logs._gate)
            {
                logs.CopyOf(path).Append(length, line, File.GetLastWriteTimeUtc(path));
            }
        }
    }

    /// <summary>The content that this or an earlier process saw last; empty if none has seen any.</summary>
    public static byte[] LastSeen(string path)
    {
        var logs = OfFlow.Value ?? new SharedLogs();
        lock (logs._gate)
        {
            return logs.CopyOf(path).Content is { IsEmpty: false } copy ? copy.ToArray() : SavedContentOf(path);
        }
    }

    private LogCopy CopyOf(string path)
    {
        if (!_copies.TryGetValue(path, out var copy))
        {
            copy = new LogCopy();
            _copies[path] = copy;
        }

        return copy;
    }

    private LogCopy Refresh(string path, Continues continues)
    {
        var copy = CopyOf(path);
        byte[] saved = SavedContentOf(path);
        using var file = LogCopy.Open(path);
        bool isUnchanged = copy.Matches(file);
        var written = file is null ? default : File.GetLastWriteTimeUtc(file.SafeFileHandle);
        var content = isUnchanged ? copy.Content : ContentOf(file);
        if (Lacks(saved))
        {
            throw Loss(path);
        }

        if (!isUnchanged)
        {
            if (Lacks(copy.Content.Span))
            {
                TrySave(path, copy.Content);
                throw Loss(path);
            }

            copy.Replace(content, written);
        }

        if (saved.Length > 0)
        {
            TryDeleteSaved(path);
        }

        return copy;

        bool Lacks(ReadOnlySpan<byte> earlier) =>
            !earlier.IsEmpty && !content.Span.SequenceEqual(earlier) && !continues(content.Span, earlier);
    }

    private static void TrySave(string path, ReadOnlyMemory<byte> copy)
    {
        try
        {
            var folder = new FileInfo(path).Directory!;
            if (folder.Parent is { Exists: true })
            {
                folder.Create();
            }

            DurableFile.WriteShared(SavedCopyOf(path), file => file.Write(copy.Span), UnixFileMode.UserRead | UnixFileMode.UserWrite);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // This process still refuses the log, and each later read tries again.
        }
    }

    private static void TryDeleteSaved(string path)
    {
        try
        {
            File.Delete(SavedCopyOf(path));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The folder has become read-only. The log continues the copy, so that may stay.
        }
    }

    private static ReadOnlySpan<byte> CompleteLines(ReadOnlySpan<byte> content) => content[..(content.LastIndexOf((byte)'\n') + 1)];

    private static byte[] SavedContentOf(string path)
    {
        using var file = LogCopy.Open(SavedCopyOf(path));
        return ContentOf(file);
    }

    private static byte[] ContentOf(FileStream? file)
    {
        using var reader = new BinaryReader(file ?? Stream.Null, System.Text.Encoding.UTF8, leaveOpen: true);
        return reader.ReadBytes(checked((int)reader.BaseStream.Length));
    }

    private static InvalidDataException Loss(string path)
    {
        string text =
            $"{path} was removed, replaced or truncated while a node used it, so the answers that need it are refused. "
            + $"Put its newest copy back. If no other node uses this data, rename {SavedCopyOf(path)}, which the node saw last.";
        DiagnosticSink.Report(NodeCodes.DisclosureLogLost.Of(path, text));
        return new InvalidDataException(text) { Data = { [nameof(SharedLogs)] = true } };
    }
}
