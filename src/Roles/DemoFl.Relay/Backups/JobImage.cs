using System.Text;
using System.Text.Json;
using DemoFl.Coordinator.Reports;
using DemoFl.Coordinator.Storage;
using DemoFl.Storage;
using DemoFl.V1;

namespace DemoFl.Relay.Backups;

/// <summary>
/// A job's record, inputs and results in a backup. They are the whole backup of a job without a run: a queued job, a failed query, or
/// one that this server of a cluster has only copied from the others.
/// </summary>
internal static class JobImage
{
    /// <summary>Whether the folder has a run, complete up to the job's results.</summary>
    /// <exception cref="InvalidDataException">The journal is damaged.</exception>
    public static bool HasRun(string folder)
    {
        string journal = Path.Combine(folder, RunFiles.Journal);
        if (!File.Exists(journal))
        {
            return false;
        }

        // The record first: the journal of a job that finishes meanwhile is then no older.
        var job = RecordIn([RunImage.Read(folder, JobFolder.Record)]);
        if (JobFolder.DiscardsSums(job))
        {
            return false;
        }

        var final = job?.Results.FirstOrDefault(f => JobFolder.IsCheckpoint(f.Name));
        var commit = RunProgress.Replay(Journal.Peek(journal).Records, journal).LastCommit;
        if (final is null)
        {
            return true;
        }

        if (commit?.Checkpoint != Path.GetFileName(final.Name))
        {
            return false;
        }

        return commit.Moments.Length == 0 || File.Exists(Path.Combine(folder, RunFiles.Moments, commit.Moments));
    }

    /// <summary>The record, and then the files that it lists.</summary>
    /// <exception cref="InvalidDataException">One of them is missing or damaged.</exception>
    public static List<ImageEntry> Take(string folder)
    {
        List<ImageEntry> entries = [RunImage.Read(folder, JobFolder.Record)];
        var present = JobFolder.Listed(RecordIn(entries)).Where(file => File.Exists(Path.Combine(folder, file.Name)));
        entries.AddRange([.. present.Select(file => RunImage.Read(folder, file.Name))]);
        RequireIntact(entries, name => Path.Combine(folder, name));
        return entries;
    }

    /// <summary>The files that differ from their hashes in the record, and the records and JSON results that cannot be parsed.</summary>
    public static IEnumerable<string> Damaged(IReadOnlyList<ImageEntry> entries)
    {
        var listed = JobFolder.Listed(RecordIn(entries)).ToArray();
        var mismatched = listed.Where(file => HashOf(file.Name) != file.Sha256);
        var unlisted = entries.Where(entry => listed.All(file => file.Name != entry.Name));
        var malformed = unlisted.Where(entry => !Parses(entry)).Select(entry => entry.Name);
        return mismatched.Select(file => file.Name).Concat(malformed);

        string? HashOf(string name) => entries.FirstOrDefault(entry => entry.Name == name)?.Content.Hash.ToString();
    }

    /// <exception cref="InvalidDataException">There are <see cref="Damaged"/> files; the message names them.</exception>
    public static void RequireIntact(IReadOnlyList<ImageEntry> entries, Func<string, string> placeOf)
    {
        string Line(string name) => $"{placeOf(name)} is {(entries.Any(e => e.Name == name) ? "damaged" : "missing")}.";
        if (string.Join(' ', Damaged(entries).Select(Line)) is { Length: > 0 } message)
        {
            throw new InvalidDataException(message);
        }
    }

    /// <exception cref="InvalidDataException">The backup is damaged.</exception>
    public static IReadOnlyList<ImageEntry> Read(string file) =>
        BackupFile.Read(file) is var entries && entries.All(e => e.Name == JobFolder.Record || JobFolder.IsValidName(e.Name))
            ? entries
            : throw new InvalidDataException($"{file} has an entry that does not belong to a job. Use another backup.");

    public static void Restore(IEnumerable<ImageEntry> entries, string folder)
    {
        foreach (var entry in entries)
        {
            string path = Path.Combine(folder, entry.Name);
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            DurableFile.WriteNew(path, entry.Content.WriteTo);
        }
    }

    /// <summary>Updates the best model's hash in a restored record, because that file names the run's new id.</summary>
    public static void RelistBest(IReadOnlyList<ImageEntry> entries, string folder)
    {
        if (RecordIn(entries) is { } job && job.Results.FirstOrDefault(file => file.Name == RunFiles.Best) is { } best)
        {
            job.Results[job.Results.IndexOf(best)] = JobFolder.Describe(folder, RunFiles.Best);
            byte[] record = Encoding.UTF8.GetBytes(JobRecordFile.Format(job));
            DurableFile.Write(Path.Combine(folder, JobFolder.Record), stream => stream.Write(record));
        }
    }

    public static JobEntry? RecordIn(IReadOnlyList<ImageEntry> entries) =>
        entries.FirstOrDefault(e => e.Name == JobFolder.Record) is { } record ? JobRecordFile.Parse(record.Content.ToArray()) : null;

    private static bool Parses(ImageEntry entry)
    {
        try
        {
            if (entry.Name == RunReport.FileName)
            {
                RunReport.Parse(entry.Content.Bytes.Span);
            }
            else if (entry.Name == JobFolder.Record)
            {
                return RecordIn([entry]) is not null;
            }
            else if (entry.Name.EndsWith(".json", StringComparison.Ordinal) && !JobFolder.IsInput(entry.Name))
            {
                JsonDocument.Parse(entry.Content.Bytes).Dispose();
            }

            return true;
        }
        catch (JsonException)
        {
            return false;
        }
    }
}
