using System.Collections.Immutable;
using System.Threading.Channels;
using DemoFl.Consent;
using DemoFl.Learning;
using DemoFl.Node.Connections;
using DemoFl.Node.Owner;
using DemoFl.Node.Rounds;
using DemoFl.Node.Sealing;
using DemoFl.Node.Telemetry;
using DemoFl.Sharing;
using DemoFl.V1;
using DemoFl.Wire;
using Grpc.Core;
using Microsoft.Extensions.Logging;

namespace DemoFl.Node;

/// <summary>
/// The one mailbox and the one loop around a node's machine, for as long as its control stream lives. Owns the pair channels; training,
/// masking and transfers run beside it (<see cref="RoundTasks"/>) and come back as inputs.
/// </summary>
internal sealed class NodeLoop : IDisposable
{
    /// <summary>The time between two checks whether a changed roster lists a refused peer.</summary>
    private static readonly TimeSpan RosterPace = TimeSpan.FromSeconds(1);

    /// <summary>The longest time until an idle loop notices that the owner has paused the node or left the job.</summary>
    private static readonly TimeSpan ControlPace = TimeSpan.FromMilliseconds(250);

    private readonly NodeInbox _inbox;
    private readonly List<NodeEffect> _effects = [];
    private readonly NodeOptions _options;
    private readonly ServerSession _session;
    private readonly NodeMachine _machine;
    private readonly NodeChannels _channels;
    private readonly RoundTasks _rounds;
    private readonly PeerMail _mail;
    private readonly TaskHandlers _subjects;
    private readonly TrainingWatch _watch;
    private readonly OutageWatch _outage;
    private readonly INodeObserver _observer;
    private readonly ILogger _logger;
    private readonly EffectRecord? _record;
    private readonly PeerVerdicts _peers;
    private readonly TimeProvider _clock;
    private RosterStanding? _reported;
    private ImmutableArray<NodeId> _parties = [];
    private readonly List<Hash256> _committedModels = [];
    private V1.RunHead? _head;
    private (bool Succeeded, string Reason)? _outcome;
    private bool _suspended;
    private bool _hasToldOfSeenRows;
    private bool _wasLastRoundAborted;

    public NodeLoop(
        NodeOptions options, ServerSession session, Recollection earlier, KeptTraining kept, INodeObserver observer, TimeProvider clock,
        ILogger logger)
    {
        _options = options;
        _session = session;
        _observer = observer;
        _logger = logger;
        _inbox = new NodeInbox(clock, receivesVectors: session.Job.Delivery.ToLeaders);
        (_peers, _clock) = (new PeerVerdicts(options.Trust), clock);
        var gate = NodeGate.Of(options);
        var self = new NodeId(new Hash256(options.Key.Id.Span));
        var (times, spares) = (new RoundTimes(options.Name, self, clock), options.Spares ?? new SpareVectors());
        _watch = new TrainingWatch(earlier.Watch);
        var training = new TrainingParty(TrainAsync, _watch, spares)
        {
            Tensors = session.Job.Tensors, Validator = options.Trainer as IValidator, IsRepeatable = options.IsRepeatable,
            Dither = new UpdateDither(options.Dither, options.Name), HasFixedParties = session.Job.HasFixedParties,
        };
        var others = (options.Trainer as IAnswersSubjects)?.Subjects.UnionBy(options.Subjects, handler => handler.Key) ?? options.Subjects;
        _subjects = new TaskHandlers(
            session.Job, training, new Dictionary<string, IPartySubject>(others) { [RollCall.Subject] = new RollCall(_watch) });
        var settings = new NodeSettings(session.Run, self, options.Incarnation, options.Leads, options.Policy, earlier.Memory)
        {
            HasData = options.HasData,
            HasFixedParties = session.Job.HasFixedParties,
            HasGroups = session.Job.HasGroups,
            StoredParties = options.PartySets.Find(session.Run),
            Sites = options.Sites,
            Code = new CodeBinding(session.Job.Declaration.CallsFunctions() ? null : session.Job.CodeTerms),
            StandingNonceOf = (party, round) => _channels!.NonceOf(party, round),
            JobRule = (order, leaders) => AnnouncedJob.AggregationObjection(session.Job, order, leaders?.Seats.Length ?? 0),
            Judge = order => _subjects.Objection(order) ?? gate.Objection(order),
            PartyRule = (order, leaders) => gate.AsParty(AtItsShortest(order), leaders) ?? _subjects.Refusal(order),
        };
        ulong entropy = BitConverter.ToUInt64(System.Security.Cryptography.RandomNumberGenerator.GetBytes(sizeof(ulong)));
        _machine = new NodeMachine(settings, entropy);
        _channels = new NodeChannels(
            new Keyring(options.Name, options.Key, options.Certificate, _peers, clock), options.Incarnation, session.Run);
        _rounds = new RoundTasks(
            options, session, _channels, new BackgroundWork(options.Name, _inbox.PostAsync, logger), times, spares, _subjects,
            kept, logger, earlier.Held);
        _mail = new PeerMail(options.Name, self, _inbox, session, _channels, _rounds, options.Books, logger);
        _record = options.Record is { } record ? new EffectRecord(record, options.Name, logger) : null;
        _outage = new OutageWatch(options, session, clock);
        (Recollection, _head) = (earlier, earlier.Head);

        // A calibration trains for the next round, and the time belongs to the open one.
        Task<TrainingResult> TrainAsync(Memory<float> parameters, RoundSpec spec, CancellationToken stop) =>
            times.OfAsync("train", _rounds?.Spec ?? spec, () => options.Trainer.TrainAsync(parameters, spec, stop));
    }

