using System.Collections.Concurrent;
using DemoFl.Learning;
using DemoFl.Relay.Hosting;
using DemoFl.Relay.Presence;
using DemoFl.V1;
using DemoFl.Wire;

namespace DemoFl.Relay.Jobs;

/// <summary>
/// Watches one turn of a job, from its start or resumption to its end or suspension. The run's loop reports events, and is the only writer
/// of the volatile fields. The queue calls the other members from its own thread.
/// </summary>
internal sealed class JobTurn(JobEntry entry, Job job, QueuedJob record, CurrentRun current, IRunObserver next, TimeProvider clock)
    : IRunObserver
{
    /// <summary>A shorter wait is the ordinary start of a run.</summary>
    public static readonly TimeSpan Noticeable = TimeSpan.FromSeconds(1);

    /// <summary>So many elections in a row without a round are a stall, even if no node reports a cause.</summary>
    private const int FutileElections = 4;

    /// <summary>The same if a node reports that its roster lacks another.</summary>
    private const int FutileElectionsInDoubt = 2;

    private const string NoDeadline = "it waits without a deadline unless you stop it";

    /// <summary>The latest reason for which each site was left out since the last commit, by name.</summary>
    private readonly ConcurrentDictionary<string, string> _refusals = new();

    private readonly SiteArrivals _arrivals = new(clock);
    private readonly ChangeSignal _advance = new();

    /// <summary>Null unless faults at parties have aborted a round since the last commit or calibration.</summary>
    private volatile Fault? _fault;

    /// <summary>Whether a round has opened or the job was paused. A fault before the turn's first commit takes it back.</summary>
    private volatile bool _hasAdvanced;
    private volatile bool _hasCommitted;
    private volatile int _aborts = record.Aborts;

    /// <summary>The elections since the run last opened a round, was paused or lacked nodes.</summary>
    private volatile int _elections;

    /// <summary>The timestamp of the last look at which the run lacked neither nodes nor keys, or else of the turn's start.</summary>
    private long _lastProgress = clock.GetTimestamp();

    public TurnNodes Nodes { get; } = new(job);

    /// <summary>Completes when the first round opens after the turn's start or a fault. Only then can its time slice end.</summary>
    public Task Advance => _advance.Next;

    /// <summary>Whether a round was committed in this turn.</summary>
    public bool HasCommitted => _hasCommitted;

    /// <summary>The consecutive aborts that had counted at the last fault at a party.</summary>
    public int Aborts => _aborts;

    /// <summary>The time of the first fault at a party since the job's last commit, which may be in an earlier turn; or null.</summary>
    public DateTimeOffset? Outage => _hasCommitted ? _fault?.First : record.OutageBegan ?? _fault?.First;

    /// <summary>The job's key <c>gather-deadline</c>; null if it sets no limit.</summary>
    private TimeSpan? Patience => job.Description.GatherDeadline > TimeSpan.Zero ? job.Description.GatherDeadline : null;

    /// <summary>Adds the refusals since the last commit to a failure's reason. One that ended the run replaces the reason.</summary>
    public string Explain(JobOutcome outcome)
    {
        string? last = outcome.LastRefusal is { } quoted ? Refused(quoted) : null;
        var final = _refusals.Where(refusal => refusal.Value == last);
        string[] endedBy = [.. final.Select(refusal => refusal.Key)];
        string reason = endedBy is [] ? outcome.Reason : $"{SiteClauses.Names(endedBy)} {last}";
        return reason + SiteClauses.Of(_refusals.Where(refusal => refusal.Value != last));
    }

    public void On(RoundReport report) => next.On(report);

    public void On(CoordinatorEvent happened)
    {
        switch (happened)
        {
            case CoordinatorEvent.ElectionStarted:
                _elections++;
                break;
            case CoordinatorEvent.WaitingForNodes:
                _elections = 0;
                break;
            case CoordinatorEvent.RoundStarted or CoordinatorEvent.Held:
                _elections = 0;
                Nodes.See(current.Run?.Sessions.All ?? []);
                _fault = _fault is { } known ? known with { Probed = clock.GetUtcNow() } : null;
                if (!_hasAdvanced)
                {
                    _hasAdvanced = true;
                    _advance.Raise();
                }

                break;
            case CoordinatorEvent.WaitingForRecovery recovery:
                // A round that only probes for a recovery is no progress.
                _hasAdvanced = _hasCommitted;
                var first = _fault?.First ?? clock.GetUtcNow();
                _fault = new Fault(recovery, first, Probed: clock.GetUtcNow());
                _aborts = recovery.Aborts;
                break;
            case CoordinatorEvent.Committed:
                _refusals.Clear();
                _hasCommitted = true;
                _fault = null;
                _aborts = 0;
                break;
            case CoordinatorEvent.Calibrated:
                _fault = null;
                _aborts = 0;
                break;
            case CoordinatorEvent.Refused refused:
                _refusals[NameOf(refused.Node)] = Refused(refused.Reason);
                break;
            case CoordinatorEvent.Dropped { Cause: OutCause.Late } late:
                _refusals[late.Name] = late.Explanation ?? DropReasons.TooSlow;
                break;
            case CoordinatorEvent.TurnedAway rejected:
                _refusals[rejected.Name] = $"rejected: {rejected.Reason}";
                break;
        }

        next.On(happened);
    }

    /// <summary>The turn's state now. A job can wait for three things: for nodes, for their keys, or for parties to recover.</summary>
    public TurnState Look(LiveRun run, KnownSites sites)
    {
        long now = clock.GetTimestamp();
        var wait = run.Loop.Wait;
        var rosterDoubts = OnlineNodes.RosterDoubts(run.Sessions);
        JobWait[] doubts = [.. rosterDoubts.Select(doubt => WaitForRoster(doubt.Key, doubt.Value))];
        bool isOpeningTerm = wait.Phase is CoordinatorPhase.Electing or CoordinatorPhase.Keying;
        bool lacksKeys = isOpeningTerm && _elections >= (doubts is [] ? FutileElections : FutileElectionsInDoubt);
        bool lacksNodes = wait.Phase is CoordinatorPhase.Gathering or CoordinatorPhase.Awaiting;

        // A job without a call needs no nodes.
        var idle = job.Submission.Calls?.IdleTime;
        bool isStalled = (lacksKeys || lacksNodes) && idle is null;
        if (!isStalled)
        {
            _lastProgress = now;
        }

        var stalled = clock.GetElapsedTime(_lastProgress, now);
        var state = new TurnState(_hasAdvanced, stalled, IsBlocked: false, Deadline: null)
        {
            IsPaused = wait.Phase == CoordinatorPhase.Held,
            KeptJobs = Nodes.KeptJobs,
            LastChance = Patience < JobSchedule.Grace ? Patience.Value : JobSchedule.Grace,
        };
        if (idle is not null)
        {
            return state with { Idle = idle, HasExpired = idle >= job.Description.IdleDeadline };
        }

        if (!isStalled && _fault is { } fault && StillHoldsUp(fault, wait.Phase))
        {
            return AwaitingRecovery(state, run, wait, fault);
        }

        if (stalled < Noticeable && wait.Phase != CoordinatorPhase.Regrouping)
        {
            return state;
        }

        if (lacksKeys)
        {
            return AwaitingKeys(state, run, wait, doubts);
        }

        return AwaitingNodes(state, run, wait, doubts, sites);
    }

    private TurnState AwaitingNodes(TurnState state, LiveRun run, CoordinatorWait wait, JobWait[] doubts, KnownSites sites)
    {
        record.Sites.UnionWith(run.Names.Recorded);
        var reasons = new SiteReasons(record, sites, current);
        var shortage = new PartyShortage(job, run, wait, reasons, _refusals);
        _arrivals.See(shortage.Arrivals);
        var account = WithRunDeadline(shortage.ToAccount(record.Sites), run, wait);
        var awaited = doubts.UnionBy(account.Sites, site => site.Site);
        account = account with { Sites = [.. awaited] };
        if (wait.Phase == CoordinatorPhase.Regrouping || shortage.IsBrief)
        {
            // This wait ends by itself, so the job neither yields nor fails for it.
            return state with { Wait = account };
        }

        if (job.Description.Project is not "" && shortage.ExpectsAllSites && state.Stalled < JobSchedule.Grace)
        {
            // Each site rates a project's question before it joins. Reporting that every time would hide a wait for an owner.
            return state;
        }

        bool isGatheringAgain = job.Rules.GathersOnResume && !state.HasAdvanced;
        bool expectsNode = shortage.ExpectsSite || ExpectsSpare(wait) || isGatheringAgain;
        bool isInGrace = (expectsNode && state.Stalled < JobSchedule.Grace) || _arrivals.AreRecent;
        bool isReading = Array.Exists(account.Sites, site => site.Cause == JobWait.Loading);
        bool isBeingRead = record.Reads.See(isReading, shortage.ExpectsSite, clock.GetUtcNow());

        // A query runs to its end, and its sites' reads are part of it. Starting a job's code keeps no node from other jobs.
        bool isAtWork = isBeingRead && shortage.ExpectsAllSites && entry.RunsBetweenRounds && job.Description.Code is null;
        bool isBlocked = !isInGrace && !isAtWork && !IsRejoining(state, shortage);

        // The machine starts its timers at its first input, which after a restart is the first node.
        bool hasFixedParties = run.WaitsForParties && wait.Lack is CoordinatorEvent.WaitingForParties;
        string untimed = hasFixedParties && run.Contacts.IsEmpty ? "party-deadline counts once a node has joined" : NoDeadline;
        bool isQueued = Array.Exists(account.Sites, site => site.Cause == JobWait.Queued);
        record.NoteQueues(isQueued, clock.GetUtcNow());
        account = account with { GatherDeadline = GatherDeadline(run), WithoutDeadline = isBlocked ? untimed : null };
        if (isQueued)
        {
            account = account with { GatherDeadline = null, WithoutDeadline = "no deadline counts meanwhile" };
        }

        return state with
        {
            Wait = account,
            Deadline = account.GatherDeadline,
            IsBlocked = isBlocked,
            IsBeingRead = isBeingRead,
            Refusal = FinalRefusal(account, run),
        };
    }

    /// <summary>The final refusals, if they leave too few of the job's sites. Only training that has begun can do with its k-min.</summary>
    private string? FinalRefusal(WaitAccount account, LiveRun run)
    {
        var refusing = Array.FindAll(account.Sites, site => site.IsFinal);
        bool hasOwnSites = job.Description.Sites.Count == 0 && run.Rounds.Committed > 0;
        int sites = hasOwnSites ? record.Sites.Count : job.Description.Sites.Count;
        bool hasSeveralGroups = run.HasGroups && sites >= 2 * job.Rules.KMin;
        bool mayLoseSites = job.Definition.Task.HasModel && (!run.WaitsForParties || hasSeveralGroups) && run.Rounds.Committed > 0;
        int needed = mayLoseSites ? job.Rules.KMin : job.Rules.MinimumNodes;
        bool isHopeless = refusing is not [] && sites - refusing.Length < needed;
        if (job.Definition.Declaration == ProjectDeclaration.Proposal)
        {
            // It ends only once the other owners have decided, because its end withdraws their requests.
            isHopeless &= refusing.Length == account.Sites.Length;
        }

        var clauses = SiteClauses.Of(refusing.Select(site => KeyValuePair.Create(site.Site, site.Reason)));
        return isHopeless ? $"a site that the job needs does not take part{clauses}" : null;
    }

    private TurnState AwaitingKeys(TurnState state, LiveRun run, CoordinatorWait wait, JobWait[] doubts)
    {
        // A node does not answer one that its roster lacks, so only without such a report is the silence itself the cause.
        JobWait[] sites = doubts is [] ? [.. wait.Overdue.Select(NameOf).Order(StringComparer.Ordinal).Select(WaitForAnswer)] : doubts;
        var account = new WaitAccount("the nodes cannot agree on keys", sites)
        {
            GatherDeadline = GatherDeadline(run),
            WithoutDeadline = NoDeadline,
        };
        account = WithRunDeadline(account, run, wait);
        return state with { Wait = account, Deadline = account.GatherDeadline, IsBlocked = true };
    }

    private TurnState AwaitingRecovery(TurnState state, LiveRun run, CoordinatorWait wait, Fault fault)
    {
        bool countsAborts = fault.Last.AttemptsLeft is not null;
        var account = new WaitAccount("too few parties can answer", [.. fault.Last.Faults.Select(WaitForRecovery)])
        {
            GatherDeadline = countsAborts ? null : Outage + Patience,
            WithoutDeadline = countsAborts ? $"attempts left: {fault.Last.AttemptsLeft}" : NoDeadline,
        };

        // The job fails or yields only during a pause, so that a probe that succeeds is not cut short.
        bool isIdle = wait.Phase == CoordinatorPhase.BackingOff && !countsAborts;
        var stalled = clock.GetUtcNow() - fault.First;
        return state with
        {
            Wait = countsAborts ? account : WithRunDeadline(account, run, wait),
            Stalled = stalled,
            Deadline = isIdle ? account.GatherDeadline : null,
            IsBlocked = isIdle && stalled >= JobSchedule.Grace,
            CountsAborts = countsAborts,
        };
    }

    /// <summary>Whether a fault still holds the run up. A probe that does not fail soon has most likely found it gone.</summary>
    private bool StillHoldsUp(Fault fault, CoordinatorPhase phase)
    {
        bool isProbing = fault.Last.Pause is not null && clock.GetUtcNow() - fault.Probed < JobSchedule.Grace;
        return phase == CoordinatorPhase.BackingOff || (isProbing && phase != CoordinatorPhase.Held);
    }

    /// <summary>Whether a resumed run is within its bounded wait for its previous parties, during which it keeps its turn.</summary>
    private bool IsRejoining(TurnState state, PartyShortage shortage)
    {
        var patience = job.Rules.GatheringPatience ?? TimeSpan.Zero;

        // A job that was set aside already must not hold up the others for minutes at each retry.
        if (shortage.ExpectsReturn && record.Setback is null)
        {
            patience += MemberWatch.ReturnPatience;
        }

        return !state.HasAdvanced && state.Stalled < patience + Noticeable;
    }

    /// <summary>Training or a driven job with committed rounds has none: it is worth keeping, however long its parties are away.</summary>
    private DateTimeOffset? GatherDeadline(LiveRun run)
    {
        bool buildsOnRounds = job.Definition.Task.HasModel || entry.IsDriven;
        bool isWorthKeeping = buildsOnRounds && run.Rounds.Committed > 0;
        var began = DateTimeOffset.FromUnixTimeMilliseconds(Math.Max(entry.StartedUnixMs, entry.ResumedUnixMs));
        return isWorthKeeping ? null : new[] { began, record.QueuesLeft }.Max() + Patience;
    }

    /// <summary>Whether the job lacks leaders while a node without data is about to join.</summary>
    private bool ExpectsSpare(CoordinatorWait wait) =>
        wait.Lack is CoordinatorEvent.WaitingForCandidates
        && current.Nodes.Any(node => node is { WithoutData: true, InRun: false, Left: false, Holds.Count: 0 });

    private JobWait WaitForRecovery(CoordinatorEvent.Refused fault)
    {
        string cause = fault.Cause == DeclineCause.Unrecorded ? JobWait.NodeDisk : JobWait.Trainer;
        string reason = fault.Reason;
        return new JobWait(NameOf(fault.Node), cause, reason) { IsFromRun = true };
    }

    private string NameOf(NodeId node)
    {
        var session = current.Run?.Sessions.Find(node);
        return session?.Credentials.Name ?? current.Run?.Names.Of(node) ?? $"{node}";
    }

    private static JobWait WaitForAnswer(string name) =>
        new(name, JobWait.Offline, "connected, but does not answer in time; check its machine and its network") { IsFromRun = true };

    private static JobWait WaitForRoster(string name, RosterStanding roster) =>
        new(name, JobWait.Roster, RosterMessages.Words(roster)) { IsFromRun = true };

    private static WaitAccount WithRunDeadline(WaitAccount account, LiveRun run, CoordinatorWait wait) =>
        account with
        {
            RunDeadline = run.Loop.Began + wait.Deadline,
            Then = wait.Then,
        };

    private static string Refused(string reason) => $"refused: {reason}";

    /// <param name="Last">The latest abort by a fault at parties.</param>
    /// <param name="First">The time of the first such abort in this turn, since the last commit.</param>
    /// <param name="Probed">The time at which the latest round opened or was aborted.</param>
    private sealed record Fault(CoordinatorEvent.WaitingForRecovery Last, DateTimeOffset First, DateTimeOffset Probed);
}
