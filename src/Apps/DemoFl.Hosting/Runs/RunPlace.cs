using DemoFl.Coordinator.Storage;
using DemoFl.Hosting.Ledgers;
using DemoFl.Jobs;
using DemoFl.Ledger;
using DemoFl.Sites;

namespace DemoFl.Hosting.Runs;

/// <summary>Looks at the folder of a run that is to be, and leaves nothing there.</summary>
internal static class RunPlace
{
    /// <summary>Whether there is a run to go on with.</summary>
    public static bool HoldsRun(string folder) => File.Exists(Path.Combine(folder, "journal")) || new LedgerFolder(Path.Combine(folder, LedgerRun.FolderName)).Exists;

    /// <summary>What keeps a run from starting or going on there. Whether the journal is whole is seen when the run goes on.</summary>
    public static IEnumerable<string> Problems(string folder, bool resume, JobValues job)
    {
        string journal = Path.Combine(folder, "journal");
        if (resume && !HoldsRun(folder))
        {
            return [$"There is no run to resume in {folder}. Start one without --resume."];
        }

        if (!resume && HoldsRun(folder))
        {
            return [$"The folder {folder} already holds a run. Continue it with --resume, or name another folder."];
        }

        if (OptionFolder.Unwritable(folder) is { } unwritable)
        {
            return [$"--folder {folder} cannot be used: {unwritable}"];
        }

        return resume ? [.. InUse(journal), .. Changes(folder, job)] : [];
    }

    /// <summary>Makes a server's or an institution's <c>--folder</c>, private to its user.</summary>
    /// <inheritdoc cref="OptionFolder.Make" path="/exception"/>
    public static void MakePrivate(string folder)
    {
        OptionFolder.Make(folder, "--folder");
        PrivateFolder.Create(folder);
    }

    public static long FreeBytes(string folder) => new DriveInfo(OptionFolder.Nearest(folder)).AvailableFreeSpace;

    /// <summary>A server holds this file as long as it runs.</summary>
    private static IEnumerable<string> InUse(string journal)
    {
        string held = $"{journal}.lock";
        try
        {
            using var file = File.Exists(held) ? new FileStream(held, FileMode.Open, FileAccess.Read, FileShare.Read) : null;
            return [];
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return [$"{held} cannot be opened, {MachineFailure.Reason(e)}: its run may still be active. Stop that one first."];
        }
    }

    /// <summary>Every key that shapes a run and has another value now. A run whose server never listened left no job behind.</summary>
    public static IEnumerable<string> Changes(string folder, JobValues job)
    {
        var before = JobRecord.Read(folder);
        return job.ChangesSince(before)
            .Select(key => $"{key} is {job.Texts[key]}, and the run in {folder} has {before[key]}; it must stay the same. Set it back, or start another run.");
    }
}
