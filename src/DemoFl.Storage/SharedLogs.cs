namespace DemoFl.Storage;

/// <summary>
/// A node's copies of the logs that other processes may write too. Unlike an <see cref="AppendedFile"/>, such a log is not restored,
/// because the copy may lack their entries. A log that has lost entries is refused instead. The copy is then saved beside it, so that the
/// refusal outlasts the process. Thread-safe.
/// </summary>
internal sealed class SharedLogs
{
    private static readonly AsyncLocal<SharedLogs?> OfFlow = new();

    private readonly Lock _gate = new();
    private readonly Dictionary<string, byte[]> _copies = [];

    /// <summary>Whether a log's content has all entries of its earlier content. A missing file is empty.</summary>
    public delegate bool Continues(byte[] later, byte[] earlier);

    /// <summary>Keeps copies for the caller and the work that it starts, unless its own caller does so.</summary>
    public static void Watch() => OfFlow.Value ??= new SharedLogs();

    public static string SavedCopyOf(string path) => $"{path}.last-seen";

    /// <summary>Whether an exception is the refusal of a log that has lost entries.</summary>
    public static bool IsLoss(Exception failure) => failure.Data.Contains(nameof(SharedLogs));

    /// <summary>Reads the complete lines of a file that only grows.</summary>
    /// <inheritdoc cref="Read" path="/exception"/>
    public static byte[] ReadLines(string path) =>
        CompleteLines(Read(path, (later, earlier) => later.AsSpan().StartsWith(CompleteLines(earlier)))).ToArray();

    /// <summary>Reads a log, which is empty if it does not exist.</summary>
    /// <exception cref="InvalidDataException">It has lost entries.</exception>
    public static byte[] Read(string path, Continues continues)
    {
        var logs = OfFlow.Value ?? new SharedLogs();
        lock (logs._gate)
        {
            byte[] saved = ContentOf(SavedCopyOf(path));
            byte[] content = ContentOf(path);
            bool Lacks(byte[] earlier) => earlier.Length > 0 && !content.AsSpan().SequenceEqual(earlier) && !continues(content, earlier);
            if (Lacks(saved))
            {
                throw Loss(path);
            }

            if (logs._copies.TryGetValue(path, out byte[]? copy) && Lacks(copy))
            {
                TrySave(path, copy);
                throw Loss(path);
            }

            if (saved.Length > 0)
            {
                TryDeleteSaved(path);
            }

            logs._copies[path] = content;
            return content;
        }
    }

    /// <summary>Notes the content of a log that the caller has written under its lock.</summary>
    public static void Remember(string path, byte[] content)
    {
        if (OfFlow.Value is { } logs)
        {
            lock (logs._gate)
            {
                logs._copies[path] = content;
            }
        }
    }

    /// <summary>The content that this or an earlier process saw last; empty if none has seen any.</summary>
    public static byte[] LastSeen(string path)
    {
        var logs = OfFlow.Value ?? new SharedLogs();
        lock (logs._gate)
        {
            return logs._copies.GetValueOrDefault(path) is { Length: > 0 } copy ? copy : ContentOf(SavedCopyOf(path));
        }
    }

    private static void TrySave(string path, byte[] copy)
    {
        try
        {
            var folder = new FileInfo(path).Directory!;
            if (folder.Parent is { Exists: true })
            {
                folder.Create();
            }

            DurableFile.WriteShared(SavedCopyOf(path), file => file.Write(copy), UnixFileMode.UserRead | UnixFileMode.UserWrite);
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

    private static ReadOnlySpan<byte> CompleteLines(byte[] content) => content.AsSpan(0, content.AsSpan().LastIndexOf((byte)'\n') + 1);

    private static byte[] ContentOf(string path)
    {
        if (!File.Exists(path))
        {
            return [];
        }

        // On Windows, a reader that does not share the file fails its writers.
        using var file = new BinaryReader(new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete));
        return file.ReadBytes(checked((int)file.BaseStream.Length));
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
