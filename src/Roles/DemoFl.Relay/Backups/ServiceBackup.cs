using System.Formats.Tar;
using System.Security.Cryptography;
using System.Text;
using DemoFl.Coordinator.Storage;
using DemoFl.Identity;
using DemoFl.Storage;

namespace DemoFl.Relay.Backups;

/// <summary>
/// Backs up a job service as a tar archive: the checksums in <c>SHA256SUMS</c>, then each job's run backup (<c>jobs/0001.tar</c>), or only
/// its record (<c>jobs/0002.json</c>), or its <see cref="JobImage"/> (<c>jobs/0003.files</c>). <c>jobs/0004.last</c> keeps the number of
/// the newest job if that was deleted, and <c>jobs/0004.sites</c> a deleted job's sites. The audit log and the signed rosters come last.
/// Thread-safe.
/// </summary>
internal static class ServiceBackup
{
    internal const string Jobs = "jobs";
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
    /// <exception cref="IOException">It never had a job, the file exists already, or something cannot be read or written.</exception>
    /// <exception cref="InvalidDataException">A job's file is damaged; the message names the file.</exception>
    public static IReadOnlyList<JobBackup> Create(string folder, string file)
    {
        string[] jobs =
        [
            .. Directory
                .GetDirectories(Path.Combine(folder, Jobs))
                .Where(j => File.Exists(Path.Combine(j, Record)))
                .Order(StringComparer.Ordinal),
        ];
        if (jobs.Length == 0 && !HasDeletedAllJobs(folder))
        {
            throw new IOException($"There is no job in {folder}. Check the path. If a single server has lost its jobs, restore a backup.");
        }

        RunBackup.RequireFree(file);
        using var partial = new PartialFolder(file);
        string scratch = Directory.CreateDirectory(Path.Combine(partial.Path, Jobs)).FullName;
        var facts = jobs.Select(job => BackUpJob(job, scratch)).OfType<JobBackup>().ToArray();
        if (JobFolder.LastNumberIn(Path.Combine(folder, Jobs)) is > 0 and var last && !facts.Any(job => job.Name == $"{last:0000}"))
        {
            File.WriteAllText(Path.Combine(scratch, $"{last:0000}{NumberExtension}"), $"{last}\n");
        }

        foreach (string trace in Directory.GetFiles(Path.Combine(folder, Jobs), $"*{JobFolder.TraceExtension}"))
        {
            File.Copy(trace, Path.Combine(scratch, Path.GetFileName(trace)));
        }

        ImageEntry[] others = [.. AuditImage.Take(folder), .. RostersIn(folder)];
        JobImage.Restore(others, partial.Path);
        var ofJobs = Directory.GetFiles(scratch).Order(StringComparer.Ordinal).Select(path => $"{Jobs}/{Path.GetFileName(path)}");
        string[] parts = [.. ofJobs, .. others.Select(entry => entry.Name)];
        RunBackup.Publish(partial, file, path => DurableFile.WriteNew(path, stream => Pack(partial.Path, parts, stream)));
        return facts;
    }

    /// <summary>Reads a backup to its end and checks all of it.</summary>
    /// <exception cref="InvalidDataException">It is damaged; the message names the file and the entry.</exception>
    /// <exception cref="IOException">It cannot be read.</exception>
    public static IReadOnlyList<JobBackup> Verify(string file)
    {
        using var partial = ScratchFor(file);
        PrivateFolder.Restrict(new DirectoryInfo(partial.Path));
        return Each(file, partial.Path, (name, job) => VerifyOf(name, job, EntryOf(file, name)));
    }

    /// <summary>Restores a backup into a server folder. Each run gets a new id, as in <see cref="RunBackup.Restore"/>.</summary>
    /// <exception cref="InvalidDataException">The backup is damaged; nothing is left in the folder.</exception>
    /// <exception cref="IOException">The folder is not empty or cannot be written; nothing is left in it.</exception>
    public static IReadOnlyList<JobBackup> Restore(string file, string folder) =>
        RestoreTarget.Fill(folder, staging =>
            Each(file, staging, (name, job) => RestoreOf(name, job, Path.Combine(staging, Jobs, name), EntryOf(file, name)))
        );

