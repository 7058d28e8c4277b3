using DemoFl.Coordinator.Reports;
using DemoFl.Coordinator.Storage;
using DemoFl.Relay.Backups;
using DemoFl.Relay.Cluster;
using DemoFl.Relay.Hosting;
using DemoFl.V1;

namespace DemoFl.Relay.Jobs;

/// <summary>Runs each job on the journal in its folder.</summary>
internal sealed class StandaloneJobRunner(ServerSettings server, JobStore store, IJobDesk desk, Listener listener, TimeProvider clock)
    : IJobRunner
{
    /// <summary>An operator's pause and removals, which must outlast a suspension.</summary>
    private readonly Dictionary<uint, ReplicatedFacts> _facts = [];

    private bool _isFirstRun = true;

    public Task<Job> LoadAsync(JobEntry entry, CancellationToken stop)
    {
        var lost = entry.Inputs.FirstOrDefault(file => !JobFolder.Holds(entry.Folder, file));
        if (lost is not null)
        {
            throw new JobRefusedException($"the job's copy of {lost.Name} is missing or damaged; submit the job again");
        }

        return Task.FromResult(desk.Make(entry.Settings, entry.Folder));
    }

    public async Task<JobOutcome> RunAsync(Job job, IRunObserver observer, CancellationToken stop)
    {
        foreach (uint finished in _facts.Keys.Where(n => store.Find(n) is not { } known || JobStore.IsOver(known)))
        {
            _facts.Remove(finished);
        }

        _facts.TryAdd(job.Submission.Number, new ReplicatedFacts(server, agree: null, listener.Tokens));
        while (true)
        {
            try
            {
                return await RunAsync(store.FolderOf(job.Submission.Number), job, observer, stop);
            }
            catch (OutdatedRunException)
            {
                RunBackup.Renew(store.FolderOf(job.Submission.Number));
            }
        }
    }

    private async Task<JobOutcome> RunAsync(string path, Job job, IRunObserver observer, CancellationToken stop)
    {
        string journal = Path.Combine(path, RunFiles.Journal);
        var settings = server with { Folder = path, Resume = File.Exists(journal) };
        if (!settings.Resume && (store.Find(job.Submission.Number)?.RoundsCommitted > 0 || JournalMark.Peek(journal)?.Length > 0))
        {
            // A new run would lose the committed rounds, and spend a privacy budget again.
            throw new JobRefusedException("the job's journal was removed since its last turn; put it back and resume the job, or retry it");
        }

        var (folder, progress) = Server.OpenFolder(settings, job);
        using (folder)
        {
            var begun = job with { Rules = job.Rules with { Run = folder.Run }, Start = default };
            var report = new ReportFile(path, job.Settings, clock);
            var durable = new JournaledRun(folder, begun);
            using var run = new LiveRun(
                settings,
                begun,
                durable,
                progress,
                report.And(observer, job),
                listener,
                clock,
                _facts[job.Submission.Number]
            );
            if (_isFirstRun && progress.LastRound.Value > 0)
            {
                var returning = new ReturningParties(run, job, progress, TimeProvider.System);
                run.Host.DelayEndFor(returning, () => stop.IsCancellationRequested || run.Window.IsEnded, CancellationToken.None);
            }

            _isFirstRun = false;
            listener.Current.Run = run;
            try
            {
                var (succeeded, reason) = await report.UntilEndAsync(run.RunAsync(stop), folder);
                return run.OutcomeOf(succeeded, reason);
            }
            finally
            {
                listener.Current.Run = null;
            }
        }
    }
}
