using DemoFl.Consent;
using DemoFl.Node.Connections;
using DemoFl.Node.Owner;
using DemoFl.Node.Trainers;
using DemoFl.V1;
using DemoFl.Wire;
using Grpc.Core;

namespace DemoFl.Node.Standby;

/// <summary>
/// Takes a node from job to job: waits for the next run, previews it, and sits it out or joins it with its dataset. Without a presence
/// stream the node polls. Called by one node, sequentially.
/// </summary>
internal sealed class JobAttendance : IAsyncDisposable
{
    /// <summary>Each suspended job keeps its version of the dataset in memory.</summary>
    private const uint MaxKeptJobs = 4;

    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan LiftInterval = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan SweepInterval = TimeSpan.FromHours(1);

    private readonly RunMemories _memories = new();
    private readonly JobHolds _holds;
    private readonly PresenceLink _link;
    private readonly OpenJobs _jobs;
    private readonly bool _stays;
    private readonly string _name;

    /// <summary>Completes when a pause first keeps the node out of a job. Any node then needs a presence stream.</summary>
    private readonly TaskCompletionSource _firstPause = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>The job that has passed every check, until it ends or is refused. <see cref="FollowQueueAsync"/> also clears it.</summary>
    private volatile JobOffer? _previewed;
    private string? _rejection;
    private volatile bool _isWaiting;

    /// <param name="options">The node's identity, trust and policy.</param>
    /// <param name="servers">One connection per server.</param>
    /// <param name="owner">Supplies datasets and approvals.</param>
    /// <param name="stays">Whether the node continues after a job.</param>
    public JobAttendance(NodeOptions options, IReadOnlyList<ServerConnection> servers, IJobOwner owner, bool stays)
    {
        Owner = owner;
        _stays = stays;
        _name = options.Name;
        _holds = new JobHolds(NodeGate.Of(options));
        _link = new PresenceLink(options, servers, owner, _holds) { Stays = stays };
        _jobs = new OpenJobs(owner, _memories);
        Turn = _link.Turn;
    }

    public IJobOwner Owner { get; }

    /// <summary>Called with each announcement of a job, before its dataset is opened.</summary>
    public Action<RunId>? Announced { get; init; }

    /// <summary>The owner's pause and the jobs that the owner has left; null in a local run.</summary>
    public NodeControls? Controls { get; init; }

    /// <summary>The job of the current attempt to join; null until it is announced.</summary>
    public JobOffer? Offer { get; private set; }

    /// <summary>Completes when the coordinator's run has changed since the current attempt began.</summary>
    public Task Turn { get; private set; }

    /// <summary>Whether the node is connected and waits for a job that it can join. Thread-safe.</summary>
    public bool IsStandingBy => _isWaiting && IsConnected;

    /// <summary>Whether the node has a presence stream to the coordinator. Thread-safe.</summary>
    public bool IsConnected => _link.Now is not null;

    /// <inheritdoc cref="PresenceLink.Refusal"/>
    public string? Refusal => _link.Refusal;

    /// <inheritdoc cref="JobHolds.Refusals"/>
    public IEnumerable<string> RefusedJobs => _holds.Refusals;

    /// <summary>The trainer for the previewed job, or null.</summary>
    public ITrainer? Trainer => _previewed is { } offer ? _jobs.DataOf(offer.Run)?.Trainer : null;

    /// <summary>The policy of the announced job, or null.</summary>
    public OwnerRules? Rules => Offer is null ? null : _jobs.DataOf(Offer.Run)?.Rules;

    private bool HasPresence => _stays || Owner.ApprovesJobs || Owner.TakesCode || Owner.ListedDatasets.Count > 0;

    private int Connection => _link.Now?.Connection ?? 0;

