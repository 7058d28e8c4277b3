using System.Collections.Concurrent;
using System.Collections.Immutable;
using DemoFl.Coordinator.Storage;
using DemoFl.Learning;
using DemoFl.Mesh.Consensus;
using DemoFl.Mesh.Links;
using DemoFl.Mesh.Models;
using DemoFl.Node.Connections;
using DemoFl.V1;
using DemoFl.Wire;
using Grpc.Core;
using Microsoft.Extensions.Logging;

namespace DemoFl.Relay.Cluster;

/// <summary>
/// Replicates a run's large files. A log entry is acknowledged only once the files it references are on this disk. Files that peers may
/// still request are also cached in memory. Thread-safe.
/// </summary>
internal sealed class ClusterFiles(
    IClusterWork work,
    StagedFiles staged,
    PeerNetwork others,
    TaskCompletionSource<Exception> fatal,
    ILogger logger,
    CancellationToken stop
) : IAgreedFiles
{
    // Keyed by file, not by hash: a round that leaves the model unchanged repeats a hash and still needs its own file.
    private readonly ConcurrentDictionary<LargeFile, ModelSnapshot> _here = new();
    private readonly HashSet<Hash256> _underWay = [];
    private readonly ConcurrentDictionary<LargeFile, SemaphoreSlim> _turns = new();
    private readonly LargeFileStore _disk = new(work, staged, logger);
    private (uint Job, ulong Round) _lastCommit;

    /// <summary>The files needed to resume the run; set as committed entries are applied.</summary>
    public ImmutableArray<LargeFile> Last { get; private set; } = [];

    /// <summary>The cached content with this hash, or null.</summary>
    public ModelSnapshot? Find(Hash256 hash) => _here.FirstOrDefault(f => f.Key.Hash == hash).Value;

    /// <summary>The cached or stored content with this hash, or null.</summary>
    public ModelSnapshot? Supply(Hash256 hash) => Find(hash) ?? _disk.Find(hash);

    public bool Has(ImmutableArray<LogEntry> entries) => FilesOf(entries).All(IsHere);

    public bool HasLast(ConsensusSnapshot agreed) => FetchLast();

    public bool HasAll(ConsensusSnapshot agreed) => HasAll();

    /// <summary>Whether the files of the run and of all jobs are present; starts fetching any that are missing.</summary>
    public bool HasAll() => FetchLast() && work.IsCaughtUp;

    /// <summary>Whether the files needed to resume are present; starts fetching any that are missing.</summary>
    public bool FetchLast() => Fetch(Last);

    /// <summary>Whether these files are present; starts fetching any that are missing.</summary>
    public bool Fetch(IEnumerable<LargeFile> files)
    {
        var missing = files.Where(f => !IsHere(f)).ToImmutableArray();
        if (missing.Length > 0)
        {
            Fetch(missing, null, () => default);
        }

        return missing.Length == 0;
    }

    /// <summary>The files that a log entry references.</summary>
    public static IEnumerable<LargeFile> FilesOf(ClusterNote note)
    {
        if (note.Record is { } record)
        {
            return LargeFile.Of(note.Of, record);
        }

        return note.Files.Select(file => LargeFile.Of(note.Job.Number, file));
    }

    public void Fetch(ImmutableArray<LogEntry> entries, NodeId first, Func<ValueTask> done) => Fetch([.. FilesOf(entries)], first, done);

    /// <summary>Persists a round's state and moments, and writes their file names into the record.</summary>
    public void Save(ReplicatedJob job, RoundCommittedRecord record, ModelSnapshot state, Moments? moments)
    {
        record.Checkpoint = job.Contents.Save(record.Round, state);
        Keep(new LargeFile(job.Number, LargeFileKind.State, record.Round, state.Hash), state);
        if (moments is not null)
        {
            record.Moments = job.Contents.Save(record.Round, moments);
            record.MomentsHash = Field.Of(moments.Hash);
            Keep(new LargeFile(job.Number, LargeFileKind.Moments, record.Round, moments.Hash), new ModelSnapshot(moments.Blob));
        }
    }

    /// <summary>Persists the sum of a closing round, and returns its file name and hash.</summary>
    public (string Name, Hash256 Hash) Save(ReplicatedJob job, ulong round, Sharing.RingVector sum, Sharing.RingVector lanes)
    {
        var saved = job.Contents.SaveClosing(round, sum, lanes);
        var content = job.Contents.LoadClosing(round) ?? throw new OperationCanceledException("Another coordinator ended the round.");
        Keep(new LargeFile(job.Number, LargeFileKind.Sum, round, saved.Hash), new ModelSnapshot(content));
        return saved;
    }

    /// <summary>Tracks the committed state: fetches the files needed to resume, and evicts older ones.</summary>
    /// <param name="job">The latest run's job.</param>
    /// <param name="progress">Its progress; null if it has ended.</param>
    public void Follow(uint job, RunProgress? progress)
    {
        Last =
        [
            .. LargeFile.Of(job, progress?.LastCommit),
            .. progress?.Closing is { } closing ? LargeFile.Of(job, new JournalRecord { RoundClosing = closing }) : [],
        ];
        FetchLast();
        var before = _lastCommit;
        _lastCommit = (job, progress?.LastCommit?.Round ?? 0);
        if (_lastCommit == before && progress is not null)
        {
            return;
        }

        foreach (var file in _here.Keys.Union(_turns.Keys))
        {
            bool isOld = file.Job == job && before.Job == job && file.Kind != LargeFileKind.JobFile && file.Round < before.Round;
            if (isOld)
            {
                staged.Delete(file);
            }

            if (isOld || file.Job != job || progress is null)
            {
                _here.TryRemove(file, out _);
                _turns.TryRemove(file, out _);
            }
        }
    }

    /// <summary>Starts moving staged rounds into their run folder, once their job is loaded.</summary>
    public void Unstage()
    {
        foreach (var file in _here.Keys.Where(f => staged.Find(f) is not null))
        {
            _here.TryRemove(file, out _);
        }

        FetchLast();
    }

    /// <summary>Loads the state to resume from; null while no reachable server has one of its files.</summary>
    public async Task<RunProgress?> LoadAsync(ReplicatedJob job, RunProgress progress, CancellationToken cancellation)
    {
        Unstage();
        foreach (var file in Last)
        {
            if (!await TryFetchAsync(file, null) || staged.Find(file) is not null)
            {
                return null;
            }
        }

        return await Task.Run(() => job.Contents.With(progress, job.Start), cancellation);
    }

    private static List<LargeFile> FilesOf(ImmutableArray<LogEntry> entries)
    {
        var files = new List<LargeFile>();
        foreach (var noted in entries.Select(e => e.Agreement).OfType<Agreement.Noted>())
        {
            files.AddRange(FilesOf(ReplicatedRun.Parse(noted.Content)));
        }

        return files;
    }

    private void Fetch(ImmutableArray<LargeFile> files, NodeId? first, Func<ValueTask> done)
    {
        lock (_underWay)
        {
            if (files.Any(f => _underWay.Contains(f.Hash)))
            {
                return;
            }

            _underWay.UnionWith(files.Select(f => f.Hash));
        }

        _ = Task.Run(async () =>
        {
            bool all = true;
            foreach (var file in files)
            {
                all &= await TryFetchAsync(file, first);
            }

            lock (_underWay)
            {
                _underWay.ExceptWith(files.Select(f => f.Hash));
            }

            if (all)
            {
                await done();
            }
        });
    }

    /// <summary>
    /// Obtains a file from disk or a peer and returns whether it is present. Serialised per file, because the consensus loop and a starting
    /// coordinator may both request it.
    /// </summary>
    public async Task<bool> TryFetchAsync(LargeFile file, NodeId? first)
    {
        var turn = _turns.GetOrAdd(file, _ => new SemaphoreSlim(1));
        await turn.WaitAsync(stop);
        try
        {
            return IsHere(file) || await FetchAsync(file, first);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or InvalidDataException)
        {
            // A settled job's folder may be deleted at any time.
            if (!work.IsSettled(file.Job))
            {
                fatal.TrySetResult(e);
            }

            return false;
        }
        finally
        {
            turn.Release();
        }
    }

    /// <summary>Downloads a file from any reachable peer; null if none supplies it.</summary>
    public async Task<Blob?> DownloadAsync(LargeFile file, NodeId? first)
    {
        foreach (var peer in others.Reached.OrderByDescending(p => p == first))
        {
            try
            {
                return await PeerFetch.FetchBlobAsync(others, peer, file.Hash, Blob.MaxLength, stop);
            }
            catch (Exception e) when (e is RpcException or WireFormatException or OperationCanceledException)
            {
                Log.NotSupplied(logger, file.Kind, file.Round, peer, e is RpcException rpc ? CallFailure.Reason(rpc) : e.Message);
            }
        }

        return null;
    }

    private async Task<bool> FetchAsync(LargeFile file, NodeId? first)
    {
        var content = _disk.Read(file);
        if (content is not null && file.Kind != LargeFileKind.JobFile)
        {
            staged.Delete(file);
            Keep(file, content);
            return true;
        }

        content ??= Find(file.Hash) ?? (staged.Find(file) is null ? null : _disk.Find(file.Hash));
        content ??= await DownloadAsync(file, first) is { } bytes ? LargeFileStore.Of(bytes) : null;
        if (content is not null)
        {
            _disk.Write(file, content);
            Keep(file, content);
        }

        return content is not null;
    }

    private bool IsHere(LargeFile file) => file.Kind == LargeFileKind.JobFile ? staged.Find(file) is not null : _here.ContainsKey(file);

    private void Keep(LargeFile file, ModelSnapshot content)
    {
        if (file.Kind != LargeFileKind.JobFile)
        {
            _here[file] = content;
        }
    }
}
