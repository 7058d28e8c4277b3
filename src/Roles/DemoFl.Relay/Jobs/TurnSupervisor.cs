using DemoFl.Coordinator;
using DemoFl.Coordinator.Events;
using DemoFl.Relay.Access;
using DemoFl.Relay.Hosting;
using DemoFl.V1;
using DemoFl.Wire;

namespace DemoFl.Relay.Jobs;

/// <summary>Looks at the running job four times a second, publishes its wait, and carries out <see cref="JobSchedule.Decide"/>.</summary>
internal sealed class TurnSupervisor(JobSchedule schedule, JobStore store, KnownSites sites, CurrentRun current, TimeProvider clock)
{
    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(250);

    /// <summary>Returns the job's next state if the queue has ended the turn, and null if the run has ended for another reason.</summary>
    public async Task<TurnEnd?> SuperviseAsync(JobEntry entry, JobTurn turn, JobEventLog events, Task running)
    {
        var record = schedule.RecordOf(entry);
        Handover? atCommit = null;
        for (Task[] changes; !running.IsCompleted; await ChangeSignal.AnyAsync(changes, Tick, clock, CancellationToken.None))
        {
            // A short job can end between two ticks, long after its time slice.
            changes = [running, store.Change, turn.Advance];
            if (current.Run is not { } run)
            {
                continue;
            }

            // The census comes first, so that an approval during the look still counts as a change.
            sites.See(run.Contacts.Values);
            var census = sites.Census;
            record.Sites.UnionWith(run.Contacts.Values);
            var state = turn.Look(run, sites);

            // This comes before the wait is published, from which clients would conclude that the job stays queued.
            if (state.Refusal is { } refusal)
            {
                run.Stop(TimeSpan.Zero);
                return new TurnEnd(JobState.Failed, refusal);
            }

            // The last turn's account stands until this turn has its own, or has opened a round.
            if (state.Wait is not null || state.HasAdvanced || state.Idle is not null)
            {
                await PublishAsync(record, state.Wait);
            }

            var queued = Array.FindAll(store.All, job => job.State == JobState.Waiting);
            await RefreshWaitsAsync(queued);
            var decision = schedule.Decide(entry, state, queued, census);
            if (decision is TurnDecision.LastChance)
            {
                continue;
            }

            if (decision is TurnDecision.Fail)
            {
                run.Stop(TimeSpan.Zero);
                return new TurnEnd(JobState.Failed, $"gather-deadline passed: {state.Wait!.Cause}");
            }

            if (decision is TurnDecision.Expire)
            {
                run.Stop(TimeSpan.Zero);
                return new TurnEnd(JobState.Stopped, "idle-deadline passed without a call; a driver that opens the job resumes it");
            }

            var starts = schedule.Forecast(entry, state, queued, census);
            store.Forecast = starts is null ? null : new TurnForecast(entry, starts, turn.Nodes.Obstacle);
            run.Loop.YieldsAtCommit = decision is TurnDecision.YieldAtCommit;
            switch (decision)
            {
                case TurnDecision.YieldAtCommit(var next):
                    atCommit = new Handover(run, next, state, census);
                    break;
                case TurnDecision.Suspend(var next):
                    return await SuspendAsync(entry, turn, new Handover(run, next, state, census), events, running);
            }
        }

        if (atCommit is not { Run.Loop.HasYielded: true })
        {
            return null;
        }

        // The whole turn may have passed since the last look.
        var lastState = atCommit.State with { HasAdvanced = true, KeptJobs = turn.Nodes.KeptJobs };
        RecordYield(entry, turn, atCommit with { State = lastState }, events);
        record.Wait = null;
        return new TurnEnd(JobState.Waiting, Reason: "");
    }

