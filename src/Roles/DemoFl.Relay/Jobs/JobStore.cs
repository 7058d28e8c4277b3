using System.Text;
using DemoFl.Coordinator.Storage;
using DemoFl.Storage;
using DemoFl.V1;
using Microsoft.Extensions.Logging;

namespace DemoFl.Relay.Jobs;

/// <summary>
/// Stores accepted jobs in submission order, each in its own folder with its run: <c>jobs/0001/job.json</c>. Every visible state is durable
/// and, in a cluster, committed. Thread-safe.
/// </summary>
internal sealed partial class JobStore
{
    private const string Scratch = ".scratch";

    private readonly Lock _gate = new();
    private readonly string _folder;
    private readonly IJobDesk? _desk;

    /// <summary>The readable records by job number. An entry is replaced and never changed, so callers may keep it.</summary>
    private readonly SortedDictionary<uint, JobEntry> _jobs = [];

    /// <summary>Placeholders for the records that cannot be read. No number is in both dictionaries.</summary>
    private readonly SortedDictionary<uint, JobEntry> _damaged = [];

    /// <summary>Whether the file of the last job number was unreadable when the store was opened.</summary>
    private readonly bool _isNumberDamaged;

    /// <summary>Never completed while it is in this field: <see cref="Signal"/> replaces it under the lock.</summary>
    private TaskCompletionSource _change = new(TaskCreationOptions.RunContinuationsAsynchronously);

    private JobStore(string folder, IJobReplicator? cluster, IJobDesk? desk)
    {
        _desk = desk;
        Deleted = new DeletedJobs(folder);
        _folder = folder;
        Cluster = cluster;
        LastNumber = JobFolder.LastNumberIn(folder);
        string last = Path.Combine(folder, JobFolder.LastNumber);
        _isNumberDamaged = File.Exists(last) && LastNumber == 0;
        foreach (string job in Directory.EnumerateDirectories(folder))
        {
            if (File.Exists(Path.Combine(job, JobFolder.Record)))
            {
                Load(job);
            }
        }

        Reserve(Math.Max(_jobs.Keys.LastOrDefault(), _damaged.Keys.LastOrDefault()));
    }

    /// <summary>Null on a standalone server.</summary>
    public IJobReplicator? Cluster { get; }

    public DeletedJobs Deleted { get; }

    /// <summary>The highest number that a job ever had.</summary>
    public uint LastNumber { get; private set; }

    /// <summary>Oldest first.</summary>
    public JobEntry[] All
    {
        get
        {
            lock (_gate)
            {
                return [.. _jobs.Values];
            }
        }
    }

    /// <summary>A failed job that names the file, for each record that cannot be read. These are not stored, run or expired.</summary>
    public JobEntry[] Damaged
    {
        get
        {
            lock (_gate)
            {
                return [.. _damaged.Values];
            }
        }
    }

    /// <summary>The jobs that users see, <see cref="Damaged"/> ones included. Oldest first.</summary>
    public JobEntry[] Shown
    {
        get
        {
            lock (_gate)
            {
                var jobs = _jobs.Values.Concat(_damaged.Values);
                return [.. jobs.OrderBy(job => job.Number)];
            }
        }
    }

    /// <summary>Completes at the next state change of any job.</summary>
    public Task Change
    {
        get
        {
            lock (_gate)
            {
                return _change.Task;
            }
        }
    }

    /// <summary>Whether an unfinished job cannot continue, as when it lacks parties.</summary>
    public static bool IsStalled(JobEntry job) => !IsOver(job) && job.Waiting.Length > 0 && !StoredWaits.IsSuspended(job);

    /// <summary>Whether a job has ended. It runs again only if a user resumes it.</summary>
    public static bool IsOver(JobEntry job) => job.State is JobState.Succeeded or JobState.Failed or JobState.Stopped;

    /// <param name="folder">The server's folder.</param>
    /// <param name="cluster">Replicates changes; null on a standalone server.</param>
    /// <param name="desk">Reads a job that is being deleted, for its trace; null to keep none.</param>
    /// <exception cref="IOException">The folder cannot be read or made.</exception>
    public static JobStore Open(string folder, IJobReplicator? cluster = null, IJobDesk? desk = null)
    {
        string jobs = PrivateFolder.Restrict(PrivateFolder.Create(folder).CreateSubdirectory("jobs")).FullName;
        ScratchFolder.Delete(Path.Combine(jobs, Scratch));
        return new JobStore(jobs, cluster, desk);
    }

