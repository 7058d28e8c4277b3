using System.Text;
using DemoFl.Coordinator.Storage;
using DemoFl.Learning;
using DemoFl.Storage;
using DemoFl.V1;
using Google.Protobuf;

namespace DemoFl.Relay.Backups;

/// <summary>
/// The backup of a job without a run: its record, inputs and results. That is a queued job, or one that this server of a cluster has only
/// copied from the others.
/// </summary>
internal static class JobImage
{
    private static readonly JsonParser Parser = new(JsonParser.Settings.Default.WithIgnoreUnknownFields(true));

    /// <summary>Whether the folder has a run, complete up to the job's results.</summary>
    public static bool HasRun(string folder)
    {
        var final = Parse(RunImage.Read(folder, JobFolder.Record).Content)?.Results.FirstOrDefault(f => JobFolder.IsCheckpoint(f.Name));
        return final is null
            ? File.Exists(Path.Combine(folder, RunFiles.Journal))
            : JobFolder.ProgressIn(folder)?.LastCommit is { } commit
                && commit.Checkpoint == Path.GetFileName(final.Name)
                && (commit.Moments.Length == 0 || File.Exists(Path.Combine(folder, RunFiles.Moments, commit.Moments)));
    }

    /// <summary>The record, and then the files that it lists.</summary>
    /// <exception cref="InvalidDataException">A listed file is missing or damaged.</exception>
    public static List<ImageEntry> Take(string folder)
    {
        var record = RunImage.Read(folder, JobFolder.Record);
        var listed = Parse(record.Content) is { } job ? job.Inputs.Concat(job.Results) : [];
        return
        [
            record,
            .. listed.Select(file =>
                JobFolder.IsValidName(file.Name) && JobFolder.Holds(folder, file)
                    ? RunImage.Read(folder, file.Name)
                    : throw new InvalidDataException(
                        $"{Path.Combine(folder, file.Name)} is missing or damaged. Restore it, or delete the job."
                    )
            ),
        ];
    }

    /// <exception cref="InvalidDataException">The backup is damaged.</exception>
    public static IReadOnlyList<ImageEntry> Read(string file) =>
        BackupFile.Read(file) is var entries && entries.All(e => e.Name == JobFolder.Record || JobFolder.IsValidName(e.Name))
            ? entries
            : throw new InvalidDataException($"{file} has an entry that does not belong to a job. Use another backup.");

    public static void Restore(IEnumerable<ImageEntry> entries, string folder)
    {
        foreach (var entry in entries.Reverse())
        {
            string path = Path.Combine(folder, entry.Name);
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            DurableFile.WriteNew(path, entry.Content.WriteTo);
        }
    }

    /// <summary>A restored run's new id changes its best model's hash, so the server must list the results anew.</summary>
    public static Blob WithoutResults(Blob record)
    {
        if (Parse(record) is not { Results.Count: > 0 } job)
        {
            return record;
        }

        job.Results.Clear();
        return new Blob(Encoding.UTF8.GetBytes(JsonFormatter.Default.Format(job)));
    }

    private static JobEntry? Parse(Blob record)
    {
        try
        {
            using var text = new StreamReader(new BlobStream(record));
            return Parser.Parse<JobEntry>(text);
        }
        catch (Exception e) when (e is InvalidProtocolBufferException or InvalidJsonException)
        {
            // Copied as it is; the server reports it.
            return null;
        }
    }
}
