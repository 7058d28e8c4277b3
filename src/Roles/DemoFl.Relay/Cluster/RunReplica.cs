using System.Text.Json;
using DemoFl.Coordinator.Reports;
using DemoFl.Coordinator.Storage;
using DemoFl.Storage;
using DemoFl.V1;
using Microsoft.Extensions.Logging;

namespace DemoFl.Relay.Cluster;

/// <summary>
/// The local replica of a run. Its folder is always a valid standalone run folder, so the server could resume without the cluster. Called
/// from the consensus loop.
/// </summary>
internal sealed class RunReplica : IDisposable
{
    private readonly ClusterFiles _files;
    private Task _savingBest = Task.CompletedTask;

    private RunReplica(ReplicatedJob job, RunFolder folder, ClusterFiles files)
    {
        Job = job;
        Folder = folder;
        _files = files;
    }

    public ReplicatedJob Job { get; }

    public RunFolder Folder { get; }

    /// <summary>Creates or resets the replica from the committed state. Never overwrites a different run.</summary>
    /// <param name="job">The run's job.</param>
    /// <param name="shared">The committed state.</param>
    /// <param name="longest">The highest round in the local log, committed or not.</param>
    /// <param name="files">Supplies the models.</param>
    /// <param name="retention">Retention policy for earlier rounds.</param>
    /// <exception cref="InvalidDataException">The folder holds a different run, or this server continued the run standalone.</exception>
    public static RunReplica Of(ReplicatedJob job, ReplicatedRun shared, Round longest, ClusterFiles files, Retention retention)
    {
        RequireNothingOfItsOwn(job, shared.Progress!, longest);
        var folder = RunFolder.Follow(job.Folder, job.Job, shared.Journal, retention);
        folder.DiscardRewoundSums();
        return new RunReplica(job, folder, files);
    }

    /// <summary>Renames a damaged journal. The replicated log has the same records, from which <see cref="Of"/> writes a new one.</summary>
    public static void SetAsideDamagedJournal(string folder, ILogger logger) =>
        SetAsideIfDamaged(Path.Combine(folder, RunFiles.Journal), path => Journal.Peek(path), logger);

    /// <summary>Renames a damaged best model, so that the run can be followed without it.</summary>
    public static void SetAsideDamagedBest(string folder, ILogger logger) =>
        SetAsideIfDamaged(Path.Combine(folder, RunFiles.Best), path => CheckpointFile.Load(path), logger);

    /// <summary>Applies a committed record.</summary>
    public void Take(JournalRecord record)
    {
        Folder.Take(record);
        Folder.DiscardRewoundSums();
        if (record.RoundOpened is not null)
        {
            Job.Report.GoOn();
        }
    }

    /// <summary>Saves the latest model if it is the best so far.</summary>
    public void Take(JudgedRound evaluated, RunProgress progress)
    {
        var last = progress.LastCommit;
        bool isCurrent = evaluated.Round == (last?.Round ?? 0) || evaluated.Round == last?.History?.ModelRound;
        if (isCurrent && (last is null ? ModelSnapshot.StartOf(Job.Job) : _files.Find(progress.ModelHash)) is { } model)
        {
            _savingBest = _savingBest.ContinueWith(
                _ => Folder.Best.Consider(new Round(evaluated.Round), Job.Job, model, Wire.Records.FromWire(evaluated.Judged)),
                TaskScheduler.Default
            );
        }
    }

    /// <summary>Applies an update to the run report.</summary>
    public void Take(ReportNews news)
    {
        try
        {
            Job.Report.Take(RunReport.Parse(news.Report.Span));
        }
        catch (JsonException)
        {
            // The run does not depend on its report.
        }
    }

    /// <summary>Records the end of the run, whichever server coordinated it.</summary>
    public void End(bool succeeded, string reason) => Job.Report.End(succeeded, reason, Folder);

    /// <summary>Waits for a pending write of the best model.</summary>
    public Task FinishAsync() => _savingBest;

    /// <summary>Completes all pending writes, so that the folder can be sealed or deleted.</summary>
    public void Flush()
    {
        Task.WaitAny(_savingBest);
        Job.Report.Flush();
    }

    public void Dispose()
    {
        Flush();

        // A server that lagged may have fetched a state after it was discarded.
        Folder.DiscardRewoundSums();
        Folder.Dispose();
    }

    private static void SetAsideIfDamaged(string path, Action<string> read, ILogger logger)
    {
        try
        {
            if (File.Exists(path))
            {
                read(path);
            }
        }
        catch (InvalidDataException)
        {
            DamageLog.Repairing(logger, path);
            FileRename.Move(path, $"{path}.damaged", overwrite: true);
        }
    }

    /// <summary>Refuses to overwrite rounds that this server committed standalone.</summary>
    private static void RequireNothingOfItsOwn(ReplicatedJob job, RunProgress agreed, Round longest)
    {
        string path = job.Folder;
        string journal = Path.Combine(path, RunFiles.Journal);
        if (!File.Exists(journal))
        {
            return;
        }

        var here = RunProgress.Replay(Journal.Peek(journal).Records, journal);
        if (job.Number > 0 && here.LastCommit is null)
        {
            // Nothing is lost.
            return;
        }

        if (here.Run != agreed.Run)
        {
            throw new InvalidDataException(
                $"{path} holds run {here.Run}, and the other servers have begun run {agreed.Run}. "
                    + "Keep this folder, and start with a new one to follow them."
            );
        }

        // The local log may extend beyond the known commit index.
        if (here.LastRound > agreed.LastRound && here.LastRound > longest)
        {
            throw new InvalidDataException(
                $"{path} is at round {here.LastRound}, and the servers have committed round {agreed.LastRound}: it continued standalone. To resume from there, stop all servers, remove the folder "
                    + "'cluster' in this one, and start it with --resume and the others with empty folders."
            );
        }
    }
}