    /// <summary>Whether the folder belongs to a job service that never had a job.</summary>
    internal static bool IsUnused(string folder) =>
        IsOf(folder) && !HasJobFolder(folder) && Directory.GetFiles(Path.Combine(folder, Jobs)).Length == 0;

    private static bool HasDeletedAllJobs(string folder) => !HasJobFolder(folder) && JobFolder.LastNumberIn(Path.Combine(folder, Jobs)) > 0;

    private static bool HasJobFolder(string folder) =>
        Directory.GetDirectories(Path.Combine(folder, Jobs)).Any(job => Path.GetFileName(job).All(char.IsAsciiDigit));

    /// <summary>Jobs are too large for memory. The backup's disk has room for one, but may be read-only.</summary>
    private static PartialFolder ScratchFor(string file)
    {
        try
        {
            return new PartialFolder(file);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return new PartialFolder(Path.Combine(Path.GetTempPath(), Path.GetFileName(file)));
        }
    }

    /// <summary>Without them, a restored server would admit the members and people that were removed since its first roster.</summary>
    private static IEnumerable<ImageEntry> RostersIn(string folder)
    {
        var rosters = new DirectoryInfo(Path.Combine(folder, RosterStore.FolderName));
        if (!rosters.Exists)
        {
            return [];
        }

        var names = rosters.EnumerateFiles().Select(file => $"{RosterStore.FolderName}/{file.Name}");
        return names.Where(IsRosterEntry).Select(name => RunImage.Read(folder, name));
    }

    private static bool IsRosterEntry(string entry)
    {
        if (entry.Split('/') is not [RosterStore.FolderName, var name])
        {
            return false;
        }

        bool isPlainName = name.All(c => char.IsAsciiLetterOrDigit(c) || c is '.' or '_' or '-');
        return isPlainName && name.EndsWith(".roster", StringComparison.Ordinal);
    }

    private static Func<string, string> EntryOf(string file, string job) => name => $"{file}: its entry {Jobs}/{job}/{name}";

    private static void Pack(string folder, string[] names, Stream stream)
    {
        byte[] sums = Encoding.UTF8.GetBytes(string.Concat(names.Select(name => $"{ChecksumOf(Path.Combine(folder, name))}  {name}\n")));
        using var tar = new TarWriter(stream, TarEntryFormat.Pax, leaveOpen: true);
        tar.WriteEntry(new PaxTarEntry(TarEntryType.RegularFile, SumsName) { DataStream = new MemoryStream(sums) });
        foreach (string name in names)
        {
            using var content = File.OpenRead(Path.Combine(folder, name));
            tar.WriteEntry(new PaxTarEntry(TarEntryType.RegularFile, name) { DataStream = content });
        }
    }