    private async Task<TurnEnd> SuspendAsync(JobEntry entry, JobTurn turn, Handover handover, JobEventLog events, Task running)
    {
        _ = handover.Run.Loop.PostAsync(CoordinatorLoop.Suspension).AsTask();
        if (!await ChangeSignal.EndsWithinAsync(running, JobTurn.Noticeable, clock))
        {
            await ExplainAsync(handover.Next.Number, $"{JobAccess.Mention(handover.Next, entry)} is finishing a round");
            await Task.WhenAny(running);
        }

        RecordYield(entry, turn, handover, events);

        // A job that has not got further keeps its reason.
        var record = schedule.RecordOf(entry);
        if (record.Wait is { } wait)
        {
            await PublishAsync(record, wait.BetweenTurns());
        }

        string reason = store.Find(entry.Number)?.Waiting ?? "";
        return new TurnEnd(JobState.Waiting, reason.Length > 0 ? reason : StoredWaits.Suspended);
    }

    private void RecordYield(JobEntry entry, JobTurn turn, Handover handover, JobEventLog events)
    {
        var (run, next, state, census) = handover;
        var record = schedule.RecordOf(entry);
        var status = run.Loop.Status;

        // A turn that was cut short while its parties were still returning must not lower their number.
        bool wasCutShort = !state.HasAdvanced && !state.IsBlocked;
        int stillExpected = wasCutShort ? record.LastTurn?.Parties ?? 0 : 0;
        int present = (int)status.NodesPresent - turn.Nodes.Spares;
        bool hasBegun = status is not { Term: 0, Round: 0 };
        record.LastTurn = new LastTurn(hasBegun ? Math.Max(stillExpected, present) : 0, EndedAtCommit: run.Loop.HasYielded);
        record.LastParties = turn.Nodes.Parties ?? record.LastParties;
        record.Sites.UnionWith(run.Contacts.Values);
        schedule.Yield(entry, state, census);
        if (run.Loop.LastWord?.RunSuspended is not null)
        {
            events.Write(new RunLine.Suspended(JobAccess.MayMention(entry, next) ? next.Number : 0));
        }
    }

    /// <summary>Keeps the sites' reasons true for the jobs that were waiting for them when they yielded.</summary>
    private async Task RefreshWaitsAsync(JobEntry[] queued)
    {
        foreach (var record in queued.Select(schedule.RecordOf).Where(record => record.Wait is not null))
        {
            try
            {
                await PublishAsync(record, new SiteReasons(record, sites, current).Refresh(record.Wait!.BetweenTurns()));
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                // A fault in another job's folder must not fail the running job. That job meets it at its own turn.
                record.Wait = null;
            }
        }
    }

    /// <summary>Gives a wait, or its end, to the metrics, to the job's log, and to its entry, which all lists and pages read.</summary>
    private async Task PublishAsync(QueuedJob record, WaitAccount? wait)
    {
        record.Wait = wait;
        current.Waits[record.Number] = wait?.Sites ?? [];
        string text = wait?.Text ?? "";
        if (store.Find(record.Number)?.Waiting == text)
        {
            return;
        }

        // The entry comes first, because a client tells by it whether the event still holds.
        await ExplainAsync(record.Number, text);

        // The store's lock keeps an operator from ending the job, and with it the log, during this write.
        await store.ChangeAsync(record.Number, job =>
        {
            if (wait is not null && !JobStore.IsOver(job))
            {
                store.EventLogs.In(store.FolderOf(job.Number)).Write(new RunLine.Waiting(text) { IsRefused = wait.IsRefused });
            }

            return null;
        });
    }

    private async Task ExplainAsync(uint number, string waiting) =>
        await store.ChangeAsync(number, job =>
            job.Waiting == waiting || JobStore.IsOver(job) ? null : new JobEntry(job) { Waiting = waiting }
        );

    /// <summary>The facts on which the schedule decided that a run yields to the job <paramref name="Next"/>.</summary>
    private sealed record Handover(LiveRun Run, JobEntry Next, TurnState State, SiteCensus Census);
}

/// <summary>The state in which the queue leaves a job whose run it has suspended, and the reason that the job list shows.</summary>
internal sealed record TurnEnd(JobState State, string Reason);
