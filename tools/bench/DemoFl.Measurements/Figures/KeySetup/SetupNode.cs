using System.Security.Cryptography;
using DemoFl.Identity;
using DemoFl.Node.Sealing;
using DemoFl.Wire;

namespace DemoFl.Measurements.Figures.KeySetup;

/// <summary>A node's computation in a key agreement (DESIGN section 5), by the product's own channels and without the network.</summary>
internal sealed class SetupNode(string name) : IDisposable
{
    public static readonly RunId Run = new(1);
    public static readonly Term Term = new(1);

    private static readonly Round FirstRound = new(1);

    private readonly IdentityKey _key = IdentityKey.Create();
    private readonly Incarnation _incarnation = new(BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong))));
    private NodeChannels? _channels;

    public NodeId Id => new(new Hash256(_key.Id.Span));

    public RosterEntry Entry => new(name, _key.PublicKey);

    private NodeChannels Channels => _channels ?? throw new InvalidOperationException("The agreement has not begun.");

    public Seat SeatIn(Slot slot) => new(slot, Id, _incarnation, Term);

    /// <summary>Seats the leaders; there are no channels yet.</summary>
    public void Begin(LeaderSet leaders, ITrustPolicy trust)
    {
        Forget();
        _channels = new NodeChannels(new Keyring(name, _key, default, trust, TimeProvider.System), _incarnation, Run);
        _channels.Seat(leaders, roundIsOpen: false);
    }

    /// <summary>As a leader: fresh keys for its slot, signed.</summary>
    public SignedOffer Offer(LeaderSet leaders) => Channels.Offer(leaders, leaders.SeatOf(Id)!.Slot, FirstRound);

    /// <summary>As a party: verifies an offer, answers it with a fresh key, and seals the first message.</summary>
    public (SignedAnswer Answer, V1.PeerFrame Confirmation) Answer(SignedOffer offer)
    {
        var (answer, objection) = Channels.Answer(offer);
        Require(objection);
        return (answer!, Channels.SealToHolder(offer.Offer.Slot, SealedKind.Confirm, null, default, Confirmation())!.Value.Frame);
    }

    /// <summary>As a leader: verifies an answer, decrypts its first message, and seals the reply.</summary>
    public V1.PeerFrame Accept(SignedAnswer answer, V1.PeerFrame confirmation)
    {
        var party = answer.Answer.Party;
        Require(Channels.Accept(party, answer));
        Require(Channels.Open(party, confirmation.Sealed).Objection);
        return Channels.SealToParty(party, SealedKind.Confirm, null, default, Confirmation())!.Value.Frame;
    }

    /// <summary>As a party: decrypts the reply, which confirms the key in both directions.</summary>
    public void Confirm(NodeId leader, V1.PeerFrame reply) => Require(Channels.Open(leader, reply.Sealed).Objection);

    /// <summary>Erases the session keys; the identity stays.</summary>
    public void Forget()
    {
        _channels?.Dispose();
        _channels = null;
    }

    public void Dispose()
    {
        Forget();
        _key.Dispose();
    }

    private static byte[] Confirmation() => PeerContents.ToBytes(new PeerMessage.Confirm());

    private static void Require(string? objection)
    {
        if (objection is not null)
        {
            throw new InvalidOperationException($"A node is refused, and nobody here is false: {objection}.");
        }
    }
}
