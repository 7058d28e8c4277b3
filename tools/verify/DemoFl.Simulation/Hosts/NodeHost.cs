using System.Collections.Immutable;

namespace DemoFl.Simulation;

/// <summary>
/// One session of one node: a machine and a host that carries out its effects at once, in order. What a process must know of earlier sessions comes
/// in as its memory; channels and rounds end with the session.
/// </summary>
internal sealed class NodeHost
{
    private readonly Federation _federation;
    private readonly NodeMachine _machine;
    private readonly Seals _seals;
    private readonly NodeWork _work;
    private readonly HostClock _clock;
    private readonly Alarm _alarm;
    private readonly Queue<NodeInput> _own = new();
    private readonly List<NodeEffect> _effects = [];
    private readonly Inbox _inbox;

    /// <summary>Whether an evil server states fixed parties in this session's requests. Its own machine does not keep them.</summary>
    private readonly bool _isPromisedFixedParties;
    private bool _stepping;

    /// <param name="federation">The world around it.</param>
    /// <param name="resident">The node.</param>
    /// <param name="incarnation">Of its process.</param>
    /// <param name="memory">What its process knows of earlier sessions.</param>
    /// <param name="held">What the last of them held.</param>
    /// <param name="session">Its name.</param>
    public NodeHost(Federation federation, Resident resident, Incarnation incarnation, NodeMemory memory, NodeVectors? held, string session)
    {
        (_federation, Resident, Incarnation) = (federation, resident, incarnation);
        var randomness = Randomness.For(federation.Scenario.Seed, $"{resident.Name} {session}");
        var locking = Randomness.For(federation.Scenario.Seed, $"{resident.Name} {session} locks");
        StandingNonce = new Nonce(locking.Next256());
        var settings = new NodeSettings(federation.Scenario.Rules.Run, resident.Id, incarnation, resident.CanLead, resident.Policy, memory)
        {
            HasData = resident.HasData,
            Code = federation.Scenario.Code?.BindingOf(resident) ?? new CodeBinding(Terms: null),
            StandingNonceOf = (party, round) => Channels.NonceOf(party, round),

            // An evil server stops announcing fixed parties to a node that has stored them.
            HasFixedParties = FixesParties && (federation.Scenario.Evil is null || resident.StoredParties is null),
            StoredParties = FixesParties ? resident.StoredParties : null,
            PartyRule = (_, leaders) => leaders?.Seats.All(seat => resident.Accepts(federation.Population.NameOf(seat.Holder))) == false
                ? new PartyRefusal("a leader is not on the list", "its owner's policy (leaders)")
                : null,
        };
        if (federation.Scenario.Job is { } job)
        {
            settings = resident.Site?.Equip(settings, job) ?? settings;
        }

        settings = federation.Scenario.Groups?.Equip(settings, resident, federation.Scenario.Rules) ?? settings;
        _isPromisedFixedParties = settings.HasFixedParties && federation.Scenario is { Evil: not null, Job: null };
        KeepsRecord = settings.Sites is not null;
        _machine = new NodeMachine(settings, randomness.Next());
        _seals = new Seals(federation.Scenario.Rules.Run, resident.Id, incarnation, new Keyring(resident.Id, randomness, federation.Signatures));
        _work = new NodeWork(this, federation, _seals.Book, randomness, federation.NewLink($"{resident.Name} uploads {session}"), held);
        if (memory.Agreed is { } agreed)
        {
            _work.Vectors.Inherit(held!, agreed.Spec.Round);
        }

        _inbox = new Inbox(() => IsAlive);
        _clock = new HostClock(federation.Events);
        _alarm = new Alarm(federation.Events, _clock, () => Deliver(() => Step(new NodeInput.Tick())));
    }

    public Resident Resident { get; }

    public Incarnation Incarnation { get; }

    public Nonce StandingNonce { get; }

    public bool FixesParties => _federation.Scenario.Parties?.Policy == PartyLossPolicy.Wait
        && _federation.Scenario is { Rules.OnPartyLost: PartyLossPolicy.Wait } or { Evil: not null }
        && _federation.Scenario.Job?.AnnouncesFixedPartiesTo(Resident.Site) != false;

