using System.Security.Cryptography;
using DemoFl.Channels;
using DemoFl.Sharing;
using DemoFl.V1;
using DemoFl.Wire;

namespace DemoFl.Node.Sealing;

/// <summary>
/// A node's pairwise channels and their keys: seals and opens messages, and derives mask seeds. Thread-safe; calls are serialised.
/// </summary>
/// <param name="keyring">The node's keys and trust policy.</param>
/// <param name="incarnation">Identifies this start of the node's process.</param>
/// <param name="run">The run.</param>
internal sealed class NodeChannels(Keyring keyring, Incarnation incarnation, RunId run) : IDisposable
{
    private readonly Lock _gate = new();
    private readonly ChannelBook<PairKeys> _channels = new(run, keyring.Id, incarnation, keyring);

    /// <inheritdoc cref="ChannelBook{TKeys}.Leaders"/>
    public LeaderSet? Leaders => Ask(b => b.Leaders);

    /// <inheritdoc cref="PeerMessage.Confirm.Nonce"/>
    internal Nonce StandingNonce { get; } = new(new Hash256(RandomNumberGenerator.GetBytes(Hash256.Size)));

    /// <inheritdoc cref="ChannelBook{TKeys}.NonceOf"/>
    internal Nonce? NonceOf(NodeId party, Round round) => Ask(b => b.NonceOf(party, round));

    /// <inheritdoc cref="ChannelBook{TKeys}.Seat"/>
    public void Seat(LeaderSet leaders, bool roundIsOpen) => Do(b => b.Seat(leaders, roundIsOpen));

    /// <inheritdoc cref="ChannelBook{TKeys}.Offer"/>
    public SignedOffer Offer(LeaderSet leaders, Slot slot, Round firstRound) => Ask(b => b.Offer(leaders, slot, firstRound));

    /// <inheritdoc cref="ChannelBook{TKeys}.Judge"/>
    public string? Judge(SignedOffer signed) => Ask(b => b.Judge(signed));

    /// <inheritdoc cref="ChannelBook{TKeys}.Answer"/>
    public (SignedAnswer? Answer, string? Objection) Answer(SignedOffer signed) => Ask(b => b.Answer(signed));

    /// <inheritdoc cref="ChannelBook{TKeys}.Accept"/>
    public string? Accept(NodeId sender, SignedAnswer signed) => Ask(b => b.Accept(sender, signed));

    /// <inheritdoc cref="ChannelBook{TKeys}.IsSigned"/>
    public bool IsSigned(NodeId sender, SignedDigest signed) => Ask(b => b.IsSigned(sender, signed));

    /// <inheritdoc cref="ChannelBook{TKeys}.Unsigned"/>
    public Slot? Unsigned(IEnumerable<SignedReplacement> agreements) => Ask(b => b.Unsigned(agreements));

    /// <summary>The slot's current leader; null if there is no channel.</summary>
    public NodeId? HolderOf(Slot slot) => Ask(b => b.ToHolder(slot)?.Peer);

    /// <summary>Seals a message for a slot's leader; null if there is no channel.</summary>
    public (NodeId Receiver, PeerFrame Frame)? SealToHolder(
        Slot slot,
        SealedKind kind,
        Round? round,
        Attempt attempt,
        ReadOnlySpan<byte> content
    )
    {
        using var taken = _gate.EnterScope();
        return Seal(_channels.ToHolder(slot), toHolder: true, kind, round, attempt, content);
    }

    /// <summary>Seals a message from this leader to a party; null if there is no channel.</summary>
    public (NodeId Receiver, PeerFrame Frame)? SealToParty(
        NodeId party,
        SealedKind kind,
        Round? round,
        Attempt attempt,
        ReadOnlySpan<byte> content
    )
    {
        using var taken = _gate.EnterScope();
        return Seal(_channels.ToParty(party), toHolder: false, kind, round, attempt, content);
    }

