using DemoFl.Learning;
using DemoFl.Sharing;
using DemoFl.Storage;
using DemoFl.V1;
using DemoFl.Wire;

namespace DemoFl.Coordinator.Storage;

/// <summary>
/// Where a run lives: <c>journal</c> with <c>journal.mark</c>, <c>checkpoints/round-N.safetensors</c>, with a server optimiser its state in
/// <c>moments/round-N.safetensors</c>, the best model in <c>best.safetensors</c>, while a round closes <c>closing/round-N.sum</c>, and while one
/// is open <c>spill/round-N.bin</c>; beside them <c>audit.jsonl</c>. Opening it gives the state to go on from.
/// </summary>
internal sealed class RunFolder : IDisposable
{
    private readonly Lock _gate = new();
    private readonly string _path;
    private readonly RunContents _contents;
    private readonly Journal _journal;
    private readonly JournalRecord _created;
    private readonly Retention _retention;
    private readonly bool _keepsEveryCheckpoint;
    private RunProgress _progress;

    private RunFolder(string path, Job job, Journal journal, BestModel best, JournalRecord created, RunProgress progress, Retention? retention)
    {
        (_path, _journal, Best, _created, _progress, _retention) = (path, journal, best, created, progress, retention ?? new Retention());
        _contents = new RunContents(path, job);
        _contents.Prepare();
        HasModel = job.Definition.Task.HasModel;
        _keepsEveryCheckpoint = job.Definition.Task.IsDriven;
    }

    public RunId Run => _progress.Run;

    internal int CommittedRounds => _progress.CommittedRounds;

    internal bool HasModel { get; }

    /// <summary>The best model committed so far.</summary>
    public BestModel Best { get; }

    /// <summary>Where it is.</summary>
    public string Folder => _path;

    /// <summary>Where the server says what it refused.</summary>
    public string AuditPath => PathOf(RunFiles.Audit);

    /// <summary>Starts a run, or goes on with it, from the job's initial state.</summary>
    /// <inheritdoc cref="Resume" path="/exception"/>
    public static (RunFolder Folder, RunProgress Progress) Open(string path, Job job, bool resumes, Retention retention)
    {
        var start = ModelSnapshot.StartOf(job);
        if (resumes)
        {
            return Resume(path, job, start, retention);
        }

        var folder = Create(path, job, start, job.Rules.Encoding.Clip, retention);
        return (folder, folder._progress with { Model = start, Moments = job.Definition.InitialMoments() });
    }

    /// <summary>Starts a run.</summary>
    /// <exception cref="IOException">The folder already holds one, or cannot be written.</exception>
    public static RunFolder Create(string path, Job job, ModelSnapshot start, double clip, Retention? retention = null)
    {
        PrivateFolder.Create(path);
        DurableFile.SyncDirectory(Path.GetDirectoryName(Path.GetFullPath(path))!);
        string journalPath = Path.Combine(path, RunFiles.Journal);
        if (File.Exists(journalPath))
        {
            throw new IOException($"The folder {path} already holds a run. Continue it with --resume, or name another folder.");
        }

        byte[] id = new byte[16];
        RoundRandomness.Open()(id);
        var run = new RunId(BitConverter.ToUInt128(id));
        var created = new JournalRecord
        {
            RunCreated = new RunCreated
            {
                SchemaVersion = Journal.SchemaVersion, Run = Field.Of(run), Job = job.Text, ModelHash = Field.Of(start.Hash), Clip = clip,
            },
        };
        var folder = new RunFolder(
            path, job, Journal.Create(journalPath, created), new BestModel(path, run), created, RunProgress.Replay([created], journalPath), retention);
        folder.Tidy();
        return folder;
    }

    /// <summary>Goes on with a run.</summary>
    /// <exception cref="InvalidDataException">Journal or checkpoint is damaged, or belongs to another job.</exception>
    /// <exception cref="IOException">There is no run in the folder.</exception>
    public static (RunFolder Folder, RunProgress Progress) Resume(string path, Job job, ModelSnapshot start, Retention? retention = null)
    {
        string journalPath = Path.Combine(path, RunFiles.Journal);
        if (!File.Exists(journalPath))
        {
            throw new IOException($"There is no run to resume in {path}. Start one without --resume.");
        }

        var (journal, records) = Journal.Open(journalPath);
        try
        {
            var progress = RunProgress.Replay(records, journalPath, job);
            if (records[0].RunCreated is { RestoredFrom.IsEmpty: false } created)
            {
                // Where a crash came between the run's new id and this.
                BestModel.Rename(path, Field.Run(created.RestoredFrom, "restored_from"), progress.Run);
            }

            var folder = new RunFolder(path, job, journal, BestModel.Open(path, progress.Run), records[0], progress, retention);
            folder.RequireRounds(progress);
            progress = folder._contents.With(progress, start);
            folder.NewestCheckpoint = progress.Checkpoint is { } name ? folder._contents.PathOfState(name) : null;
            folder.Tidy(progress.Closing?.SumFile);
            if (journal.Length > folder._retention.JournalBytes)
            {
                journal.Rewrite(JournalSnapshot.Compacted(records, journalPath));
            }

            return (folder, progress);
        }
        catch
        {
            journal.Dispose();
            throw;
        }
    }

