using System.Formats.Tar;
using System.Security.Cryptography;
using System.Text;
using DemoFl.Coordinator.Storage;
using DemoFl.Storage;

namespace DemoFl.Relay.Backups;

/// <summary>
/// Backs up a job service as a tar archive: the checksums in <c>SHA256SUMS</c>, then each job's run backup (<c>jobs/0001.tar</c>), or only
/// its record (<c>jobs/0002.json</c>), or its <see cref="JobImage"/> (<c>jobs/0003.files</c>). <c>jobs/0004.last</c> keeps the number of
/// the newest job if that was deleted. Thread-safe.
/// </summary>
public static class ServiceBackup
{
    private const string Jobs = "jobs";
    private const string Record = "job.json";
    private const string RunExtension = ".tar";
    private const string RecordExtension = ".json";
    private const string ImageExtension = ".files";
    private const string NumberExtension = ".last";
    private const string SumsName = "SHA256SUMS";
    private const int MaxSumsBytes = 16 * 1024 * 1024;

    /// <summary>Whether the folder belongs to a job service.</summary>
    public static bool IsOf(string folder) =>
        !File.Exists(Path.Combine(folder, RunFiles.Journal)) && Directory.Exists(Path.Combine(folder, Jobs));

    /// <summary>Whether the file is a service backup. Reads only the first entry.</summary>
    /// <exception cref="IOException">It cannot be read.</exception>
    public static bool Is(string file)
    {
        using var stream = File.OpenRead(file);
        try
        {
            using var tar = new TarReader(stream);
            return tar.GetNextEntry() is { Name: SumsName, DataStream: { } sums }
                && new StreamReader(sums).ReadLine()?.Contains($"  {Jobs}/", StringComparison.Ordinal) == true;
        }
        catch (Exception e) when (e is InvalidDataException or EndOfStreamException or FormatException)
        {
            return false;
        }
    }

    /// <summary>Writes a backup durably. The server may be running.</summary>
    /// <exception cref="IOException">There are no jobs, the file exists already, or something cannot be read or written.</exception>
    /// <exception cref="InvalidDataException">A job's run is damaged; the message names the file.</exception>
    public static IReadOnlyList<JobBackup> Create(string folder, string file)
    {
        string[] jobs =
        [
            .. Directory
                .GetDirectories(Path.Combine(folder, Jobs))
                .Where(j => File.Exists(Path.Combine(j, Record)))
                .Order(StringComparer.Ordinal),
        ];
        if (jobs.Length == 0)
        {
            throw new IOException($"There is no job in {folder} yet, and nothing to back up.");
        }

        RunBackup.RequireFree(file);
        return WithScratchFolder(file, scratch =>
        {
            var facts = jobs.Select(job => CreateOf(job, scratch)).OfType<JobBackup>().ToArray();
            if (JobFolder.LastNumberIn(Path.Combine(folder, Jobs)) is > 0 and var last && !facts.Any(job => job.Name == $"{last:0000}"))
            {
                File.WriteAllText(Path.Combine(scratch, $"{last:0000}{NumberExtension}"), $"{last}\n");
            }

            string[] parts = [.. Directory.GetFiles(scratch).Order(StringComparer.Ordinal)];
            byte[] sums = Encoding.UTF8.GetBytes(string.Concat(parts.Select(p => $"{ChecksumOf(p)}  {Jobs}/{Path.GetFileName(p)}\n")));
            DurableFile.WriteNew(file, stream =>
            {
                using var tar = new TarWriter(stream, TarEntryFormat.Pax, leaveOpen: true);
                tar.WriteEntry(new PaxTarEntry(TarEntryType.RegularFile, SumsName) { DataStream = new MemoryStream(sums) });
                foreach (string part in parts)
                {
                    using var content = File.OpenRead(part);
                    tar.WriteEntry(new PaxTarEntry(TarEntryType.RegularFile, $"{Jobs}/{Path.GetFileName(part)}") { DataStream = content });
                }
            });
            return facts;
        });
    }

    /// <summary>Reads a backup to its end and checks all of it.</summary>
    /// <exception cref="InvalidDataException">It is damaged; the message names the file and the entry.</exception>
    /// <exception cref="IOException">It cannot be read.</exception>
    public static IReadOnlyList<JobBackup> Verify(string file) => WithScratchFolder(file, scratch => Each(file, scratch, VerifyOf));

    /// <summary>Restores a backup into a server folder. Each run gets a new id, as in <see cref="RunBackup.Restore"/>.</summary>
    /// <exception cref="InvalidDataException">The backup is damaged; nothing is left in the folder.</exception>
    /// <exception cref="IOException">The folder is not empty or cannot be written; nothing is left in it.</exception>
    public static IReadOnlyList<JobBackup> Restore(string file, string folder)
    {
        RunBackup.RequireEmpty(folder);
        string jobs = Path.Combine(folder, Jobs);
        Directory.CreateDirectory(folder);
        try
        {
            return WithScratchFolder(Path.Combine(folder, "restored"), scratch =>
                Each(file, scratch, (name, job) => RestoreOf(name, job, Path.Combine(jobs, name)))
            );
        }
        catch
        {
            if (Directory.Exists(jobs))
            {
                Directory.Delete(jobs, recursive: true);
            }

            throw;
        }
    }

