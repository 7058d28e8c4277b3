using System.Security.Cryptography;
using System.Text;
using DemoFl.Analytics.Disclosure;
using DemoFl.Consent;
using DemoFl.Privacy;
using DemoFl.Storage;

namespace DemoFl.Learning;

/// <summary>
/// Locates a dataset's disclosure log. It stays beside the data where that folder is writable, so that new keys do not reset a budget.
/// Otherwise it continues in the node's state folder.
/// </summary>
/// <param name="Beside">The log's full path beside the data.</param>
/// <param name="State">The node's state folder.</param>
internal sealed record DisclosureLogPlace(string Beside, string State)
{
    public const string FolderName = "disclosure-logs";

    /// <summary>The beginning of the extension of a stored held-out split.</summary>
    public const string SplitExtension = ".split-";

    /// <summary>The files beside a log that only grow.</summary>
    private static readonly Func<string, string>[] Growing =
    [
        QuestionLog.PathOf,
        AskedQuestion.PathOf,
        OwnerBook.WeightsPathOf,
        StepLog.PathOf,
        EdgeLog.PathOf,
        LoggedFit.PathOf,
        TrainedRows.PathOf,
    ];

    /// <summary>The hash keeps equal file names in different folders apart.</summary>
    public string InState =>
        Path.Combine(
            State,
            FolderName,
            $"{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(Beside)), 0, 8)}-{Path.GetFileName(Beside)}"
        );

    /// <summary>Whether a log that the node has seen is gone from a folder in which it cannot save its last copy.</summary>
    public bool IsLostFromReadOnlyFolder =>
        !File.Exists(Beside) && SharedLogs.LastSeen(Beside) is not [] && !IsWritable(Path.GetDirectoryName(Beside)!);

    /// <summary>The line for the owner after <see cref="Rescue"/>.</summary>
    public string RescueNotice => $"The disclosure log {Beside} has gone with its data. Its entries are kept in {InState}.";

    /// <summary>The paths of the held-out splits beside a log, the one that was used last first.</summary>
    public static string[] SplitsBeside(string log)
    {
        string prefix = Path.GetFileName(log) + SplitExtension;
        var files = new FileInfo(log).Directory!.EnumerateFiles();
        var splits = files.Where(file => file.Name.StartsWith(prefix, StringComparison.Ordinal));
        return [.. splits.OrderByDescending(file => file.LastWriteTimeUtc).Select(file => file.FullName)];
    }

    /// <summary>Reads a log and the files beside it, so that <see cref="SharedLogs"/> notices their loss between jobs, too.</summary>
    public static void Check(string log)
    {
        Try(() => OwnerBook.IsNew(log));
        foreach (var pathOf in Growing.Append(OwnValidation.PathOf))
        {
            Try(() => SharedLogs.ReadLines(pathOf(log)));
        }

        static void Try(Action read)
        {
            try
            {
                read();
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException or InvalidDataException)
            {
                // Only the jobs that need the log are refused.
            }
        }
    }

    /// <summary>Checks both places. The log beside the data may be gone if the state folder has its entries.</summary>
    public void Check()
    {
        if (!IsOnlyInState())
        {
            Check(Beside);
        }

        Check(InState);
    }

    /// <summary>Refuses a log that has lost entries in either place.</summary>
    /// <exception cref="InvalidDataException">It has.</exception>
    public void RequireWhole()
    {
        RequireWholeBeside();
        OwnerBook.IsNew(InState);
    }

    /// <summary>
    /// If the log has gone with its data or its writable folder, writes the entries that the node saw last to the state folder,
    /// where the data's next export finds them. A job that still has the earlier path stays refused. Returns whether it has written.
    /// </summary>
    /// <exception cref="InvalidDataException">A copy is corrupt.</exception>
    public bool Rescue()
    {
        if (File.Exists(Beside) || SharedLogs.LastSeen(Beside) is [] || !Directory.Exists(State) || IsOnlyInState())
        {
            return false;
        }

        Directory.CreateDirectory(Path.GetDirectoryName(InState)!);
        using var fileLock = OwnerBook.AcquireLock(InState);
        bool hasAllQuestions = LastSeenQuestionBytes() >= QuestionBytes(InState);
        if (File.Exists(InState) && !(hasAllQuestions && Continues(LastSeenLog(), DisclosureLogFile.Read(InState))))
        {
            return false;
        }

        if (File.Exists(InState))
        {
            // An approval left here may since have been revoked beside the data.
            Desk.RevokeAll(InState);
        }

        // The log comes last, so that a failed attempt is repeated.
        Func<string, string>[] files = [.. Growing, OwnValidation.PathOf, book => book];
        foreach (var pathOf in files)
        {
            if (SharedLogs.LastSeen(pathOf(Beside)) is { Length: > 0 } content)
            {
                DurableFile.Write(pathOf(InState), file => file.Write(content), UnixFileMode.UserRead | UnixFileMode.UserWrite);
            }
        }

        // The data may return with its log, which is then still the one in use and keeps its approvals.
        File.SetLastWriteTimeUtc(InState, DateTime.UnixEpoch);
        return true;
    }