    /// <summary>Returns null for a job that is deleted meanwhile.</summary>
    private static JobBackup? BackUpJob(string job, string scratch)
    {
        string name = Path.GetFileName(job);
        string target = Path.Combine(scratch, name);
        var recorded = File.GetLastWriteTimeUtc(Path.Combine(job, Record));
        try
        {
            if (JobImage.HasRun(job))
            {
                var image = RunBackup.Take(job);
                BackupFile.Write(target + RunExtension, image.Entries);
                return new JobBackup(name, BackupFacts.Of(image));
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
        catch (Exception e) when (e is (IOException or InvalidDataException) && !Directory.Exists(job))
        {
            return null;
        }
        catch (InvalidDataException) when (recorded != File.GetLastWriteTimeUtc(Path.Combine(job, Record)))
        {
            // The files were compared with a record that the server has replaced. Only a further change repeats this again.
            return BackUpJob(job, scratch);
        }
    }

    private static JobBackup? VerifyOf(string name, string backup, Func<string, string> placeOf)
    {
        switch (Path.GetExtension(backup))
        {
            case RunExtension:
                return new JobBackup(name, RunBackup.Verify(backup, placeOf));
            case NumberExtension or JobFolder.TraceExtension:
                return null;
            default:
                JobImage.RequireIntact(FilesIn(backup), placeOf);
                return new JobBackup(name, null);
        }
    }

    private static JobBackup? RestoreOf(string name, string backup, string folder, Func<string, string> placeOf)
    {
        switch (Path.GetExtension(backup))
        {
            case RunExtension:
                var run = RunBackup.Fill(Directory.CreateDirectory(folder).FullName, RunBackup.ImageIn(backup, placeOf)).From;
                return new JobBackup(name, run) { Damaged = run.Damaged };
            case NumberExtension:
                JobImage.Restore([new(JobFolder.LastNumber, File.ReadAllBytes(backup))], Path.GetDirectoryName(folder)!);
                return null;
            case JobFolder.TraceExtension:
                JobImage.Restore([new(Path.GetFileName(backup), File.ReadAllBytes(backup))], Path.GetDirectoryName(folder)!);
                return null;
            default:
                var entries = FilesIn(backup);
                JobImage.Restore(entries, folder);
                return new JobBackup(name, null) { Damaged = [.. JobImage.Damaged(entries)] };
        }
    }

    private static IReadOnlyList<ImageEntry> FilesIn(string backup) =>
        Path.GetExtension(backup) == ImageExtension ? JobImage.Read(backup) : [new(Record, File.ReadAllBytes(backup))];

    /// <summary>The entry name becomes a path, so it is validated strictly.</summary>
    private static bool IsJobEntry(string entry)
    {
        string number = Path.GetFileNameWithoutExtension(entry);
        string extension = Path.GetExtension(entry);
        bool isNumbered = number.Length > 0 && number.All(char.IsAsciiDigit);
        bool isKnownKind = extension is RunExtension or RecordExtension or ImageExtension or NumberExtension or JobFolder.TraceExtension;
        return isNumbered && isKnownKind && entry == $"{Jobs}/{number}{extension}";
    }

    private static bool IsKnownEntry(string entry) => IsJobEntry(entry) || IsRosterEntry(entry) || AuditImage.Names.Contains(entry);

    /// <summary>Extracts and verifies each entry. A job's backup goes to the callback and is deleted; the other entries stay.</summary>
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
                if (sum is not [var digest, var entryName] || !IsKnownEntry(entryName))
                {
                    throw Damaged(file, sum[^1]);
                }

                if (tar.GetNextEntry() is not { DataStream: { } content } entry || entry.Name != entryName)
                {
                    throw Damaged(file, entryName);
                }

                string job = Path.Combine(scratch, IsJobEntry(entryName) ? Path.GetFileName(entryName) : entryName);
                Directory.CreateDirectory(Path.GetDirectoryName(job)!);
                using (var copy = File.Create(job))
                {
                    content.CopyTo(copy);
                    copy.Flush(flushToDisk: !IsJobEntry(entryName));
                }

                if (ChecksumOf(job) != digest)
                {
                    throw Damaged(file, entryName);
                }

                if (IsJobEntry(entryName))
                {
                    jobs.Add(take(Path.GetFileNameWithoutExtension(entryName), job));
                    File.Delete(job);
                }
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
}

/// <summary>A job in the backup of a service.</summary>
/// <param name="Name">The job number, as in its folder name.</param>
/// <param name="Run">The run's progress; null if the job has not started, or the server has only its results.</param>
internal sealed record JobBackup(string Name, BackupFacts? Run)
{
    /// <inheritdoc cref="BackupFacts.Damaged"/>
    internal IReadOnlyList<string> Damaged { get; init; } = [];
}
