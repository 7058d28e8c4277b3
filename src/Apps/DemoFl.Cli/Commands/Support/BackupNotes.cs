using DemoFl.Identity;

namespace DemoFl.Cli.Commands;

/// <summary>Tells the operator what a backup lacks. Each note begins a new line.</summary>
internal static class BackupNotes
{
    private static readonly string[] Omitted = ["local", "repeatable", "tested.jsonl", Relay.Audit.AuditArchive.Name];

    public static string OfCreation(string folder)
    {
        var existing = Omitted.Select(name => Path.Combine(folder, name)).Where(Path.Exists);
        string others = string.Concat(existing.Select(path => $", {path}"));
        return $"{Environment.NewLine}Save separately: keys, tokens{others}, and any test set that a job names.";
    }

    public static string OfRestore(string folder)
    {
        var rosters = new DirectoryInfo(Path.Combine(folder, RosterStore.FolderName));
        var notes = (rosters.Exists ? rosters.GetFiles("*.roster") : []).Select(OfRoster);
        return string.Concat(notes.Append("Create any named tokens again.").Select(note => Environment.NewLine + note));
    }

    private static string OfRoster(FileInfo file)
    {
        try
        {
            return $"The backup has {SignedRoster.Load(file.FullName)}, which admits anyone who was removed since. "
                + "Install the newest kit before the start, or give the newest --roster.";
        }
        catch (IdentityFileException e)
        {
            return e.Message;
        }
    }
}