    /// <summary>Runs one job, or with <c>--stay</c> one after another until cancelled.</summary>
    /// <inheritdoc cref="Node.RunAsync(RunMemories, CancellationToken)" path="/exception"/>
    public async Task<(bool Succeeded, string Reason)> RunAsync(Node node, CancellationToken stop)
    {
        using var over = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var presence = KeepPresenceAsync(over.Token);
        try
        {
            // A server without a run refuses only the presence stream.
            var attending = AttendAsync(node, over.Token);
            if (await Task.WhenAny(attending, _link.VersionRefusal) == attending)
            {
                return await attending;
            }

            await over.CancelAsync();
            await ((Task)attending).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw await _link.VersionRefusal;
        }
        finally
        {
            await over.CancelAsync();
            await presence.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (!stop.IsCancellationRequested && Offer is not null && _holds.Has(Offer.Run))
            {
                await _link.ReportOnceAsync(stop);
            }
        }
    }

    /// <summary>Begins an attempt to join, as soon as there is a run for this node. Returns whether it had to wait.</summary>
    public async Task<bool> WaitForRunAsync(CancellationToken stop)
    {
        for (bool waited = false; ; waited = true)
        {
            Task[] changes = [_link.Change, _holds.Change];
            Offer = null;
            Turn = _link.Turn;
            if (_link.Now is not { } now)
            {
                return waited;
            }

            _holds.Remove(now.HasEnded);
            ForgetEndedPreview(now);
            await CloseAsync((_, job) => now.HasEnded(job));
            if (now.Run is { } run && !_holds.Bars(run, now.Connection))
            {
                return waited;
            }

            await WaitAsync(changes, Timeout.InfiniteTimeSpan, stop);
        }
    }

    /// <summary>Whether to see a run's job before joining, so that the run does not count on a node that then refuses.</summary>
    public bool Previews(RunId run)
    {
        bool mayRefuse = HasPresence || Owner.HasNamedDatasets || _holds.Has(run);
        return (mayRefuse && run != _previewed?.Run) || Controls?.HoldupOf(run) is not null;
    }

    /// <summary>
    /// Returns unless the owner has paused the node or left the announced job. The exception ends the connection to the run, without a
    /// refusal of the round, which would end the job for all. To the protocol the node is then lost, as a party and as a leader.
    /// </summary>
    /// <exception cref="NodeRefusedException">The owner keeps the node out.</exception>
    public void RequireNotStopped()
    {
        var run = Offer!.Run;
        if (Controls?.HoldupOf(run) is not { } holdup)
        {
            return;
        }

        string job = Offer.Brief.Number > 0 ? $"job {Offer.Brief.Number}" : "the job";
        string reason = holdup == Holdup.Left ? $"its owner has left {job}" : holdup.Told;
        var lasting = holdup with { IsLifted = () => Controls.HoldupOf(run) != holdup };
        throw lasting.ToException(_name, reason);
    }

    /// <summary>The number of other training jobs that may come between two rounds of a run without changing its result.</summary>
    public uint KeptJobsOf(RunId run)
    {
        // The owner of a node that does not stay has started it for one job.
        if (!_stays || run != _previewed?.Run)
        {
            return 0;
        }

        return Trainer switch
        {
            TableTrainer or EmbeddedTrainer => MaxKeptJobs,
            ExternalTrainer external => Math.Min(external.KeptJobs, MaxKeptJobs),
            _ => 0,
        };
    }

    /// <inheritdoc cref="OpenJobs.Equip"/>
    public NodeOptions Equip(NodeOptions node, JobOffer offer)
    {
        Offer = offer;
        Announced?.Invoke(offer.Run);
        RequireNotStopped();
        var equipped = _jobs.Equip(node, offer);
        LastRules = equipped.Owner ?? new OwnerRules(new OwnerPolicy());
        return equipped;
    }

    /// <summary>The rules for the job that the node saw last, which may be of a reloaded policy; null before the first job.</summary>
    public OwnerRules? LastRules { get; private set; }

    /// <inheritdoc cref="OpenJobs.WithBudget"/>
    public NodeOptions WithBudget(NodeOptions node) => _jobs.WithBudget(node, Offer!);

    /// <inheritdoc cref="OpenJobs.WithSites"/>
    public NodeOptions WithSites(NodeOptions node) => _jobs.WithSites(node, Offer!);