    /// <summary>Whether the session has its site's record of earlier jobs.</summary>
    public bool KeepsRecord { get; }

    public bool IsAlive { get; private set; } = true;

    public LeaderSet? Leaders => _machine.Leaders;

    public Slot? OwnSlot => _machine.OwnSlot;

    public NodeMemory Memory => _machine.Memory;

    public NodeVectors Vectors => _work.Vectors;

    public ChannelBook<PairKeys> Channels => _seals.Book;

    public Link Uploads => _work.Uploads;

    /// <summary>The stream to the coordinator, or null while it is broken.</summary>
    public ControlStream? Control { get; set; }

    public void Die()
    {
        IsAlive = false;
        _work.Uploads.Cut();
        _work.EndRound();
        _alarm.Set(null);
        _inbox.Clear();
    }

    /// <summary>The process stands still; what comes in waits.</summary>
    public void Freeze() => _inbox.Freeze();

    public void Thaw() => _inbox.Thaw(() =>
    {
        if (_machine.NextDeadline <= _clock.Now)
        {
            Step(new NodeInput.Tick());
        }
    });

    public void JumpClock(TimeSpan forward)
    {
        _clock.Jump(forward);
        _alarm.SetAnew();
    }

    /// <summary>Everything that reaches this session comes this way: not at all once it is over, and later while the process is frozen.</summary>
    public void Deliver(Action arrive) => _inbox.Deliver(arrive);

    /// <summary>After some work of this process's own.</summary>
    public void After(TimeSpan delay, Action action) => _federation.Events.After(delay, () => Deliver(action));

    /// <summary>From the coordinator, whose signature verifies; a replacement counts only with the signatures of those it says have agreed.</summary>
    public void Hear(ServerMessage message) => Deliver(() =>
    {
        if (message is ServerMessage.Replaced m && Channels.Unsigned(m.Agreements) is not null)
        {
            return;
        }

        if (_isPromisedFixedParties && message is ServerMessage.RoundOpened opened)
        {
            message = opened with { Spec = opened.Spec with { HasFixedParties = true } };
        }

        Step(new NodeInput.FromServer(_federation.Scenario.Code?.As(message, Resident) ?? message));
    });

    /// <summary>A frame from another node, or from this one: a leader is a party too.</summary>
    public void Receive(NodeId sender, PeerFrame frame) => Deliver(() =>
    {
        switch (frame)
        {
            case PeerFrame.Recommended m:
                Step(new NodeInput.PeerRecommended(sender, m.Term));
                break;
            case PeerFrame.Answered m:
                Channels.Accept(sender, m.Answer);
                break;
            case PeerFrame.Sealed m when _seals.Opens(sender, m):
                Promise.Require(
                    _federation.Evil?.IsMoved(m) != true, $"P7: {Resident.Name} opens a {m.Context.Kind} that was moved from another place");
                Open(sender, m);
                break;
        }
    });

    public void Step(NodeInput input)
    {
        _own.Enqueue(input);
        if (_stepping)
        {
            return;
        }

        _stepping = true;
        while (_own.TryDequeue(out var next))
        {
            StepOnce(next);
        }

        _stepping = false;
        _alarm.Set(_machine.NextDeadline);
    }

    /// <summary>Seals and sends; a message to a slot or party without a channel goes nowhere.</summary>
    public void Send(Slot slot, NodeId? party, SealedContent content)
    {
        if (_seals.Seal(slot, party, content) is var (receiver, frame))
        {
            _federation.Promises.OnSealed(this, receiver, frame);
            _federation.Relay(this, receiver, frame);
        }
    }

    private void StepOnce(NodeInput input)
    {
        _federation.Note(Resident.Name, input);
        var before = _machine.Memory;
        _machine.Step(input, _clock.Now, _effects);
        _federation.Promises.AfterStep(this, input, before, _effects);
        foreach (var effect in _effects)
        {
            _federation.Note(Resident.Name, effect);
            _federation.Promises.OnNode(this, effect);
            Execute(effect);
        }

        _effects.Clear();
    }