    /// <summary>Logs the damage that <see cref="Open"/> has found.</summary>
    public void WarnOfDamage(ILogger logger)
    {
        foreach (var job in Damaged)
        {
            DamageLog.JobFilesUnusable(logger, job.Number, job.Reason);
        }

        Deleted.Damaged.ForEach(path => DamageLog.TraceDamaged(logger, path));
        if (_isNumberDamaged)
        {
            DamageLog.LastNumberDamaged(logger, Path.Combine(_folder, JobFolder.LastNumber));
        }
    }

    /// <inheritdoc cref="JobFolder.Listed"/>
    public static IEnumerable<JobFileInfo> Listed(JobEntry? job) => JobFolder.Listed(job);

    public JobEntry? Find(uint number)
    {
        lock (_gate)
        {
            return _jobs.GetValueOrDefault(number);
        }
    }

    public JobEntry? FindDamaged(uint number) => Array.Find(Damaged, job => job.Number == number);

    /// <summary>Whether the job's record lists this file, and the folder lacks it or has other content.</summary>
    public bool IsDamaged(JobEntry job, string name)
    {
        var named = Listed(job).Where(file => file.Name == name);
        return named.Any(file => !JobFolder.Holds(FolderOf(job.Number), file));
    }

    /// <summary>A job's run folder.</summary>
    public string FolderOf(uint number) => Path.Combine(_folder, $"{number:0000}");

    public OpenEventLogs EventLogs { get; } = new();

    public CallDesks Calls { get; } = new();

    /// <summary>Path of a job's event log, one event per line. The file is created when the job starts.</summary>
    public string EventsOf(uint number) => Path.Combine(FolderOf(number), JobFolder.Events);

    public ScratchFolder NewScratch() => new(Path.Combine(_folder, Scratch));

    /// <summary>The files that clients may download.</summary>
    public IReadOnlyList<JobFileInfo> FilesOf(JobEntry job)
    {
        var files = Listed(job).Concat(JobAdoption.Unlisted(job, FolderOf(job.Number)));
        return [.. files.Where(file => JobFolder.IsPublished(file.Name))];
    }

    /// <summary>Persists a job's state. Afterwards each file that it lists is either correct or absent.</summary>
    /// <param name="job">The new state.</param>
    /// <param name="sourceOf">Returns a verified copy of a new file, which is moved into place, or null.</param>
    public void Take(JobEntry job, Func<JobFileInfo, string?>? sourceOf = null)
    {
        lock (_gate)
        {
            Reserve(job.Number);
            string folder = FolderOf(job.Number);
            if (!Directory.Exists(folder))
            {
                Directory.CreateDirectory(folder);
                DurableFile.SyncDirectory(_folder);
            }

            if (IsOver(job))
            {
                // A deposed coordinator may still have its own event log open, and would restore it over the result.
                EventLogs.Close(folder);
            }

            foreach (var file in Listed(job).Except(Listed(Find(job.Number))))
            {
                string path = Path.Combine(folder, file.Name);
                if (sourceOf?.Invoke(file) is { } source)
                {
                    Move(source, path);
                }
                else if (File.Exists(path) && !JobFolder.Holds(folder, file))
                {
                    File.Delete(path);
                }
            }

            var kept = new JobEntry(job) { Folder = folder };
            Write(Path.Combine(folder, JobFolder.Record), JobRecordFile.Format(kept));
            _damaged.Remove(job.Number);
            _jobs[job.Number] = kept;
            Signal();
            DiscardSums(kept, folder);
        }
    }

    /// <summary>Changes the waiting text of every unfinished job in memory only, for a disk that takes no writes.</summary>
    public void ExplainUnstored(string waiting)
    {
        lock (_gate)
        {
            var outdated = _jobs.Values.Where(job => !IsOver(job) && job.Waiting != waiting);
            foreach (var job in outdated.ToArray())
            {
                _jobs[job.Number] = new JobEntry(job) { Waiting = waiting };
                Signal();
            }
        }
    }

