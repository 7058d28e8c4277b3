using DemoFl.Coordinator;
using DemoFl.Coordinator.Reports;
using DemoFl.Coordinator.Storage;
using DemoFl.Relay.Access;
using DemoFl.Relay.Hosting;
using DemoFl.V1;

namespace DemoFl.Relay.Jobs;

/// <summary>Runs a service's jobs in the turns that <see cref="JobSchedule"/> gives them, standalone or as a cluster's coordinator.</summary>
internal sealed class JobLoop(
    ServerSettings settings,
    JobStore store,
    IJobDesk desk,
    IJobRunner runner,
    Listener listener,
    TimeProvider clock
)
{
    /// <summary>
    /// A resumed run's wait for as many parties as it had. After that, it waits only for those that are online and about to join: see
    /// <see cref="Presence.MemberWatch.ReturnPatience"/>.
    /// </summary>
    private static readonly TimeSpan Rejoining = TimeSpan.FromSeconds(8);

    /// <summary>The same after a time slice.</summary>
    private static readonly TimeSpan Switching = TimeSpan.FromSeconds(25);

    private readonly DateTimeOffset _began = clock.GetUtcNow();
    private readonly JobSchedule _schedule = new(clock, settings.TimeSlice) { IsIdle = job => store.Calls.IsIdle(job, clock) };
    private readonly KnownSites _sites = new(listener.Current.Presence, clock);
    private readonly JobResults _results = new(store, desk);
    private readonly DiskPause _disk = new(store, listener, clock);

    /// <summary>True until this coordinator's first turn has ended. That turn may continue a run that a restart interrupted.</summary>
    private bool _isFirstTurn = true;

    /// <summary>Runs until shutdown or failover. The job that this interrupts resumes later.</summary>
    /// <exception cref="IOException">A job's state cannot be stored.</exception>
    public async Task RunAsync(CancellationToken leaving)
    {
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(leaving);
        var jobs = store.All;
        var finished = Array.FindAll(jobs, JobStore.IsOver);
        var adoption = new JobAdoption(store, desk);
        var keeper = new JobHousekeeping(settings.KeptJobs, store, adoption, listener);
        var housekeeping = Task.Run(() => keeper.RunAsync(finished, ended.Token), CancellationToken.None);
        try
        {
            foreach (var job in jobs.Where(job => !JobStore.IsOver(job)))
            {
                await _disk.RepeatAsync(() => store.ChangeAsync(job.Number, adoption.Adopt), leaving);
            }

            while (true)
            {
                await _disk.RepeatAsync(() => TakeTurnAsync(leaving), leaving);
                _disk.Reset();
            }
        }
        catch (OperationCanceledException) when (leaving.IsCancellationRequested)
        {
            // The orderly end.
        }
        finally
        {
            listener.Current.Waits.Clear();
            store.Calls.Retain([]);
            store.EventLogs.CloseAll();
            await ended.CancelAsync();
            await housekeeping.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>Adds a short wait for the last turn's parties. The job's own <c>parties</c> and <c>party-deadline</c> stay.</summary>
    internal static CoordinatorRules AfterTurn(CoordinatorRules rules, int parties, TimeSpan patience) =>
        rules with
        {
            GathersOnResume = true,
            PreviousParties = parties,
            GatheringPatience = patience,
        };

    private async Task TakeTurnAsync(CancellationToken leaving)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(leaving);
        try
        {
            var entry = await store.NextAsync(stop, Choose);
            var (state, outcome) = await LoadAndRunAsync(entry, stop.Token);
            if (leaving.IsCancellationRequested && !outcome.Succeeded)
            {
                if (store.Cluster is null)
                {
                    var interrupted = outcome with { Reason = "" };
                    await store.LeaveAsync(entry.Number, JobState.Waiting, interrupted, clock.GetUtcNow());
                }

                return;
            }

            await RecordOutcomeAsync(entry.Number, state, outcome, leaving);
            if (state == JobState.Waiting && stop.IsCancellationRequested && !leaving.IsCancellationRequested)
            {
                // An operator stopped the job while it was being suspended.
                await _disk.RepeatAsync(() => store.StopAsync(entry.Number, clock.GetUtcNow(), _results.Conclude), leaving);
            }
        }
        finally
        {
            _isFirstTurn = false;
            store.Forecast = null;
            await store.ReleaseAsync();
        }
    }

    /// <summary>The outcome is not in the journal, so only this write is repeated on a full disk, and not the turn.</summary>
    private Task RecordOutcomeAsync(uint number, JobState state, JobOutcome outcome, CancellationToken leaving)
    {
        Func<JobEntry, JobEntry>? conclude = state == JobState.Waiting ? null : _results.Conclude;
        return _disk.RepeatAsync(Write, leaving);

        Task Write() => store.LeaveAsync(number, state, outcome, clock.GetUtcNow(), conclude);
    }

    private JobEntry Choose(JobEntry[] unfinished)
    {
        var waits = listener.Current.Waits;
        foreach (uint finished in waits.Keys.Except(unfinished.Select(job => job.Number)))
        {
            waits.TryRemove(finished, out _);
        }

        store.Calls.Retain(unfinished);
        var next = _schedule.Choose(unfinished, _sites.Census);
        if (next.StartedUnixMs > 0)
        {
            return next;
        }

        return new JobEntry(next) { StartedUnixMs = clock.GetUtcNow().ToUnixTimeMilliseconds() };
    }

    /// <summary>Loads a job and runs one turn. A fault fails only this job, except that a full disk pauses the queue.</summary>
    private async Task<(JobState, JobOutcome)> LoadAndRunAsync(JobEntry entry, CancellationToken stop)
    {
        Job? job = null;
        try
        {
            job = await runner.LoadAsync(entry, stop);

            // Jobs that were ahead in the queue may have spent the rounds that were left at the submission.
            if (ProjectRounds.ObjectionTo(job, listener.Current.Presence) is { } objection && !MayHaveCommitted(entry))
            {
                return (JobState.Failed, new JobOutcome(Succeeded: false, objection, Checkpoint: null));
            }

            _disk.Expect(job);
            return await RunTurnAsync(entry, job, stop);
        }
        catch (Exception e) when (FullDisk.Caused(e) && stop.IsCancellationRequested)
        {
            return (JobState.Stopped, new JobOutcome(Succeeded: false, "stopped on request", Checkpoint: null));
        }
        catch (Exception e) when (JobResults.IsJobFault(e))
        {
            // Each attempt of a private job may spend a round of its budget, so its limit on aborts holds here too.
            int attempts = _disk.Count + 1;
            bool isLastAttempt = job?.Rules is { Noise: not null } rules && attempts >= rules.MaxConsecutiveAborts;
            if (FullDisk.Caused(e) && !isLastAttempt)
            {
                throw;
            }

            // A failed query loses its checkpoints. One that the server cannot open has not been refused for its sums, so it keeps them.
            bool keepsSums = e is InvalidDataException or JobRefusedException && !entry.HasModel && !entry.IsDriven && HasCommitted(entry);
            return (keepsSums ? JobState.Stopped : JobState.Failed, new JobOutcome(Succeeded: false, e.Message, Checkpoint: null));
        }
    }

    /// <summary>After a crash or a failover, a job's entry lacks the rounds of its last turn.</summary>
    private bool MayHaveCommitted(JobEntry entry) => _isFirstTurn || HasCommitted(entry);

    private bool HasCommitted(JobEntry entry) =>
        entry.RoundsCommitted > 0 || JobFolder.ProgressIn(store.FolderOf(entry.Number))?.CommittedRounds > 0;

    private async Task<(JobState, JobOutcome)> RunTurnAsync(JobEntry entry, Job loaded, CancellationToken stop)
    {
        var record = _schedule.RecordOf(entry);
        string folder = store.FolderOf(entry.Number);
        var events = store.EventLogs.In(folder);
        if (record.LastTurn is null)
        {
            if (entry.ResumedUnixMs > 0)
            {
                events.AddResumption();
            }

            events.AddMissedRounds();
            var earlierSites = ModelAttendance.ReportIn(folder)?.Sites;
            record.Sites.UnionWith(earlierSites?.TookPart ?? []);
        }

        var job = PrepareForTurn(entry, loaded, record);
        var observer = desk.Observe(events.Writer, node => listener.Current.Run?.Names.Of(node) ?? $"{node}");
        var turn = new JobTurn(entry, job, record, listener.Current, observer, clock);
        var supervisor = new TurnSupervisor(_schedule, store, _sites, listener.Current, clock);
        using var abort = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var related = new RelatedJobs(entry, job, store, desk, listener.Current, turn);
        var running = runner.RunAsync(related.Begin(), related, abort.Token);
        try
        {
            var end = await supervisor.SuperviseAsync(entry, turn, events, running);
            var outcome = await running;
            await related.Recorded;
            if (outcome.Succeeded)
            {
                return (JobState.Succeeded, outcome);
            }

            if (outcome.IsStopped || stop.IsCancellationRequested)
            {
                return (JobState.Stopped, outcome);
            }

            if (outcome.IsSuspended && end is not null)
            {
                return (end.State, outcome with { Reason = end.Reason });
            }

            return (JobState.Failed, outcome with { Reason = turn.Explain(outcome) });
        }
        finally
        {
            await abort.CancelAsync();
            await Task.WhenAny(running);
            record.OutageBegan = turn.Outage;
            record.Aborts = turn.Aborts;
            if (turn.HasCommitted)
            {
                _disk.Reset();
            }
        }
    }

    /// <summary>Adds the facts of the submission, and those of the job's earlier turns, to a job as its settings describe it.</summary>
    private Job PrepareForTurn(JobEntry entry, Job job, QueuedJob record)
    {
        // The stored settings include the defaults.
        var givenKeys = entry.GivenKeys.Count > 0 ? entry.GivenKeys : null;
        job = job.WithoutDefaultTestSet(givenKeys);
        var rules = job.Rules with { Backoff = RunBackoff.Queued with { EarlierAborts = record.Aborts } };
        var lastTurn = record.LastTurn ?? PresumedLastTurn(entry, job);
        if (lastTurn is { Parties: > 0 })
        {
            var patience = lastTurn.EndedAtCommit ? Switching : Rejoining;
            rules = AfterTurn(rules, lastTurn.Parties, patience);
        }

        return job with
        {
            Rules = rules,
            Submission = new(entry.Number, entry.Name, entry.Author)
            {
                GivenKeys = givenKeys,
                Readers = JobAccess.ReadersOf(entry),
                Carried = record.Carried,
                Calls = entry.IsDriven ? store.Calls.Of(entry, clock) : null,
                PreviousSites = record.LastParties ?? [.. record.Sites],
                AwaitedSince = AwaitedSince(entry),
                AsksOwnersAgain = entry.ResumedUnixMs > 0 && record.LastParties is null,
            },
        };
    }

    /// <summary>Nodes need time to find a server that has restarted, so the wait then begins anew.</summary>
    private DateTimeOffset AwaitedSince(JobEntry entry)
    {
        var began = DateTimeOffset.FromUnixTimeMilliseconds(Math.Max(entry.StartedUnixMs, entry.ResumedUnixMs));
        return began > _began ? began : _began;
    }

    /// <summary>Stands in for a turn that the queue does not remember; null if the job is new, or was running until a restart.</summary>
    private LastTurn? PresumedLastTurn(JobEntry entry, Job job)
    {
        bool yieldedBeforeRestart = settings.TimeSlice is not null && !_isFirstTurn;
        bool isResumed = entry.ResumedUnixMs > 0;
        return entry.RoundsCommitted > 0 && (yieldedBeforeRestart || isResumed)
            ? new LastTurn(job.Rules.MinimumNodes, EndedAtCommit: yieldedBeforeRestart)
            : null;
    }
}
