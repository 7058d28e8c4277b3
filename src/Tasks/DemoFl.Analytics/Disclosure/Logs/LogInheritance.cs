using System.Text;
using DemoFl.Consent;
using DemoFl.Privacy;
using DemoFl.Storage;

namespace DemoFl.Analytics.Disclosure;

/// <summary>Adds one disclosure log and the files beside it to another. Approvals, which are folders, stay behind.</summary>
internal static class LogInheritance
{
    private const UnixFileMode Private = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    private static readonly Func<string, string>[] LineFiles =
    [
        AskedQuestion.PathOf,
        OwnerBook.WeightsPathOf,
        OwnValidation.PathOf,
        StepLog.PathOf,
        EdgeLog.PathOf,
        LoggedFit.PathOf,
        TrainedRows.PathOf,
    ];

    /// <summary>Returns whether the earlier log had anything new. It is only read.</summary>
    /// <exception cref="InvalidDataException">A file is damaged.</exception>
    public static bool Add(string earlier, string heir)
    {
        using var fileLock = OwnerBook.AcquireLock(heir);
        var inherited = DisclosureLogFile.Read(earlier);
        if (LogAccount.Merge(File.Exists(heir) ? DisclosureLogFile.Read(heir) : null, inherited) is not { } merged)
        {
            return false;
        }

        ReadingPins.Inherit(earlier, heir, hasSameSalt: merged.HasKeyOf(inherited));
        QuestionLog.Inherit(earlier, heir);
        Array.ForEach(LineFiles, pathOf => AddLines(pathOf(earlier), pathOf(heir)));
        CopyMissingFiles(earlier, heir);

        // These approvals were given without the inherited answers in view, and may since have been revoked in the other place.
        Desk.RevokeAll(heir);

        // The log comes last, so that the steps above are repeated after a crash.
        DurableFile.Write(heir, merged.Write, Private);
        return true;
    }

    private static void AddLines(string from, string to)
    {
        string[] own = CompleteLines(to);
        if (CompleteLines(from).Except(own).ToArray() is [_, ..] added)
        {
            string text = string.Concat(own.Concat(added).Select(line => $"{line}\n"));
            DurableFile.Write(to, file => file.Write(Encoding.UTF8.GetBytes(text)), Private);
        }
    }

    private static string[] CompleteLines(string path)
    {
        string text = File.Exists(path) ? File.ReadAllText(path) : "";
        return text.Split('\n')[..^1];
    }

    private static void CopyMissingFiles(string earlier, string heir)
    {
        foreach (string path in Directory.GetFiles(Path.GetDirectoryName(earlier)!))
        {
            string extension = Path.GetExtension(path);
            if (path == earlier + extension && extension is not ("" or ".lock" or ".tmp" or ".last-seen") && !File.Exists(heir + extension))
            {
                using var source = File.OpenRead(path);
                var mode = OperatingSystem.IsWindows() ? UnixFileMode.UserRead | UnixFileMode.UserWrite : File.GetUnixFileMode(path);
                DurableFile.Write(heir + extension, source.CopyTo, mode);

                // Of an owner's statements beside the table and in the state folder, the newer one counts.
                File.SetLastWriteTimeUtc(heir + extension, File.GetLastWriteTimeUtc(path));
            }
        }
    }
}