    /// <summary>What a later connection must know, once this one has ended.</summary>
    public Recollection Recollection { get; private set; }

    /// <summary>The reason that the node itself ended the session to join again, or null.</summary>
    public string? RejoinsBecause { get; private set; }

    /// <summary>Runs until the run ends, or until the node is to join again, because the server stops and comes back or because of a new certificate: then null.</summary>
    /// <exception cref="RpcException">The connection is lost.</exception>
    public async Task<(bool Succeeded, string Reason)?> RunAsync(CancellationToken cancellation)
    {
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        var frames = _inbox.PumpAsync(_session.Frames, ended.Token);
        var envelopes = _inbox.PumpAsync(_session.Envelopes, ended.Token);
        var beats = _session.HeartbeatCall?.RunAsync(_inbox.Post, ended.Token) ?? Task.CompletedTask;
        try
        {
            NodeGate.Of(_options).Enter(_session.Job.Facts());
            await _outage.NoteAsync(Recollection.Outage, ended.Token);
            while (_outcome is null && !_suspended)
            {
                bool polls = _peers.HasStrangers || _options.IsQueued is not null;
                var deadline = polls ? new[] { _machine.NextDeadline, _inbox.Now + RosterPace }.Min() : _machine.NextDeadline;
                deadline = _options.Jobs?.Controls is null ? deadline : new[] { deadline, _inbox.Now + ControlPace }.Min();
                object item = await _inbox.NextAsync(deadline, ended.Token);
                _options.Jobs?.RequireNotStopped();
                await StepAsync(item, ended.Token);
                Renew();
                LeaveIfQueued();
                LeaveIfOwnerIsAsked();
                await (_peers.HasStrangers ? ReviewStrangersAsync() : Task.CompletedTask);
            }

            return _outcome;
        }
        catch (ChannelClosedException closed)
        {
            throw closed.InnerException as RpcException
                ?? new RpcException(new Status(StatusCode.Unavailable, closed.InnerException?.Message ?? "The server ended the stream."));
        }
        finally
        {
            await ended.CancelAsync();
            await Task.WhenAll(frames, envelopes, beats);
            Recollection = new Recollection(_machine.Memory, await _rounds.EndAsync(_machine.Memory.Agreed?.Spec.Round), _head, _watch)
            {
                Outage = await _outage.Watching,
            };
        }
    }

    public void Dispose() => _channels.Dispose();

    /// <summary>An owner's <c>min-upload-deadline</c> is about the time that the party can count on, and not about the cap.</summary>
    private RoundOrder AtItsShortest(RoundOrder order) =>
        _session.Job.LeastUploadTime is { } least && least < order.UploadDeadline ? order with { UploadDeadline = least } : order;

    private async Task StepAsync(object item, CancellationToken cancellation)
    {
        var input = item switch
        {
            NodeInput ready => ready,
            ServerFrame frame => Heard(frame),
            Envelope envelope => _mail.Read(envelope),
            _ => throw new InvalidOperationException($"The mailbox holds {item.GetType().Name}."),
        };

        if (input is null)
        {
            return;
        }

        _machine.Step(input, _inbox.Now, _effects);
        _record?.Withhold(_effects, _machine.Leaders, _inbox.Owe);
        foreach (var effect in _effects)
        {
            await CarryAsync(effect, cancellation);
        }

        _effects.Clear();
    }

    /// <summary>The server and the other nodes know the certificate of the join. Between two rounds nobody's work is lost by another one.</summary>
    private void Renew()
    {
        if (!_rounds.IsOpen && _options.CertificateNow?.Invoke() is { } newest && !newest.Span.SequenceEqual(_options.Certificate.Span))
        {
            Log.CertificateRenewed(_logger, _options.Name);
            (_suspended, RejoinsBecause) = (true, "this node has a new certificate");
        }
    }

