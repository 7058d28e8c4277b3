using DemoFl.Coordinator.Rounds;
using DemoFl.Coordinator.Sessions;
using DemoFl.Coordinator.Storage;
using DemoFl.Coordinator.Vectors;
using DemoFl.Identity;
using DemoFl.Learning;
using DemoFl.Relay;
using DemoFl.V1;
using DemoFl.Wire;
using Microsoft.Extensions.Logging;

namespace DemoFl.Coordinator;

/// <summary>
/// The one mailbox and the one loop around the coordinator's machine: feeds it inputs and time, carries out its effects in order. Long work
/// (sums, checkpoints, evaluation) is <see cref="RoundWork"/>'s and comes back as an input.
/// </summary>
public sealed class CoordinatorLoop(
    CoordinatorMachine machine, Job job, (string Name, IdentityKey Key) self, SessionTable sessions, VectorIntake vectors, IDurableRun durable, RoundWork work, IRunObserver observer,
    ILoopWatcher watcher, TimeProvider clock, ILogger<CoordinatorLoop> logger)
{
    /// <summary>Mail that may wait.</summary>
    public const int MailCapacity = 65_536;

    private readonly Lock _stepping = new();
    private readonly LoopInbox<CoordinatorInput> _inbox = new(new CoordinatorInput.Tick(), MailCapacity, clock);
    private readonly List<CoordinatorEffect> _effects = [];
    private readonly RoleWatch _roles = new();
    private readonly OrderNews _orders = new();
    private readonly TaskCompletionSource<OutdatedRunException> _outdated = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private FederationStatus? _status;
    private (bool Succeeded, string Reason)? _outcome;

    /// <summary>What operators see; replaced after every step.</summary>
    public FederationStatus Status => _status ?? Snapshot();

    /// <summary>Inputs that wait.</summary>
    public int Waiting => _inbox.Waiting;

    /// <summary>L as of the last step.</summary>
    public LeaderSet? Leaders => machine.Leaders;

    /// <summary>Looks at the machine between two of its steps, from any thread; must be quick.</summary>
    public void Look(Action<CoordinatorView> see)
    {
        lock (_stepping)
        {
            see(machine.View);
        }
    }

    /// <summary>W_t of the open round, or null.</summary>
    public ModelSnapshot? ModelOf(Round round) => round == machine.Round ? work.Model : null;

    /// <summary>All parties of one of the last rounds, or null.</summary>
    public PartyChanges? PartiesOf(Round round) => _orders.PartiesOf(round);

    /// <summary>Completes when a node has this server's word of what its journal does not know.</summary>
    public Task<OutdatedRunException> Outdated => _outdated.Task;

    /// <summary>Whether the journal is an older copy by this word of the run's; then the run is over under its id.</summary>
    public bool IsOutdatedBy(Protocol.RunHead head)
    {
        var (term, round) = (new Term(Status.Term), new Round(Status.Round));
        if (head.IsBeyond(term, round))
        {
            _outdated.TrySetResult(new OutdatedRunException(durable.Folder, term, round, head));
        }

        return head.IsBeyond(term, round);
    }

    /// <summary>What a node is told that comes when the run is over or the server stops; null before.</summary>
    public ServerFrame? LastWord { get; private set; }

    /// <summary>Tells the observers of something that the machine has no part in.</summary>
    public void Report(CoordinatorEvent happened)
    {
        Log.Happened(logger, happened);
        observer.On(happened);
    }

    public ValueTask PostAsync(CoordinatorInput input) => _inbox.PostAsync(input);

    /// <summary>A leader's answer to a beat: a coordinator that has much to do does not take for silence what it has not read. It is wanted when the next beat is due.</summary>
    public void PostAnswer(CoordinatorInput answer) => _inbox.PostUrgent(answer, wakes: false);

    /// <summary>What a node is told when it is admitted.</summary>
    public JoinAccepted Welcome(Session session) => new()
    {
        Session = Google.Protobuf.ByteString.CopyFromUtf8(session.Token),
        Server = new V1.Credentials { Name = self.Name, PublicKey = Field.Of(self.Key.PublicKey) },
        Job = new V1.Job
        {
            Model = job.Rules.Training.Model,
            Channels = (uint)Input.Channels,
            Height = (uint)Input.Height,
            Width = (uint)Input.Width,
            Classes = (uint)(job.Model?.Classes ?? 0),
            Dimension = (uint)job.Parameters.Length,
            Layout = (V1.Layout)job.Rules.Layout,
            Leaders = (uint)job.Rules.EffectiveLeaders,
            KMin = (uint)job.Rules.KMin,
            Subject = job.Subject?.Name ?? "",
            Table = job.Table?.Text ?? "",
            Noise = SubjectOrders.ToWire(job.Rules.Noise),
            HybridOnly = job.Rules.HybridKeys,
            Tensors = { job.Parameters.Tensors.Select(t => TensorLists.ToWire(t.Name, t.Dimensions)) },
        },
        KeepAlive = session.TakesKeepAlives,
    };

    /// <summary>Nothing where only the nodes' own trainers know what an example is.</summary>
    private InputShape Input => job.Model?.Input ?? default;

    /// <summary>Runs until the machine finishes. An exception here means that something durable could not be made so.</summary>
    /// <param name="stop">Asks for an orderly end.</param>
    /// <param name="office">Cancelled when another coordinates: nothing more is said or done.</param>
    public async Task<(bool Succeeded, string Reason)> RunAsync(CancellationToken stop, CancellationToken office)
    {
        await using var registration = stop.UnsafeRegister(
            static loop => _ = ((CoordinatorLoop)loop!).PostAsync(new CoordinatorInput.StopRequested()).AsTask(), this);
        work.Begin();
        while (_outcome is null)
        {
            var input = await _inbox.NextAsync(machine.NextDeadline, office);
            Watch(input);
            lock (_stepping)
            {
                machine.Step(input, _inbox.Now, _effects);
            }

            foreach (var effect in _effects)
            {
                await CarryAsync(effect);
                _roles.Saw(effect);
            }

            _effects.Clear();
            _status = Snapshot();
        }

        await work.FinishAsync();
        sessions.End();

        return _outcome.Value;
    }

    /// <summary>The machine drops what a node is not to say; the watcher hears of it.</summary>
    private void Watch(CoordinatorInput input)
    {
        watcher.Hears(input, machine.View);
        _roles.Saw(input);
        if (input is CoordinatorInput.NodeSaid said && _roles.Objection(said.Node, said.Message, machine.Term, machine.Round) is { } objection
            && sessions.Find(said.Node) is { } session)
        {
            watcher.OutOfRole(session, said.Message, objection);
        }
    }

    private async ValueTask CarryAsync(CoordinatorEffect effect)
    {
        switch (effect)
        {
            case CoordinatorEffect.Journal m:
                await durable.KeepAsync(m.Entry);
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
                if (m.Message is ServerMessage.RunFinished)
                {
                    // Whose node has ended finds every round judged.
                    await work.FinishAsync();
                }

                var frame = Frame(m.Message);
                LastWord = m.Message is ServerMessage.RunFinished or ServerMessage.RunSuspended ? frame : null;
                if (m.Message is ServerMessage.RoundOpened opened)
                {
                    _orders.Tell(sessions.All, frame, opened.Spec.Round, opened.Spec.Participants);
                    break;
                }

                foreach (var session in sessions.All)
                {
                    session.Send(frame);
                }

                break;
            case CoordinatorEffect.AcceptVectors m:
                vectors.Open(m.Spec);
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
            case CoordinatorEffect.Report m:
                Report(m.Event);
                work.On(m.Event);
                break;
            case CoordinatorEffect.Finish m:
                _outcome = (m.Succeeded, m.Reason);
                watcher.Ends(m.Succeeded, m.Reason);
                break;
        }
    }

    /// <summary>What opens a term or a round says how far the run has come.</summary>
    private ServerFrame Frame(ServerMessage message)
    {
        var frame = ServerFrames.ToWire(message, durable.Run, self.Key.Sign);
        if (message is ServerMessage.LeadersAnnounced or ServerMessage.Replaced or ServerMessage.RoundOpened)
        {
            frame.Head = RunHeads.ToWire(new Protocol.RunHead(durable.Run, machine.Term, machine.Round), self.Key.Sign);
        }

        return frame;
    }

    private FederationStatus Snapshot() => new()
    {
        Run = Field.Of(durable.Run),
        Phase = machine.Phase.ToString(),
        Term = machine.Term.Value,
        Round = machine.Round.Value,
        RoundsCommitted = (uint)machine.CommittedRounds,
        RoundsWanted = (uint)job.Rules.AllRounds,
        NodesPresent = (uint)machine.Nodes.Present,
        NodesKeyed = (uint)machine.Nodes.Keyed,
        Leaders = { machine.Leaders?.Seats.Select(s => sessions.Find(s.Holder)?.ToString() ?? s.Holder.ToString()) ?? [] },
        Loss = work.Latest?.Loss ?? double.NaN,
        Accuracy = work.Latest?.Accuracy ?? double.NaN,
    };
}