    /// <summary>Decrypts and authenticates a peer's message, or returns why it was rejected.</summary>
    public OpenedMessage Open(NodeId sender, Sealed message)
    {
        using var taken = _gate.EnterScope();
        var term = new Term(message.Term);
        var round = new Round(message.Round);
        var attempt = Field.Attempt(message.Attempt, "sealed.attempt");
        var slot = Field.Slot(message.Slot, "sealed.slot");
        var place = new SealContext(run, term, round, attempt, sender, keyring.Id, slot, (SealedKind)message.Kind);
        var (channel, objection) = _channels.Find(place, message.ToHolder);
        if (channel is null)
        {
            return OpenedMessage.Refused(objection!);
        }

        if (channel.Keys.TryOpen(place, message, out byte[] plaintext) is not OpenFailure.None and var failure)
        {
            return OpenedMessage.Refused($"it cannot be decrypted ({failure})");
        }

        try
        {
            var content = PeerContents.Parse(plaintext);
            bool isConfirmation = message.ToHolder && place.Kind == SealedKind.Confirm;
            if (isConfirmation && PeerContents.FromContent(content, place) is PeerMessage.Confirm { Nonce: { } nonce })
            {
                _channels.KeepNonce(sender, nonce);
            }

            return new OpenedMessage(content, place, null);
        }
        finally
        {
            CryptographicOperations.ZeroMemory(plaintext);
        }
    }

    /// <summary>The seeds of <see cref="ChannelBook{TKeys}.OwnMasks"/>, which the caller clears.</summary>
    public byte[][]? OwnSeeds(RoundOrder order, LeaderSet? leaders, Nonce nonce)
    {
        using var taken = _gate.EnterScope();
        if (_channels.OwnMasks(order, leaders, nonce) is not { } masks)
        {
            return null;
        }

        // The slot that keeps the vector has no context, and needs no seed.
        var seeded = masks.Where(mask => mask.Context is not null);
        return [.. seeded.Select(mask => Seed(mask, order)!)];
    }

    /// <summary>
    /// The seed of <see cref="ChannelBook{TKeys}.OwnMask"/>, which the caller clears; empty where that slot keeps the vector.
    /// </summary>
    public byte[]? OwnSeed(Slot slot, RoundOrder order, LeaderSet leaders, Nonce nonce) =>
        Ask(b => Seed(b.OwnMask(slot, order, leaders, nonce), order));

    /// <summary>The seed of <see cref="ChannelBook{TKeys}.MaskOf"/>, which the caller clears.</summary>
    public byte[]? SeedOf(NodeId party, RoundOrder order, LeaderSet leaders, Nonce nonce) =>
        Ask(b => Seed(b.MaskOf(party, order, leaders, nonce), order));

    /// <summary>The seeds of <see cref="ChannelBook{TKeys}.JointPairs"/>, which the caller clears.</summary>
    public (byte[] Previous, byte[] Next)? JointSeeds(
        RoundOrder order,
        LeaderSet leaders,
        Slot own,
        Attempt attempt,
        IReadOnlyList<(NodeId Party, Nonce Nonce)> parties
    )
    {
        using var taken = _gate.EnterScope();
        if (_channels.JointPairs(order, leaders, own, attempt, parties) is not var (previous, next))
        {
            return null;
        }

        return (Seed(previous, order)!, Seed(next, order)!);
    }

    /// <summary>Copies the bytes into a mask seed and zeroes the array.</summary>
    public static MaskSeed Taken(byte[] seed)
    {
        var taken = new MaskSeed(seed);
        CryptographicOperations.ZeroMemory(seed);
        return taken;
    }

    /// <inheritdoc cref="ChannelBook{TKeys}.CloseRound"/>
    public void CloseRound(Round round) => Do(b => b.CloseRound(round));

    /// <summary>Erases all keys.</summary>
    public void Dispose() => Do(b => b.Dispose());

    private static byte[]? Seed(PairMask<PairKeys>? mask, RoundOrder order)
    {
        if (mask is null)
        {
            return null;
        }

        return mask.Context is { } context ? mask.Keys.Seed(order.Round, context) : [];
    }

    private (NodeId Receiver, PeerFrame Frame)? Seal(
        PeerChannel<PairKeys>? channel,
        bool toHolder,
        SealedKind kind,
        Round? round,
        Attempt attempt,
        ReadOnlySpan<byte> content
    ) =>
        channel is not null && _channels.PlaceOf(channel, kind, round, attempt) is { } place
            ? (channel.Peer, channel.Keys.Seal(place, toHolder, content))
            : null;

    private T Ask<T>(Func<ChannelBook<PairKeys>, T> question)
    {
        using var taken = _gate.EnterScope();
        return question(_channels);
    }

    private void Do(Action<ChannelBook<PairKeys>> change)
    {
        using var taken = _gate.EnterScope();
        change(_channels);
    }
}