    /// <summary>Applies the checks that follow the policy's.</summary>
    /// <exception cref="NodeRefusedException">The node would decline every round, or the job is not approved.</exception>
    public void RequireConsent(NodeOptions node)
    {
        // A queue can wait for other parties. A single job fails in its first round instead, with the reason.
        // An owner is never asked to approve a plan that the policy refuses.
        bool refusesNow = Offer!.Brief.Number > 0 || Offer.Declaration is { Protection: Protection.Approved } or { NeedsApproval: true };
        if (refusesNow && node.HasData && NodeGate.Of(node).AsParty(Offer.Terms.Facts()) is { } refusal)
        {
            throw new Holdup(refusal.Told).ToException(node.Name, refusal.Reason);
        }

        Owner.RequireApproval(Offer);
    }

    /// <inheritdoc cref="IJobOwner.TakeWait"/>
    public NodeRefusedException? TakeWait() => Offer is null ? null : Owner.TakeWait(Offer);

    /// <summary>Tells the server that the node will join after a read. During a retry, the earlier refusal stands.</summary>
    public void BeginLoading()
    {
        if (!_holds.Has(Offer!.Run))
        {
            _holds.Set(Offer, Holdup.Loading, "", Connection);
        }
    }

    /// <summary>Notes that the dataset is read. The job may have lost its turn meanwhile.</summary>
    public void EndLoading() => _holds.RemoveLoading();

    /// <summary>Notes that the announced job has passed every check.</summary>
    public void Accept()
    {
        _previewed = Offer;
        _rejection = null;
        Controls?.Add(Offer!);
        _holds.Remove(job => job == Offer!.Brief.Number);
    }

    public ValueTask DisposeAsync() => _memories.DisposeAsync();

    private async Task<(bool Succeeded, string Reason)> AttendAsync(Node node, CancellationToken stop)
    {
        while (true)
        {
            try
            {
                var outcome = await node.RunAsync(_memories, stop);
                var finished = Offer!.Run;
                _previewed = null;
                await CloseAsync((run, _) => run == finished.ToString());
                if (!_stays && !_jobs.HasSuspended)
                {
                    return outcome;
                }

                Owner.TellOfEnd($"The run is over: {outcome.Reason}. Waiting for the next.");
                var turn = _link.Turn;
                await WaitAsync([turn], _link.Now?.Run == finished ? RetryInterval : TimeSpan.Zero, stop);
            }
            catch (NodeRefusedException thrown) when (!thrown.NeedsUpgrade)
            {
                var refusal = TakeWait() ?? thrown;
                bool isNews = Hold(refusal);
                bool waits = refusal.Holdup?.Kind is HoldKind.Approval or HoldKind.Loading or HoldKind.Paused;
                if (!_stays && !waits && (!_jobs.HasSuspended || IsAboutOpenJob(refusal)))
                {
                    throw;
                }

                if (isNews)
                {
                    Owner.Tell(refusal.Message);
                }

                await SitOutAsync(refusal, stop);
            }
        }
    }

    private async Task KeepPresenceAsync(CancellationToken stop)
    {
        if (!HasPresence)
        {
            await _firstPause.Task.WaitAsync(stop);
        }

        FollowPause();
        await Task.WhenAll(_link.RunAsync(stop), FollowQueueAsync(stop));
    }

    private void FollowPause()
    {
        bool isPaused = Controls is { IsPaused: true };
        if (isPaused != _holds.IsPaused)
        {
            _holds.IsPaused = isPaused;
            Owner.Tell(isPaused ? $"{_name} is paused, and answers nothing until `demofl node resume`." : $"{_name} is resumed.");
        }
    }

    private Task CloseAsync(Func<string, uint, bool> hasEnded)
    {
        Controls?.Remove(hasEnded);
        return _jobs.CloseAsync(hasEnded);
    }

    private static bool IsNotASite(NodeRefusedException refusal) => CallFailure.IsNotASite(refusal.InnerException as RpcException);

    private bool IsAboutOpenJob(NodeRefusedException refusal) => Offer is null ? !IsNotASite(refusal) : _jobs.DataOf(Offer.Run) is not null;