    /// <summary>A round's deadlines would take the wait for a failure. The node's next look at the job reports the queue.</summary>
    private void LeaveIfQueued()
    {
        if (_options.IsQueued?.Invoke() == true)
        {
            _suspended = true;
            RejoinsBecause = "the job's code waits in the cluster's queue";
        }
    }

    /// <summary>
    /// Of several sites that ask their owners in one round, the first to leave aborts it before the others have declined. They must leave
    /// too, or the server would hear neither of their requests nor of a denial.
    /// </summary>
    private void LeaveIfOwnerIsAsked()
    {
        if (_wasLastRoundAborted && !_rounds.IsOpen && _outcome is null && _options.Jobs?.TakeWait() is { } wait)
        {
            throw wait;
        }
    }

    /// <summary>
    /// Tells the server which peers are refused. Keys are agreed once a term, so a peer that is trusted later needs a new session.
    /// </summary>
    private async Task ReviewStrangersAsync()
    {
        var standing = RosterExchange.StandingOf(_options.Trust) ?? new RosterStanding();
        standing.Strangers.Add(_peers.Strangers);
        if (!_rounds.IsOpen && _peers.TrustsAStranger(_clock.GetUtcNow()))
        {
            (_suspended, RejoinsBecause) = (true, "this node's roster has changed");
        }
        else if (!standing.Equals(_reported) && _outcome is null && !_suspended)
        {
            await _session.SendAsync(new NodeFrame { RosterStanding = _reported = standing });
        }
    }

    /// <summary>A replacement counts only with the survivors' own signatures: the coordinator's alone could name anybody.</summary>
    private NodeInput.FromServer? Heard(ServerFrame frame)
    {
        if (frame.KeyShown is { } shown)
        {
            string text = $"another process, at {shown.From}, has shown this node's key, and the server has rejected it. "
                + "If this machine was copied, make a key for the copy; if not, somebody has stolen this one: replace it";
            _logger.Report(NodeCodes.KeyUsedElsewhere.Of(shown.From, text).Within(_options.Name));
            return null;
        }

        if (frame.HasRoster)
        {
            _session.Roster.Take(frame.Roster);
            _session.Roster.RequireTrusted(_session.Server);
            return null;
        }

        var message = ServerFrames.FromWire(frame, _session.Run, _parties, VerifyServer);
        if (message is ServerMessage.PartyExposed exposed)
        {
            var warning = exposed.BySecondJob ? ExposureWarning.OfSecondJob() : ExposureWarning.Of(_session.Run, exposed.BySampling);
            _logger.Report(warning.Within(_options.Name));
            return null;
        }

        if (message is ServerMessage.RoundCommitted commit && _session.Job.HasWeights)
        {
            (_options.Trainer as Trainers.ExternalTrainer)?.Committed(_session.Run, commit.ModelHash);
            _committedModels.Add(commit.ModelHash);
        }

        if (message is ServerMessage.RoundOpened { Spec.Participants: var parties })
        {
            // The roster may also have come from the owner's file, and a server may ignore it.
            _session.Roster.RequireTrusted(_session.Server);
            if (_peers.HasRemoved(_machine.Leaders, parties))
            {
                (_suspended, RejoinsBecause) = (true, "the roster has removed a member of the round");
                return null;
            }
        }

        _parties = message is ServerMessage.RoundOpened opened ? opened.Spec.Participants : _parties;
        if (RunHeads.FromWire(frame.Head, _session.Run, VerifyServer) is { } head
            && (_head is null || head.IsBeyond(new Term(_head.Term), new Round(_head.Round))))
        {
            _head = frame.Head;
        }

        if (message is ServerMessage.Replaced m && _channels.Unsigned(m.Agreements) is { } signer)
        {
            Log.AgreementRefused(_logger, _options.Name, m.Round, m.Offer.Offer.Slot, signer);
            return null;
        }

        return new NodeInput.FromServer(message);
    }

    private void Sign(NodeEffect.SignReplacement effect)
    {
        var (replacement, offer) = (effect.Replacement, effect.Offer);
        if (_channels.Judge(offer) is { } objection)
        {
            Log.ReplacementNotSigned(_logger, _options.Name, replacement.Round, replacement.Slot, objection);
            _inbox.Owe(new NodeInput.ReplacementDeclined(replacement));
            return;
        }

        byte[] signature = Sign(Replacement.Domain, replacement.Statement());
        _inbox.Owe(new NodeInput.ReplacementSigned(new SignedReplacement(_machine.OwnSlot!.Value, replacement, signature)));
    }

    private byte[] Sign(string domain, byte[] statement)
    {
        using var timer = new CryptoTimer("sign");
        return _options.Key.Sign(domain, statement);
    }

    private bool VerifyServer(string domain, byte[] statement, ReadOnlyMemory<byte> signature) =>
        ServerSignatures.Verify(_session.ServerKey.Span, domain, statement, signature.Span);