    /// <summary>Moves a verified file into place, unless its job was deleted meanwhile.</summary>
    public void Restore(uint number, JobFileInfo file, string source)
    {
        lock (_gate)
        {
            bool isAnswer = Find(number) is { IsDriven: true } && JobFolder.IsCheckpoint(file.Name);
            if (isAnswer || Listed(Find(number)).Contains(file))
            {
                Move(source, Path.Combine(FolderOf(number), file.Name));

                // Housekeeping cannot tell whether a project has ended before it has the terms.
                Signal();
            }
        }
    }

    /// <summary>Deletes a job and its folder, atomically. Its <see cref="JobTrace"/> is stored first, unless the disk is full.</summary>
    public void Remove(uint number)
    {
        var trace = ReadTrace(number);
        if (trace is not { Sites: not [] })
        {
            RemoveFolder(number);
            return;
        }

        try
        {
            Deleted.Add(number, trace);
            RemoveFolder(number);
        }
        catch (IOException e) when (FullDisk.Caused(e))
        {
            // Deleting a job is the remedy for a full disk.
            RemoveFolder(number);
            Deleted.Add(number, trace);
        }
    }

    /// <summary>Forgets a stale record until the next <see cref="Take"/>, and keeps its folder.</summary>
    public void Hide(uint number)
    {
        lock (_gate)
        {
            _jobs.Remove(number);
            Signal();
        }
    }

    /// <summary>Makes sure that no new job gets a number up to this one.</summary>
    public void Reserve(uint number)
    {
        lock (_gate)
        {
            if (number > LastNumber)
            {
                Write(Path.Combine(_folder, JobFolder.LastNumber), $"{number}\n");
                LastNumber = number;
            }
        }
    }

    private static void Write(string path, string text)
    {
        byte[] bytes = Encoding.UTF8.GetBytes(text);
        DurableFile.Write(path, stream => stream.Write(bytes));
    }

    /// <summary>Null if there is no such job, or it leaves no trace.</summary>
    private JobTrace? ReadTrace(uint number)
    {
        if (Find(number) is not { } job || _desk is null)
        {
            return null;
        }

        return JobTrace.Of(job, _desk)?.WithSitesOf(FolderOf(number));
    }

    private void RemoveFolder(uint number)
    {
        using var trash = NewScratch();
        lock (_gate)
        {
            if (Directory.Exists(FolderOf(number)))
            {
                FileRename.MoveFolder(FolderOf(number), Path.Combine(trash.Path, "job"));
                DurableFile.SyncDirectory(_folder);
            }

            _damaged.Remove(number);
            Hide(number);
        }
    }

    /// <summary>
    /// Follows the record's write, and is repeated at each start: a crash leaves neither the sums nor a run without them.
    /// </summary>
    private void DiscardSums(JobEntry job, string folder)
    {
        if (JobFolder.DiscardsSums(job))
        {
            JobFolder.DeleteSums(folder);
            if (job.RoundsCommitted > 0 && Cluster is null)
            {
                File.Delete(Path.Combine(folder, RunFiles.Journal));
            }
        }
    }

    private static void Move(string source, string path)
    {
        if (source != path)
        {
            string folder = Directory.CreateDirectory(Path.GetDirectoryName(path)!).FullName;
            FileRename.Move(source, path, overwrite: true);
            DurableFile.SyncDirectory(folder);
        }
    }

    private void Load(string folder)
    {
        string path = Path.Combine(folder, JobFolder.Record);
        JobEntry? job = null;
        string problem = "is damaged";
        try
        {
            job = JobRecordFile.Parse(File.ReadAllBytes(path));
        }
        catch (IOException e)
        {
            problem = $"is unreadable ({e.Message})";
        }

        // Trust the location over the record: the folder may have been moved or restored from a backup.
        if (!uint.TryParse(Path.GetFileName(folder), out uint number))
        {
            number = job?.Number ?? 0;
        }

        if (job is not null)
        {
            _jobs.Add(number, new JobEntry(job) { Folder = folder, Number = number });
            DiscardSums(job, folder);
            return;
        }

        string reason = $"{path} {problem}. Replace it with an intact copy and restart the server, or delete the job.";
        _damaged[number] = new JobEntry
        {
            Number = number,
            Name = "(damaged)",
            State = JobState.Failed,
            Reason = reason,
            Folder = folder,
        };
    }

    private void Signal()
    {
        _change.SetResult();
        _change = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