    private void Open(NodeId sender, PeerFrame.Sealed frame)
    {
        switch (frame.Content)
        {
            case SealedContent.Said { Message: PeerMessage.Confirm { Nonce: { } nonce } confirm } when frame.ToHolder:
                Channels.KeepNonce(sender, nonce);
                Step(new NodeInput.FromParty(sender, confirm));
                break;
            case SealedContent.Vector m when frame.ToHolder && _work.Vectors.HoldVector(sender, m):
                Step(new NodeInput.VectorHeld(sender, m.Round));
                break;
            case SealedContent.Seed m when frame.ToHolder && _work.Vectors.HoldSeed(sender, m):
                Step(new NodeInput.SeedHeld(sender, m.Round, m.Nonce));
                break;
            case SealedContent.Said { Message: PeerMessage.DigestShare m } when !Channels.IsSigned(sender, m.Digest):
                break;
            case SealedContent.Said m when frame.ToHolder:
                Step(new NodeInput.FromParty(sender, m.Message));
                break;
            case SealedContent.Said m:
                Step(new NodeInput.FromHolder(frame.Context.Slot, m.Message));
                break;
        }
    }

    private void Execute(NodeEffect effect)
    {
        switch (effect)
        {
            case NodeEffect.Tell m:
                Tell(m.Message);
                break;
            case NodeEffect.RecommendToPeers m:
                foreach (var peer in _federation.Population.Residents.Where(r => r != Resident))
                {
                    _federation.Relay(this, peer.Id, new PeerFrame.Recommended(m.Term));
                }

                break;
            case NodeEffect.ToHolder m:
                Send(m.Slot, null, new SealedContent.Said(m.Message));
                break;
            case NodeEffect.ToParty m when _machine.OwnSlot is { } own:
                Send(own, m.Party, new SealedContent.Said(m.Message));
                break;
            case NodeEffect.StoreParties m:
                Resident.StoredParties = m.Digest;
                Resident.Site?.Digests.Add(_federation.Scenario.Rules.Run, new StoredDigest(m.Digest, Resident.Site.IsUpgraded));
                break;
            case NodeEffect.RecordSites m:
                Resident.Site?.Entries.Add(m.Set);
                _federation.Scenario.Groups?.History.OnRecorded(Resident.Id, m.Set);
                break;
            case NodeEffect.PrepareUpdate m:
                Resident.Site?.BeforeAnswer(_federation.Scenario.Job!, m.Spec);
                _work.Do(effect);
                break;
            case NodeEffect.SeatLeaders m:
                Channels.Seat(m.Leaders, _work.Vectors.Open is not null);
                break;
            case NodeEffect.OfferKeys m:
                Tell(new NodeMessage.OfferMade(Channels.Offer(m.Leaders, m.Slot, m.FirstRound)));
                break;
            case NodeEffect.AnswerOffers m:
                Answer(m.Offers);
                break;
            case NodeEffect.SignDigest m:
                _federation.Signatures.Sign(Resident.Id, m.Digest.Statement());
                Step(new NodeInput.DigestSigned(new SignedDigest(_machine.OwnSlot!.Value, m.Digest, default)));
                break;
            case NodeEffect.SignReplacement m:
                Sign(m);
                break;
            default:
                _work.Do(effect);
                break;
        }
    }

    private void Tell(NodeMessage message)
    {
        if (Control is { } stream)
        {
            var server = _federation.Server;
            var link = message is NodeMessage.BeatAnswered ? stream.BeatUp : stream.Up;
            _federation.SendOnStream(stream, link, () => server.Hear(stream, message));
        }
    }

    private void Answer(ImmutableArray<SignedOffer> offers)
    {
        foreach (var offer in offers)
        {
            if (Channels.Answer(offer).Answer is { } answer)
            {
                _federation.Promises.OnAnswered(this, offer.Offer);
                _federation.Relay(this, offer.Offer.Holder, new PeerFrame.Answered(answer));
                Send(offer.Offer.Slot, null, new SealedContent.Said(new PeerMessage.Confirm { Nonce = StandingNonce }));
            }
        }
    }

    private void Sign(NodeEffect.SignReplacement asked)
    {
        if (Channels.Judge(asked.Offer) is null)
        {
            _federation.Signatures.Sign(Resident.Id, asked.Replacement.Statement());
            Step(new NodeInput.ReplacementSigned(new SignedReplacement(_machine.OwnSlot!.Value, asked.Replacement, default)));
        }
    }
}
