using DemoFl.Coordinator.Definitions;
using DemoFl.Coordinator.Reports;
using DemoFl.Coordinator.Rounds;
using DemoFl.Coordinator.Sessions;
using DemoFl.Coordinator.Storage;
using DemoFl.Coordinator.Vectors;
using DemoFl.Identity;
using DemoFl.Relay;
using DemoFl.V1;
using DemoFl.Wire;
using Microsoft.Extensions.Logging;

namespace DemoFl.Coordinator;

/// <summary>
/// Event loop of the coordinator's state machine: feeds it inputs and time, and executes its effects in order. Slow work (aggregation,
/// checkpoints, evaluation) runs in <see cref="RoundWork"/> and returns as an input. Other threads read snapshots of the machine, or its
/// view through <see cref="Look"/>.
/// </summary>
internal sealed class CoordinatorLoop(
    CoordinatorMachine machine,
    Job job,
    (string Name, IdentityKey Key) self,
    SessionTable sessions,
    VectorIntake vectors,
    IDurableRun durable,
    RoundWork work,
    IRunObserver observer,
    ILoopWatcher watcher,
    TimeProvider clock,
    ILogger<CoordinatorLoop> logger
)
{
    /// <summary>Capacity of the input queue.</summary>
    public const int MailCapacity = 65_536;

    /// <summary>The patience is longer than any round's deadlines, so that a suspension never aborts a round.</summary>
    internal static readonly CoordinatorInput.StopRequested Suspension = new(TimeSpan.FromDays(7)) { Reason = "another job has its turn" };

    private readonly Lock _stepping = new();
    private readonly LoopInbox<CoordinatorInput> _inbox = new(new CoordinatorInput.Tick(), MailCapacity, clock);
    private readonly List<CoordinatorEffect> _effects = [];
    private readonly RoleWatch _roles = new();
    private readonly DroppedParties _dropped = new();
    private readonly RoundBroadcaster _orders = new();
    private readonly TaskCompletionSource<OutdatedRunException> _outdated = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile MachineSnapshot _snapshot = MachineSnapshot.Of(machine);
    private volatile FederationStatus _status = StatusOf(machine, job.Rules, durable.Run, sessions, work);
    private volatile CoordinatorWait _wait = machine.WaitAt(TimeSpan.Zero);
    private (bool Succeeded, string Reason)? _outcome;

    /// <summary>Status snapshot for operators; replaced after the effects of every step.</summary>
    public FederationStatus Status => _status;

    /// <summary>The machine's wait, as of <see cref="Status"/>.</summary>
    internal CoordinatorWait Wait => _wait;

    /// <summary>The time at which the machine's clock read zero.</summary>
    internal DateTimeOffset Began { get; } = clock.GetUtcNow();

    internal RunDefinition Definition => job.Definition;

    /// <summary>
    /// Suspends the run at its next commit. Only then does the journal have all of its state: after a calibration or a repeated round, a
    /// resumed run would use up another round number, and so shuffle and sample differently. Any thread may set it.
    /// </summary>
    internal bool YieldsAtCommit { get; set; }

    /// <summary>Whether <see cref="YieldsAtCommit"/> has taken effect.</summary>
    internal bool HasYielded { get; private set; }

    /// <summary>Number of queued inputs.</summary>
    public int Waiting => _inbox.Waiting;

    /// <summary>The leader set L after the last step.</summary>
    public LeaderSet? Leaders => _snapshot.Leaders;

    /// <summary>The highest term opened, after the last step.</summary>
    internal Term Term => _snapshot.Term;

    /// <inheritdoc cref="CoordinatorMachine.SgdOnlyObjection"/>
    public string? SgdOnlyObjection => _snapshot.SgdOnlyObjection;

    /// <summary>Inspects the state machine between two steps, from any thread. The callback blocks the loop, so it must be quick.</summary>
    public void Look(Action<CoordinatorView> see)
    {
        lock (_stepping)
        {
            see(machine.View);
        }
    }

    /// <summary>W_t of the open round, or null.</summary>
    public ModelSnapshot? ModelOf(Round round) => round == _snapshot.Round ? work.Content : null;

    /// <summary>The job's file with this hash, or null.</summary>
    internal ModelSnapshot? FileOf(Hash256 hash) =>
        job.Description.Files.FirstOrDefault(file => file.Hash == hash) is { } found ? new ModelSnapshot(found) : null;

    /// <summary>The full party list of a recent round, or null.</summary>
    public PartyChanges? PartiesOf(Round round) => _orders.PartiesOf(round);

    /// <summary>Completes when a node presents this server's signature on a term or round that the journal lacks.</summary>
    public Task<OutdatedRunException> Outdated => _outdated.Task;

    /// <summary>Whether this run head proves the journal stale. If so, the run cannot continue under its id.</summary>
    public bool IsOutdatedBy(Protocol.RunHead head)
    {
        var (term, round, _, _) = _snapshot;
        if (head.IsBeyond(term, round))
        {
            _outdated.TrySetResult(new OutdatedRunException(durable.Folder, term, round, head));
        }

        return head.IsBeyond(term, round);
    }

    /// <summary>The final frame, sent to nodes that join after the run finished or was suspended; null until then.</summary>
    public ServerFrame? LastWord { get; private set; }

    /// <summary>The node's reason with which the outcome of a failed run ends, or null.</summary>
    internal string? LastRefusal { get; private set; }

    /// <summary>Reports an event to the observers, including events from outside the state machine.</summary>
    public void Report(CoordinatorEvent happened)
    {
        if (!job.Submission.IsRestricted)
        {
            Log.Happened(logger, happened);
        }

        observer.On(happened);
    }

    public ValueTask PostAsync(CoordinatorInput input) => _inbox.PostAsync(input);

    /// <summary>
    /// Queues a leader's heartbeat reply with priority, so that a busy coordinator does not count an unread reply as missed. Does not wake
    /// the loop: the reply is needed only when the next heartbeat is due.
    /// </summary>
    public void PostAnswer(CoordinatorInput answer) => _inbox.PostUrgent(answer, wakes: false);

    /// <summary>Builds the reply to an admitted node.</summary>
    public JoinAccepted Welcome(Session session) => JobAnnouncement.Welcome(job, session, self.Name, self.Key.PublicKey);

    /// <summary>Runs until the state machine finishes. An exception means that a durable write failed.</summary>
    /// <param name="host">Takes the delegated decisions.</param>
    /// <param name="stop">Requests a graceful stop.</param>
    /// <param name="office">Cancelled on failover; the loop then executes no more effects.</param>
    internal async Task<(bool Succeeded, string Reason)> RunAsync(ILoopHost host, CancellationToken stop, CancellationToken office)
    {
        await using var registration = stop.UnsafeRegister(
            static loop => _ = ((CoordinatorLoop)loop!).PostAsync(new CoordinatorInput.StopRequested()).AsTask(),
            this
        );
        work.Begin();
        foreach (var diagnostic in job.Description.Diagnostics)
        {
            Report(new CoordinatorEvent.Warning(diagnostic));
        }

        while (_outcome is null)
        {
            var input = work.Calls?.NextInput(machine) ?? await _inbox.NextAsync(machine.NextDeadline, office);
            Watch(input);
            lock (_stepping)
            {
                Step(input, host);
            }

            // Before the effects, because a node asks for a round's model as soon as it hears of the round.
            _snapshot = MachineSnapshot.Of(machine);
            foreach (var effect in _effects)
            {
                await CarryAsync(effect, host, stop, office);
                _roles.Saw(effect);
            }

            _effects.Clear();
            _wait = machine.WaitAt(_inbox.Now);
            _status = StatusOf(machine, job.Rules, durable.Run, sessions, work);
        }

        await work.FinishAsync();
        sessions.End();

        return _outcome.Value;
    }

    private void Step(CoordinatorInput input, ILoopHost host)
    {
        if (input is CoordinatorInput.CommitDone && YieldsAtCommit)
        {
            HasYielded = true;
            machine.Step(Suspension, _inbox.Now, _effects);
        }

        if (input is CoordinatorInput.StopRequested { Reason: null } request)
        {
            input = request with { Reason = host.StopReason };
        }

        machine.Step(input, _inbox.Now, _effects);
    }

    /// <summary>Passes an input to the watcher and reports messages outside the sender's role, which the state machine drops.</summary>
    private void Watch(CoordinatorInput input)
    {
        watcher.Hears(input, machine.View);
        _roles.Saw(input);
        if (
            input is CoordinatorInput.NodeSaid said
            && _roles.Objection(said.Node, said.Message, machine.Term, machine.Round) is { } objection
            && sessions.Find(said.Node) is { } session
        )
        {
            watcher.OutOfRole(session, said.Message, objection);
        }
    }

    private async ValueTask CarryAsync(CoordinatorEffect effect, ILoopHost host, CancellationToken stop, CancellationToken office)
    {
        if (effect is CoordinatorEffect.Send { Message: ServerMessage.PartyExposed { BySampling: false } } notice)
        {
            host.OnExposed(notice.To);
        }

        switch (effect)
        {
            case CoordinatorEffect.Journal m:
                await durable.KeepAsync(m.Entry);
                work.Parties = (m.Entry as JournalEntry.PartiesRecorded)?.Record ?? work.Parties;
                break;
            case CoordinatorEffect.Seat m:
                await durable.KeepAsync(m.Leaders);
                break;
            case CoordinatorEffect.Send { Message: ServerMessage.Beat beat } m:
                sessions.Find(m.To)?.Send(beat);
                break;
            case CoordinatorEffect.Send m:
                sessions.Find(m.To)?.Send(Frame(m.Message));
                break;
            case CoordinatorEffect.Broadcast m:
                if (m.Message is ServerMessage.RunFinished finished)
                {
                    // Finish evaluating every round before the nodes exit.
                    await work.FinishAsync();
                    if (finished.Succeeded && work.Attendance?.Warning(_dropped.Rows) is { } absence)
                    {
                        Report(new CoordinatorEvent.Warning(absence));
                    }

                    if (!finished.Succeeded && !job.Definition.Task.HasModel && durable.RewindsFailedQuery && work.HasSums)
                    {
                        await Rewind.CommitAsync(durable, job.Definition, machine.Round.Next);
                    }

                    await durable.KeepEndAsync(finished.Reason);
                    await host.BeforeEndAsync(finished.Succeeded, stop, office);
                }

                var frame = Frame(m.Message);
                LastWord = m.Message is ServerMessage.RunFinished or ServerMessage.RunSuspended ? frame : null;
                if (m.Message is ServerMessage.RoundOpened opened)
                {
                    work.Guarantee = RoundGuarantee.Of(job, opened.Spec, machine.Leaders, machine.HasStandby);
                    _orders.Tell(sessions.All, frame, opened.Spec.Round, opened.Spec.Participants);
                    break;
                }

                foreach (var session in sessions.All)
                {
                    session.Send(frame);
                }

                break;
            case CoordinatorEffect.AcceptVectors m:
                vectors.Open(m.Spec, machine.Leaders);
                work.Opened(m.Spec, machine.Leaders);
                break;
            case CoordinatorEffect.AcceptSums m:
                vectors.AcceptSums(m.Round, m.Attempt, m.Leaders);
                break;
            case CoordinatorEffect.PrepareClosing m:
                work.PrepareClosing(m, PostAsync);
                break;
            case CoordinatorEffect.CommitRound m:
                work.Commit(m, PostAsync);
                break;
            case CoordinatorEffect.DiscardRound m:
                work.Discard(m.Round);
                break;
            case CoordinatorEffect.Report { Event: CoordinatorEvent.TurnedAway rejected }:
                // The node joins again, and the handshake gives it the reason.
                Report(rejected);
                sessions.Find(rejected.Node)?.Close();
                break;
            case CoordinatorEffect.Report { Event: CoordinatorEvent.Dropped { Cause: OutCause.Left } } when job.Description.Plan.Length > 0:
                // A site leaves to wait for its owner. No answer lacks it, because a plan waits and then repeats the round.
                break;
            case CoordinatorEffect.Report m:
                // A job that names its sites reports every round that lacks one, and not only the first.
                var numbered = m.Event is CoordinatorEvent.Dropped lost ? lost with { JobRound = work.JobRound } : m.Event;
                var explained = Explained(numbered, host);
                var recorded = _dropped.Record(explained);
                Report(job.Description.Sites.Count > 0 && recorded is CoordinatorEvent.Dropped ? explained : recorded);
                work.On(m.Event);
                break;
            case CoordinatorEffect.Finish m:
                // A refusal that ends the run is told once, as its reason.
                foreach (var row in _dropped.WithEarlier(durable.Folder).Where(row => !row.IsToldBy(m)))
                {
                    Report(new CoordinatorEvent.Warning(row.ToDiagnostic()) { IsSummary = true });
                }

                if (!m.Succeeded)
                {
                    work.Interrupted();
                }

                LastRefusal = m.QuotedRefusals.LastOrDefault();
                _outcome = (m.Succeeded, m.Reason);
                watcher.Ends(m.Succeeded, m.Reason);
                break;
        }
    }

    private static CoordinatorEvent Explained(CoordinatorEvent happened, ILoopHost host) =>
        happened is CoordinatorEvent.Dropped { Cause: OutCause.Left or OutCause.Unkeyed or OutCause.Unheld or OutCause.Late } dropped
            ? dropped with { Explanation = host.ObstacleOf(dropped.Name) }
            : happened;

    /// <summary>Encodes a message. Frames that open a term or round carry the signed run head.</summary>
    private ServerFrame Frame(ServerMessage message)
    {
        var frame = ServerFrames.ToWire(message, durable.Run, self.Key.Sign);
        if (message is ServerMessage.LeadersAnnounced or ServerMessage.Replaced or ServerMessage.RoundOpened)
        {
            frame.Head = RunHeads.ToWire(new Protocol.RunHead(durable.Run, machine.Term, machine.Round), self.Key.Sign);
        }

        return frame;
    }

    private static FederationStatus StatusOf(CoordinatorMachine machine, CoordinatorRules rules, RunId run, SessionTable sessions, RoundWork work) =>
        new()
        {
            Run = Field.Of(run),
            Phase = machine.Phase.ToString(),
            Term = machine.Term.Value,
            Round = machine.Round.Value,
            RoundsCommitted = (uint)machine.CommittedRounds,
            RoundsWanted = (uint)Math.Max(rules.AllRounds, machine.CommittedRounds),
            Progress = StatusFigures.ToWire(work.Progress),
            NodesPresent = (uint)machine.Nodes.Present,
            NodesKeyed = (uint)machine.Nodes.Keyed,
            Leaders = { machine.Leaders?.Seats.Select(s => sessions.Find(s.Holder)?.ToString() ?? s.Holder.ToString()) ?? [] },
            Loss = work.Latest?.Loss ?? double.NaN,
            Accuracy = work.Latest?.Accuracy ?? double.NaN,
        };

    /// <summary>The part of the machine's state that request handlers need, as of one step.</summary>
    private sealed record MachineSnapshot(Term Term, Round Round, LeaderSet? Leaders, string? SgdOnlyObjection)
    {
        public static MachineSnapshot Of(CoordinatorMachine machine) =>
            new(machine.Term, machine.Round, machine.Leaders, machine.SgdOnlyObjection);
    }
}