    /// <summary>The copy that has all entries; null if there is no log yet. Writes nothing.</summary>
    /// <exception cref="InvalidDataException">A copy is corrupt, or each has entries that the other lacks.</exception>
    public string? Newest()
    {
        if (!File.Exists(Beside) || !File.Exists(InState))
        {
            return Array.Find([Beside, InState], File.Exists);
        }

        var beside = DisclosureLogFile.Read(Beside);
        var inState = DisclosureLogFile.Read(InState);
        int questions = QuestionBytes(InState).CompareTo(QuestionBytes(Beside));
        if (Continues(inState, beside) && questions >= 0)
        {
            return InState;
        }

        if (Continues(beside, inState) && questions <= 0)
        {
            return Beside;
        }

        throw new InvalidDataException(
            $"The disclosure logs {Beside} and {InState} each have entries that the other lacks. "
                + "Stop the node, remove one, and lower max-epsilon by its spending."
        );
    }

    /// <summary>The path that the node last wrote to, or else would. The caller's permissions may differ from the node's.</summary>
    public string InUse() => ((string[])[Beside, InState]).Where(File.Exists).MaxBy(File.GetLastWriteTimeUtc) ?? Prepare();

    /// <summary>Returns the path to write to, after bringing the newest copy there.</summary>
    /// <inheritdoc cref="Newest" path="/exception"/>
    public string Prepare() => Prepare(IsWritable(Path.GetDirectoryName(Beside)!));

    /// <inheritdoc cref="Prepare()"/>
    public string Prepare(bool isWritable)
    {
        if (isWritable && !File.Exists(InState))
        {
            return Beside;
        }

        string target = isWritable ? Beside : InState;
        Directory.CreateDirectory(Path.GetDirectoryName(InState)!);
        DurableFile.SyncDirectory(State);
        if (isWritable)
        {
            // If a read-only export later removes the log beside the data, nothing shows which approvals were revoked there.
            Desk.RevokeAll(InState);
        }
        else
        {
            // A read-only export may have replaced the log's folder. Answers read only the target, and would miss that.
            Rescue();
            RequireWholeBeside();
        }

        using var fileLock = OwnerBook.AcquireLock(target);
        if (File.Exists(target) && InUse() != target)
        {
            // The log moves back. An approval left here may since have been revoked in the other place.
            Desk.RevokeAll(target);
            File.SetLastWriteTimeUtc(target, TimeProvider.System.GetUtcNow().UtcDateTime);
        }

        if (Newest() is { } newest && newest != target)
        {
            Array.ForEach([.. Growing, ReadingPins.PinnedOf, OwnValidation.PathOf], pathOf => Copy(pathOf(newest), pathOf(target)));
            CopyMissingSplits(newest, target);
            Copy(newest, target);
        }

        // The other copy stays: a suspended job may still write to it, and would start an empty log in its place.
        return target;
    }

    private void RequireWholeBeside()
    {
        if (!IsOnlyInState())
        {
            OwnerBook.IsNew(Beside);
            Array.ForEach(Growing, pathOf => SharedLogs.ReadLines(pathOf(Beside)));
        }
    }

    /// <summary>Whether there is no log beside the data, and the one in the state folder has all that was seen there.</summary>
    private bool IsOnlyInState()
    {
        if (File.Exists(Beside) || !File.Exists(InState) || SharedLogs.LastSeen(Beside) is [])
        {
            return false;
        }

        return QuestionBytes(InState) >= LastSeenQuestionBytes() && Continues(DisclosureLogFile.Read(InState), LastSeenLog());
    }

    private DisclosureLogFile LastSeenLog() => DisclosureLogFile.Parse(SharedLogs.LastSeen(Beside), Beside);

    private long LastSeenQuestionBytes() => Growing.Sum(pathOf => SharedLogs.LastSeen(pathOf(Beside)).Length);

    private static void Copy(string from, string to)
    {
        if (File.Exists(from))
        {
            using var source = File.OpenRead(from);
            DurableFile.Write(to, source.CopyTo, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        }
    }

    private static void CopyMissingSplits(string from, string to)
    {
        foreach (string split in SplitsBeside(from))
        {
            string copy = to + Path.GetExtension(split);
            if (!File.Exists(copy))
            {
                Copy(split, copy);
            }
        }
    }

    private static long QuestionBytes(string book) =>
        Growing.Sum(pathOf => new FileInfo(pathOf(book)) is { Exists: true } file ? file.Length : 0);

    private static bool Continues(DisclosureLogFile later, DisclosureLogFile earlier)
    {
        bool hasAllMarks = later.Marks.AsSpan().StartsWith(earlier.Marks.AsSpan());
        if (!hasAllMarks || !later.HasKeyOf(earlier))
        {
            return false;
        }

        return later.IsOutdated || !earlier.IsOutdated || later.Marks.Length > earlier.Marks.Length;
    }

    private static bool IsWritable(string folder)
    {
        try
        {
            File.Create(Path.Combine(folder, $".demofl-{Path.GetRandomFileName()}"), 1, FileOptions.DeleteOnClose).Dispose();
            return true;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }
}
