using System.Security.Cryptography;
using DemoFl.Coordinator.Storage;
using DemoFl.Storage;
using DemoFl.Wire;

namespace DemoFl.Relay.Backups;

/// <summary>
/// Backups of runs: everything that a run goes on from, and its audit log, in one file, without keys and tokens. A restored run goes on
/// from the committed rounds under an id of its own (DESIGN section 7): its nodes may have seen later terms and rounds of the old one.
/// Thread-safe.
/// </summary>
internal static class RunBackup
{
    /// <summary>A server commits a few rounds in the time that it takes to read one; it will not do so each time.</summary>
    private const int Attempts = 20;

    /// <summary>Takes a backup, while a server has the run or not, and writes it durably.</summary>
    /// <exception cref="IOException">There is no run, the file exists already, or something cannot be read or written.</exception>
    /// <exception cref="InvalidDataException">The run is damaged; the message names the file.</exception>
    public static BackupFacts Create(string folder, string file)
    {
        if (!File.Exists(Path.Combine(folder, RunFiles.Journal)))
        {
            throw new IOException($"There is no run in {folder}. Name a run folder, which has a file {RunFiles.Journal}.");
        }

        RequireFree(file);
        var image = Take(folder);
        using var partial = new PartialFolder(file);
        Publish(partial, file, path => BackupFile.Write(path, image.Entries));
        return BackupFacts.Of(image);
    }

    /// <summary>Reads a backup to its end and checks all of it.</summary>
    /// <exception cref="InvalidDataException">It is not one, or damaged; the message names the file and the entry.</exception>
    /// <exception cref="IOException">It cannot be read.</exception>
    public static BackupFacts Verify(string file) => Verify(file, EntryOf(file));

    /// <summary>Makes a run folder of a backup and returns the new run's id. No server starts on it before it is complete.</summary>
    /// <exception cref="InvalidDataException">The backup is damaged; nothing was made.</exception>
    /// <exception cref="IOException">The folder is not empty or cannot be written; nothing is left in it.</exception>
    public static (BackupFacts From, RunId Run) Restore(string file, string folder)
    {
        RestoreTarget.RequireEmpty(folder);
        var image = ImageIn(file, EntryOf(file));
        return RestoreTarget.Fill(folder, staging => Fill(staging, image));
    }

    /// <summary>
    /// Gives a run another id, under which it goes on from the committed rounds: for a run folder that turned out to be an older copy. No server may have it.
    /// </summary>
    /// <exception cref="InvalidDataException">The run is damaged.</exception>
    /// <exception cref="IOException">There is no run, a server has it, or it cannot be written.</exception>
    public static RunId Renew(string folder)
    {
        var run = NewId();
        string path = Path.Combine(folder, RunFiles.Journal);
        var (journal, records) = Journal.Open(path);
        using (journal)
        {
            var progress = RunProgress.Replay(records, path);
            journal.Rewrite([Renamed(records[0], progress.Run, run), JournalSnapshot.Of(progress)]);
            BestModel.Rename(folder, progress.Run, run);
        }

        return run;
    }

    private static RunId NewId() => new(BitConverter.ToUInt128(RandomNumberGenerator.GetBytes(16)));

    private static V1.JournalRecord Renamed(V1.JournalRecord created, RunId from, RunId to)
    {
        var renamed = created.Clone();
        (renamed.RunCreated.Run, renamed.RunCreated.RestoredFrom) = (Field.Of(to), Field.Of(from));
        return renamed;
    }

    private static Func<string, string> EntryOf(string file) => name => $"{file}: its entry {name}";

    internal static RunImage ImageIn(string file, Func<string, string> placeOf) => File.Exists(file)
        ? RunImage.Of(BackupFile.Read(file), placeOf)
        : throw new FileNotFoundException($"There is no file {file}. Check the path.", file);

    internal static (BackupFacts From, RunId Run) Fill(string folder, RunImage image)
    {
        var run = NewId();
        JobImage.Restore(image.Entries.Where(e => e.Name is not (RunFiles.Journal or RunFiles.Best)), folder);
        if (image.Entries.FirstOrDefault(e => e.Name == RunFiles.Best) is { } best)
        {
            string path = Path.Combine(folder, best.Name);
            var (layout, values, metadata) = CheckpointFile.Load(best.Content, path);
            CheckpointFile.Write(path, layout, () => values.Values.Span, BestModel.OfRun(metadata, run));
            JobImage.RelistBest(image.Entries, folder);
        }

        var created = Renamed(image.Records[0], image.Progress.Run, run);
        created.RunCreated.Generation = 0;
        DurableFile.WriteNew(
            Path.Combine(folder, RunFiles.Journal), stream => JournalFrames.Write(stream, [created, JournalSnapshot.Of(image.Progress)]));
        return (BackupFacts.Of(image) with { Damaged = [.. JobImage.Damaged(image.Entries)] }, run);
    }

    /// <summary>Reads and checks a run folder.</summary>
    internal static RunImage Take(string folder)
    {
        var image = Enumerable.Range(0, Attempts).Select(_ => RunImage.TryTake(folder)).FirstOrDefault(i => i is not null)
            ?? throw new IOException(
                $"The server in {folder} commits rounds faster than they can be read. "
                + "Keep more of them by --keep-checkpoints, and try again.");
        JobImage.RequireIntact(image.Entries, name => Path.Combine(folder, name));
        return image;
    }

    internal static BackupFacts Verify(string file, Func<string, string> placeOf)
    {
        var image = ImageIn(file, placeOf);
        JobImage.RequireIntact(image.Entries, placeOf);
        return BackupFacts.Of(image);
    }

    /// <summary>Has a backup written in the partial folder, and gives it its name.</summary>
    internal static void Publish(PartialFolder partial, string file, Action<string> write)
    {
        string path = Path.Combine(partial.Path, "backup");
        write(path);
        FileRename.Move(path, file);
        DurableFile.SyncDirectory(Path.GetDirectoryName(partial.Path)!);
    }

    internal static void RequireFree(string file)
    {
        if (File.Exists(file) || Directory.Exists(file))
        {
            throw new IOException($"{file} exists already, and no backup is written over another. Name a new file.");
        }
    }
}