    /// <summary>
    /// Keeps what several servers agree on: the journal becomes these records, whatever it was, so that this server could go on alone. Nothing else of the folder is looked
    /// at.
    /// </summary>
    /// <exception cref="InvalidDataException">They are of another job, or the journal that is there is damaged.</exception>
    public static RunFolder Follow(string path, Job job, IReadOnlyList<JournalRecord> records, Retention? retention = null)
    {
        string journalPath = Path.Combine(path, RunFiles.Journal);
        var progress = RunProgress.Replay(records, journalPath, job);
        var journal = File.Exists(journalPath) ? Journal.Open(journalPath).Journal : Journal.Create(journalPath, records[0]);
        try
        {
            journal.Rewrite(records);
            return new RunFolder(path, job, journal, BestModel.Open(path, progress.Run), records[0], progress, retention);
        }
        catch
        {
            journal.Dispose();
            throw;
        }
    }

    /// <summary>Appends what was agreed on, whose files are here already.</summary>
    public void Take(JournalRecord record)
    {
        Append(record);
        switch (record.RecordCase)
        {
            case JournalRecord.RecordOneofCase.RoundCommitted:
                NewestCheckpoint = _contents.PathOfState(record.RoundCommitted.Checkpoint);
                _contents.ForgetClosingsUpTo(record.RoundCommitted.Round);
                KeepNoMore();
                break;
            case JournalRecord.RecordOneofCase.RoundAborted:
                _contents.ForgetClosingsUpTo(record.RoundAborted.Round);
                break;
        }
    }

    public void Append(JournalRecord record)
    {
        lock (_gate)
        {
            _journal.Append(record);
            _progress = _progress.After(record, PathOf(RunFiles.Journal));
        }
    }

    /// <summary>Makes the model of a committed round and the optimiser's state durable, then the commit itself.</summary>
    public void Commit(RoundCommittedRecord record, Job job, ModelSnapshot model, Moments? moments = null) =>
        Commit(record, model, moments, Task.CompletedTask);

    /// <summary>Likewise, and the commit also waits for other work.</summary>
    internal void Commit(RoundCommittedRecord record, ModelSnapshot model, Moments? moments, Task before)
    {
        record.Checkpoint = _contents.Save(record.Round, model);
        if (moments is not null)
        {
            (record.Moments, record.MomentsHash) = (_contents.Save(record.Round, moments), Field.Of(moments.Hash));
        }

        before.GetAwaiter().GetResult();
        Append(new JournalRecord { RoundCommitted = record });
        NewestCheckpoint = _contents.PathOfState(record.Checkpoint);
        KeepNoMore();
    }

    /// <inheritdoc cref="RunContents.SaveClosing(ulong, RingVector, RingVector)"/>
    public (string Name, Hash256 Hash) SaveClosing(ulong round, RingVector sum, RingVector lanes) => _contents.SaveClosing(round, sum, lanes);

    /// <inheritdoc cref="ClosingSums.SaveUnsynced"/>
    internal (string Name, Hash256 Hash) SaveClosingUnsynced(ulong round, RingVector sum, RingVector lanes) =>
        _contents.SaveClosingUnsynced(round, sum, lanes);

    public void ForgetClosing(ulong round) => _contents.ForgetClosing(round);

    /// <summary>The path of the newest committed checkpoint, or null before the first commit.</summary>
    public string? NewestCheckpoint { get; private set; }

    /// <summary>Deletes a failed query's sums. The run keeps its term and round numbers, and a resume asks from the beginning.</summary>
    internal void DiscardSums()
    {
        lock (_gate)
        {
            var start = RunProgress.Replay([_created], PathOf(RunFiles.Journal));
            _progress = start with { LastTerm = _progress.LastTerm, LastRound = _progress.LastRound };
            _journal.Rewrite([_created, JournalSnapshot.Of(_progress)]);
        }

        NewestCheckpoint = null;
        JobFolder.DeleteSums(_path);
    }

    /// <summary>Deletes a replica's sums if its last commit is a <see cref="Rewind"/>.</summary>
    internal void DiscardRewoundSums()
    {
        if (_progress.LastCommit is { } last && last.IsRewind())
        {
            NewestCheckpoint = null;
            _contents.DeleteBefore(last.Round);
        }
    }

    /// <summary>Takes a run back that was created and never began, so that the folder can be used again.</summary>
    public void Abandon() => _journal.Delete();

    public void Dispose() => _journal.Dispose();

    /// <summary>Between two rounds, when all that counts of the journal is what it comes to.</summary>
    private void KeepNoMore()
    {
        lock (_gate)
        {
            if (_journal.Length > _retention.JournalBytes)
            {
                _journal.Rewrite([_created, JournalSnapshot.Of(_progress)]);
            }
        }

        if (!_keepsEveryCheckpoint)
        {
            _contents.Keep(1 + (_retention.OlderCheckpoints ?? int.MaxValue - 1));
        }
    }

    /// <summary>Nothing is taken away before all that the run goes on from was found whole.</summary>
    private void Tidy(string? unfinished = null)
    {
        // Nobody can read the vectors that a killed server left there: their key died with it.
        if (Directory.Exists(PathOf(RunFiles.Spill)))
        {
            Directory.Delete(PathOf(RunFiles.Spill), recursive: true);
        }

        _contents.Tidy(unfinished);
        File.Delete(PathOf(RunFiles.Journal + ".tmp"));
        File.Delete(PathOf(RunFiles.Best + ".tmp"));
    }

    private string PathOf(string name) => Path.Combine(_path, name);

    /// <summary>A round is journaled before it opens, and has a checkpoint long after.</summary>
    private void RequireRounds(RunProgress progress)
    {
        ulong last = Math.Max(progress.LastRound.Value, progress.LastCommit?.Round ?? 0);
        if (_contents.Newest is var (newest, round) && round > last)
        {
            throw new InvalidDataException($"{PathOf(RunFiles.Journal)} ends with round {last}, and there is {newest}: records are missing.");
        }
    }
}