    /// <summary>Returns null for a job that is deleted meanwhile.</summary>
    private static JobBackup? CreateOf(string job, string scratch)
    {
        string name = Path.GetFileName(job);
        string target = Path.Combine(scratch, name);
        try
        {
            if (JobImage.HasRun(job))
            {
                return new JobBackup(name, RunBackup.Create(job, target + RunExtension));
            }

            var entries = JobImage.Take(job);
            if (entries is [var record])
            {
                File.WriteAllBytes(target + RecordExtension, record.Content.ToArray());
            }
            else
            {
                BackupFile.Write(target + ImageExtension, entries);
            }

            return new JobBackup(name, null);
        }
        catch (Exception e) when (e is IOException or InvalidDataException && !Directory.Exists(job))
        {
            return null;
        }
    }

    private static JobBackup? VerifyOf(string name, string backup)
    {
        string kind = Path.GetExtension(backup);
        if (kind == ImageExtension)
        {
            JobImage.Read(backup);
        }

        return kind == NumberExtension ? null : new JobBackup(name, kind == RunExtension ? RunBackup.Verify(backup) : null);
    }

    private static JobBackup? RestoreOf(string name, string backup, string folder)
    {
        switch (Path.GetExtension(backup))
        {
            case RunExtension:
                return new JobBackup(name, RunBackup.Restore(backup, folder).From);
            case NumberExtension:
                JobImage.Restore([new(JobFolder.LastNumber, File.ReadAllBytes(backup))], Path.GetDirectoryName(folder)!);
                return null;
            case var kind:
                JobImage.Restore(kind == ImageExtension ? JobImage.Read(backup) : [new(Record, File.ReadAllBytes(backup))], folder);
                return new JobBackup(name, null);
        }
    }

    /// <summary>Extracts each job's backup to a temporary file, verifies its checksum and passes it to the callback.</summary>
    private static List<JobBackup> Each(string file, string scratch, Func<string, string, JobBackup?> take)
    {
        using var stream = File.OpenRead(file);
        using var tar = new TarReader(stream);
        try
        {
            var sums = tar.GetNextEntry() is { Name: SumsName, DataStream: { } listed, Length: <= MaxSumsBytes }
                ? new StreamReader(listed).ReadToEnd()
                : throw Damaged(file, SumsName);
            var jobs = new List<JobBackup?>();
            foreach (string[] sum in sums.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(l => l.Split("  ", 2)))
            {
                // The entry name becomes a path, so validate it strictly.
                if (
                    sum is not [var digest, var entryName]
                    || Path.GetFileNameWithoutExtension(entryName) is not { Length: > 0 } name
                    || !name.All(char.IsAsciiDigit)
                    || Path.GetExtension(entryName) is not (RunExtension or RecordExtension or ImageExtension or NumberExtension)
                    || entryName != $"{Jobs}/{name}{Path.GetExtension(entryName)}"
                    || tar.GetNextEntry() is not { DataStream: { } content } entry
                    || entry.Name != entryName
                )
                {
                    throw Damaged(file, sum[^1]);
                }

                string job = Path.Combine(scratch, Path.GetFileName(entryName));
                using (var copy = File.Create(job))
                {
                    content.CopyTo(copy);
                }

                jobs.Add(ChecksumOf(job) == digest ? take(name, job) : throw Damaged(file, entryName));
                File.Delete(job);
            }

            return [.. jobs.OfType<JobBackup>()];
        }
        catch (Exception e) when (e is EndOfStreamException or FormatException)
        {
            throw Damaged(file, SumsName, e);
        }
    }

    private static InvalidDataException Damaged(string file, string entry, Exception? inner = null) =>
        new($"{file} is damaged in its entry {entry}. Use another backup.", inner);

    private static string ChecksumOf(string file)
    {
        using var stream = File.OpenRead(file);
        return Convert.ToHexStringLower(SHA256.HashData(stream));
    }

    /// <summary>Runs the work in a temporary folder next to the file: jobs are too large for memory, and that disk has room.</summary>
    private static T WithScratchFolder<T>(string file, Func<string, T> work)
    {
        string scratch = $"{Path.GetFullPath(file)}.{Guid.NewGuid():N}";
        Directory.CreateDirectory(scratch);
        try
        {
            return work(scratch);
        }
        finally
        {
            Directory.Delete(scratch, recursive: true);
        }
    }
}

/// <summary>A job in the backup of a service.</summary>
/// <param name="Name">The job number, as in its folder name.</param>
/// <param name="Run">The run's progress; null if the job has not started, or the server has only its results.</param>
public sealed record JobBackup(string Name, BackupFacts? Run);
