using System.Security.Cryptography;
using DemoFl.Identity;
using DemoFl.Learning;
using DemoFl.Node.Sealing;
using DemoFl.Protocol;
using DemoFl.Sharing;
using DemoFl.Wire;

namespace DemoFl.Lab.Attack;

/// <summary>
/// One node of the attacked round: the product's own machine, channels, training, encoding and masks, with this process for a network. It keeps
/// what an honest node erases when the round closes, so that an adversary can be given all that it ever held. Not thread-safe.
/// </summary>
internal sealed class Participant : IDisposable
{
    private readonly IdentityKey _identity = IdentityKey.Create();
    private readonly AttackedRound _round;
    private readonly LocalTrainer _trainer;
    private readonly NodeMachine _machine;
    private readonly NodeChannels _channels;
    private readonly Holdings _holdings = new();
    private RoundOrder? _spec;

    public Participant(string name, bool canLead, AttackedRound round, LocalTrainer trainer)
    {
        (Name, CanLead, _round, _trainer) = (name, canLead, round, trainer);
        Id = new NodeId(new Hash256(_identity.Id.Span));
        Incarnation = new Incarnation(BitConverter.ToUInt128(RandomNumberGenerator.GetBytes(16)));
        ulong entropy = BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong)));
        _machine = new NodeMachine(new NodeSettings(round.Run, Id, Incarnation, canLead, new NodePolicy()), entropy);
        _channels = new NodeChannels(new Keyring(name, _identity, default, new FirstUseTrust(), TimeProvider.System), Incarnation, round.Run);
    }

    public string Name { get; }

    public NodeId Id { get; }

    public Incarnation Incarnation { get; }

    public bool CanLead { get; }

    /// <summary>This party's update, once it is made.</summary>
    public OwnUpdate? Update { get; private set; }

    /// <summary>As a leader: the share that this node holds of a party.</summary>
    public RingVector ShareOf(NodeId party)
    {
        var share = Rings.Zero(_spec!);
        _holdings.AddShare(party, share, new RingVector(RingWidth.Bits64, Lanes.Count));
        return share;
    }

    /// <summary>As a leader in the rotating layout: this node has a party's whole vector.</summary>
    public bool Keeps(NodeId party) => _holdings.Keeps(party);

    public void Take(NodeInput input)
    {
        var effects = new List<NodeEffect>();
        _machine.Step(input, TimeSpan.Zero, effects);
        if (_machine.NextDeadline is not null)
        {
            _machine.Step(new NodeInput.Tick(), TimeSpan.Zero, effects);
        }

        effects.ForEach(Carry);
    }

    /// <summary>A party's answer to this leader's offer, which must be good.</summary>
    public void Take(NodeId sender, SignedAnswer answer) => Require(_channels.Accept(sender, answer));

    /// <summary>A sealed message, which must open.</summary>
    public void Take(NodeId sender, V1.Sealed message)
    {
        var opened = _channels.Open(sender, message);
        Require(opened.Objection);
        var (context, content) = (opened.Context!, opened.Content!);
        if (context.Kind == SealedKind.VectorPiece)
        {
            if (_holdings.Keep(sender, _spec!, content.VectorPiece))
            {
                Take(new NodeInput.VectorHeld(sender, context.Round));
            }

            return;
        }

        var said = PeerContents.FromContent(content, context);
        Take(message.ToHolder ? new NodeInput.FromParty(sender, said) : new NodeInput.FromHolder(context.Slot, said));
    }

    /// <summary>What this node has against a sealed message; null where it takes it.</summary>
    public string? ObjectionOf(NodeId sender, V1.Sealed message) => _channels.Open(sender, message).Objection;

    /// <summary>Erases the round's keys.</summary>
    public void Close(Round round) => _channels.CloseRound(round);

    public void Dispose()
    {
        _holdings.Dispose();
        _channels.Dispose();
        _identity.Dispose();
    }

    private void Carry(NodeEffect effect)
    {
        switch (effect)
        {
            case NodeEffect.Tell m:
                _round.Tell(Id, m.Message);
                break;
            case NodeEffect.ToHolder m:
                SendToHolder(m.Slot, m.Message);
                break;
            case NodeEffect.ToParty m:
                var (round, attempt) = PeerContents.PlaceOf(m.Message);
                Send(_channels.SealToParty(m.Party, PeerContents.KindOf(m.Message), round, attempt, PeerContents.ToBytes(m.Message)));
                break;
            case NodeEffect.SeatLeaders m:
                _channels.Seat(m.Leaders, roundIsOpen: _spec is not null);
                break;
            case NodeEffect.OfferKeys m:
                _round.Tell(Id, new NodeMessage.OfferMade(_channels.Offer(m.Leaders, m.Slot, m.FirstRound)));
                break;
            case NodeEffect.AnswerOffers m:
                foreach (var offer in m.Offers)
                {
                    var (answer, objection) = _channels.Answer(offer);
                    Require(objection);
                    _round.Send(Id, offer.Offer.Holder, answer!);
                    SendToHolder(offer.Offer.Slot, new PeerMessage.Confirm());
                }

                break;
            case NodeEffect.OpenRound m:
                _spec = m.Spec;
                break;
            case NodeEffect.PrepareUpdate m:
                Update = OwnUpdate.Make((RoundSpec)m.Spec, _round.Start, _trainer, _round.Cancellation);
                var nonce = new Nonce(new Hash256(RandomNumberGenerator.GetBytes(Hash256.Size)));
                _round.Post(this, new NodeInput.UpdatePrepared(m.Spec.Round, nonce));
                break;
            case NodeEffect.MaskUpdate m:
                foreach (byte[] seed in _channels.OwnSeeds(m.Spec, m.Leaders, m.Nonce)!)
                {
                    using var mask = NodeChannels.Taken(seed);
                    Update!.Subtract(mask);
                }

                break;
            case NodeEffect.SubmitVector m:
                Submit(m.Spec, m.Leaders!, m.Nonce);
                break;
            case NodeEffect.HoldMask m when _channels.SeedOf(m.Party, m.Spec, m.Leaders, m.Nonce) is { Length: > 0 } seed:
                _holdings.Hold(m.Party, NodeChannels.Taken(seed));
                break;
            case NodeEffect.SignDigest m:
                byte[] signature = _identity.Sign(RoundDigest.Domain, m.Digest.Statement());
                _round.Post(this, new NodeInput.DigestSigned(new SignedDigest(_machine.OwnSlot!.Value, m.Digest, signature)));
                break;
            case NodeEffect.ReleaseSum m:
                Release(m);
                break;
        }
    }

    private void SendToHolder(Slot slot, PeerMessage message)
    {
        var (round, attempt) = PeerContents.PlaceOf(message);
        Send(_channels.SealToHolder(slot, PeerContents.KindOf(message), round, attempt, PeerContents.ToBytes(message)));
    }

    private void Submit(RoundOrder spec, LeaderSet leaders, Nonce nonce)
    {
        if (spec.Delivery.KeeperOf(nonce, leaders) is not { } slot)
        {
            _round.Upload(new Contribution(Id, nonce.Hash), Update!);
            return;
        }

        foreach (byte[] piece in VectorPieces.Of(Update!))
        {
            Send(_channels.SealToHolder(slot, SealedKind.VectorPiece, spec.Round, default, piece));
        }
    }

    /// <summary>A_j over B: the sum of this leader's shares.</summary>
    private void Release(NodeEffect.ReleaseSum effect)
    {
        var (sum, lanes) = (Rings.Zero(effect.Spec), new RingVector(RingWidth.Bits64, Lanes.Count));
        foreach (var (party, _) in effect.Parties)
        {
            _holdings.AddShare(party, sum, lanes);
        }

        _round.Release(Id, effect.Slot, effect.Attempt, sum, lanes);
    }

    private void Send((NodeId Receiver, V1.PeerFrame Frame)? message) => _round.Send(Id, message!.Value.Receiver, message.Value.Frame.Sealed);

    /// <exception cref="InvalidOperationException">Nobody here is false: this rehearsal would not be the protocol.</exception>
    private static void Require(string? objection)
    {
        if (objection is not null)
        {
            throw new InvalidOperationException($"An honest node's message was rejected: {objection}.");
        }
    }
}