    /// <summary>Once on every connection, because the last one or its coordinator may have lost the message.</summary>
    private async Task TellOfSeenRowsAsync()
    {
        if (!_hasToldOfSeenRows && _rounds.HasSeenHeldOutRows)
        {
            _hasToldOfSeenRows = true;
            await _session.TellAsync(new NodeMessage.HeldOutSeen());
        }
    }

    private void LogCommittedModels()
    {
        if (_committedModels is not [] && _options.Trainer is TableTrainer table)
        {
            table.Draws?.AddModels(_session.Run, _committedModels);
        }
    }

    private async Task CarryAsync(NodeEffect effect, CancellationToken cancellation)
    {
        if (effect is NodeEffect.Tell { Message: NodeMessage.Declined } && _options.Jobs?.TakeWait() is { } wait)
        {
            // A decline would end the job. The node leaves instead, and joins again once its owner has decided.
            throw wait;
        }

        _record?.Note(effect);
        switch (effect)
        {
            case NodeEffect.Tell { Message: NodeMessage.VectorDelivered delivered }:
                var frame = NodeFrames.ToWire(delivered);
                frame.VectorDelivered.Versions = _rounds.Versions;
                await _session.SendAsync(frame);
                break;
            case NodeEffect.Tell { Message: NodeMessage.Declined declined }:
                _rounds.CancelPrefetch();
                var permit = Permit.ForDecline(NodeGate.Of(_options), _session.Run, declined.Round, declined.Reason);
                await _outage.NoteAsync(new Decline(declined.Cause, permit.Reason), cancellation);
                await _session.DeclineAsync(permit, declined.Round, declined.Cause);
                break;
            case NodeEffect.Tell m:
                await _session.TellAsync(m.Message);
                break;
            case NodeEffect.RecommendToPeers m:
                await _mail.RecommendAsync(m.Term, _options.Peers);
                break;
            case NodeEffect.ToHolder m:
                await _mail.SendToHolderAsync(m.Slot, m.Message);
                break;
            case NodeEffect.ToParty m:
                await _mail.SendToPartyAsync(m.Party, m.Message);
                break;
            case NodeEffect.SeatLeaders m:
                _channels.Seat(m.Leaders, _rounds.IsOpen);
                break;
            case NodeEffect.OfferKeys m:
                await _session.TellAsync(new NodeMessage.OfferMade(_channels.Offer(m.Leaders, m.Slot, m.FirstRound)));
                break;
            case NodeEffect.AnswerOffers m:
                await _mail.AnswerAsync(m.Offers, cancellation);
                break;
            case NodeEffect.OpenRound m:
                _rounds.Open(m.Spec);
                break;
            case NodeEffect.StoreParties m:
                _options.PartySets.Store(_session.Run, m.Digest);
                break;
            case NodeEffect.RecordSites m:
                _options.Sites!.Add(m.Set);
                break;
            case NodeEffect.HoldMask m:
                _rounds.Hold(m);
                break;
            case NodeEffect.PrepareUpdate m:
                _rounds.Prepare(m.Spec, _machine.Leaders);
                break;
            case NodeEffect.MaskUpdate m:
                _rounds.Mask(m);
                break;
            case NodeEffect.SubmitVector m:
                await TellOfSeenRowsAsync();
                _rounds.Submit(m);
                break;
            case NodeEffect.Reseal m:
                await _mail.ResealAsync(m);
                break;
            case NodeEffect.SignReplacement m:
                Sign(m);
                break;
            case NodeEffect.SignDigest m:
                byte[] signature = Sign(RoundDigest.Domain, m.Digest.Statement());
                _inbox.Owe(new NodeInput.DigestSigned(new SignedDigest(_machine.OwnSlot!.Value, m.Digest, signature)));
                break;
            case NodeEffect.UploadLocked m:
                _rounds.UploadLocked(m);
                break;
            case NodeEffect.ReleaseSum m:
                _rounds.Release(m);
                break;
            case NodeEffect.CloseRound m:
                _rounds.Close(m.Round);
                _channels.CloseRound(m.Round);
                break;
            case NodeEffect.ObserveTotals m:
                _rounds.Committed(m.Commit.ModelHash);
                _subjects.Of(m.Spec)?.Committed(m.Spec, m.Commit.Parties, m.Commit.Totals);
                break;
            case NodeEffect.Report m:
                _wasLastRoundAborted = m.Event is NodeEvent.RoundEnded end ? end.AbortReason is not null : _wasLastRoundAborted;
                Log.Happened(_logger, _options.Name, m.Event);
                _observer.On(_options.Name, m.Event);
                break;
            case NodeEffect.Finish m:
                _outcome = (m.Succeeded, m.Reason);
                LogCommittedModels();
                break;
            case NodeEffect.Rejoin:
                LogCommittedModels();
                _suspended = true;
                break;
        }
    }
}