    /// <summary>Records a refusal and returns whether the owner has not heard of it yet.</summary>
    private bool Hold(NodeRefusedException refusal)
    {
        _previewed = null;
        if (Offer is null || refusal.Holdup is not { } holdup)
        {
            return !IsNotASite(refusal) && Interlocked.Exchange(ref _rejection, refusal.Message) != refusal.Message;
        }

        if (holdup.Kind == HoldKind.Loading)
        {
            // The job's code is starting, so the owner can already leave the job.
            Controls?.Add(Offer);
        }

        if (holdup.Kind == HoldKind.Paused)
        {
            _firstPause.TrySetResult();
        }

        if (Controls?.HoldupOf(Offer.Run) is not null)
        {
            // A training outlasts its connection, and may belong to a job that has lost its turn.
            _ = _memories.Training.CancelAsync(Controls.IsPaused ? null : Offer.Run);
        }

        var hasChanged = _jobs.DataOf(Offer.Run)?.HasChanged;
        var policy = Rules?.Policy ?? Owner.Policy;
        _jobs.Discard(Offer.Run);
        if (holdup.NeedsMemory)
        {
            // The datasets of other jobs take memory until those jobs end.
            holdup = holdup with { MayPass = !_jobs.IsEmpty, IsLifted = hasChanged };
        }

        if (_jobs.DataOf(Offer.Run) is null)
        {
            // The next attempt reads the dataset and the policy afresh.
            var isLifted = holdup.MayPass ? hasChanged : holdup.IsLifted;
            holdup = holdup with { IsLifted = () => !ReferenceEquals(policy, Owner.Policy) || isLifted?.Invoke() == true };
        }

        return _holds.Set(Offer, holdup, refusal.Message, Connection);
    }

    private Task SitOutAsync(NodeRefusedException refusal, CancellationToken stop)
    {
        Task[] changes = [Turn, _holds.Change];
        bool isLifted = refusal.Holdup is not null && Offer is not null && !_holds.Has(Offer.Run);
        bool isFinal = IsNotASite(refusal) && _link.Now is not null;
        return isLifted ? Task.CompletedTask : WaitAsync(changes, isFinal ? Timeout.InfiniteTimeSpan : RetryInterval, stop);
    }

    private async Task WaitAsync(Task[] changes, TimeSpan timeout, CancellationToken stop)
    {
        _isWaiting = true;
        await ChangeSignal.AnyAsync(changes, timeout, TimeProvider.System, stop);
        _isWaiting = false;
    }

    /// <summary>A stopped job resumes under the same run id, and then needs its approval, its data and its code anew.</summary>
    private void ForgetEndedPreview(PresenceLink.Standing now)
    {
        if (_previewed is { } offer && now.HasEnded(offer.Brief.Number))
        {
            Interlocked.CompareExchange(ref _previewed, null, offer);
        }
    }

    /// <summary>
    /// Follows the server's notices about its queue, also while the node is in a job. A job that has ended loses its processes, and one
    /// that the server has deleted or lost also its state. A hold, which is the node's reason for sitting a job out, is dropped once that
    /// reason has passed.
    /// </summary>
    private async Task FollowQueueAsync(CancellationToken stop)
    {
        using var timer = new PeriodicTimer(LiftInterval);
        PresenceLink.Standing? applied = null;
        long swept = TimeProvider.System.GetTimestamp();
        while (await timer.WaitForNextTickAsync(stop))
        {
            FollowPause();
            _holds.RemoveLifted();

            // A deleted job's state stays for some days, so its removal can fall due without a new notice.
            bool isDue = TimeProvider.System.GetElapsedTime(swept) >= SweepInterval;
            if (_link.Now is { } now && (isDue || !ReferenceEquals(now, applied)))
            {
                applied = now;
                swept = TimeProvider.System.GetTimestamp();
                ForgetEndedPreview(now);
                Controls?.Remove((_, job) => now.HasEnded(job));
                Owner.Close((_, job) => now.HasEnded(job));
                Owner.RemoveState(now.IsGone);
            }
        }
    }
}
