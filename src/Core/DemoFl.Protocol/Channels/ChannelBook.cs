namespace DemoFl.Protocol;

/// <summary>Limits on the key answers that a node accepts.</summary>
internal static class ChannelBook
{
    /// <summary>Maximum key answers that a leader accepts per seat, including those of rejoining parties.</summary>
    public const int MaxAnswers = 4 * RoundSpec.MaxParticipants;

    /// <summary>Maximum key answers per party, one per join, so that no party can exhaust the seat's limit.</summary>
    public const int MaxAnswersOfOne = 256;

    internal const string NoKey = "its ECDH key is invalid, or its ML-KEM ciphertext is missing or invalid";
    internal const string NoEncapsulationKey = "its ML-KEM-768 key is invalid";
}

/// <summary>
/// A node's pairwise channels: one per slot as a party, and one per party as a leader (DESIGN section 5). Defines key agreement checks, the
/// associated data of sealed messages, mask assignment and key lifetimes. Never sees key bytes. Not thread-safe.
/// </summary>
/// <param name="run">The run.</param>
/// <param name="self">This node.</param>
/// <param name="incarnation">Identifies this start of the node's process.</param>
/// <param name="keyring">The node's keys and trust policy.</param>
internal sealed class ChannelBook<TKeys>(RunId run, NodeId self, Incarnation incarnation, IKeyring<TKeys> keyring) : IDisposable
    where TKeys : class, IChannelKeys
{
    private readonly SlotChannels<TKeys> _slots = new();
    private readonly PartyChannels<TKeys> _parties = new(keyring);

    /// <summary>The current leader set; null before the first election.</summary>
    public LeaderSet? Leaders { get; private set; }

    /// <summary>
    /// Installs a leader set. Channels of unchanged seats are kept, including this node's own offer and party channels; all others are
    /// erased. During a round, channels to replaced leaders are retained until it closes.
    /// </summary>
    public void Seat(LeaderSet leaders, bool roundIsOpen)
    {
        _slots.Seat(leaders, roundIsOpen);
        _parties.Seat(leaders);
        Leaders = leaders;
    }

    /// <summary>Creates a signed offer with an ephemeral key for this node's slot.</summary>
    public SignedOffer Offer(LeaderSet leaders, Slot slot, Round firstRound) =>
        _parties.Offer(key => new KeyOffer(run, leaders.Term, slot, self, incarnation, firstRound, key));

    /// <summary>Authenticates an offer; returns the error, or null.</summary>
    public string? Judge(SignedOffer signed) => Judge(signed, signed.Offer.Statement());

    /// <summary>Authenticates and answers an offer, or returns the error. A second offer never resets a channel.</summary>
    public (SignedAnswer? Answer, string? Objection) Answer(SignedOffer signed)
    {
        var offer = signed.Offer;
        byte[] answered = offer.Statement();
        string? objection;
        if (Leaders is null || offer.Run != run || !Leaders.Seats.Contains(offer.Seat))
        {
            objection = "it is not by a seat of the current leader set";
        }
        else if (_slots.Find(offer.Slot) is not null)
        {
            objection = "an offer of that slot has been answered already";
        }
        else
        {
            objection = Judge(signed, answered);
        }

        if (objection is not null)
        {
            return (null, objection);
        }

        using var key = keyring.Create(offers: false);
        if (key.Encapsulate(offer.EncapsulationKey) is not { } ciphertext)
        {
            return (null, ChannelBook.NoEncapsulationKey);
        }

        var answer = new KeyAnswer(Hash256.Of(answered), self, incarnation, key.PublicKey) { Ciphertext = ciphertext };
        byte[] statement = answer.Statement();
        if (key.Agree(offer, answer, KeyAnswer.Transcript(answered, statement), asHolder: false) is not { } keys)
        {
            return (null, ChannelBook.NoKey);
        }

        _slots.Add(new PeerChannel<TKeys>(keys, offer.Holder, offer.Seat, signed.Signer.PublicKey));
        return (new SignedAnswer(answer, keyring.Own, keyring.Sign(KeyAnswer.Domain, statement)), null);
    }

    /// <summary>
    /// Accepts a party's answer to this node's offer, or returns the error. A rejoining party answers with a fresh key and gets a fresh
    /// channel; a replayed answer never resets one.
    /// </summary>
    public string? Accept(NodeId sender, SignedAnswer signed) => _parties.Accept(sender, signed);

    /// <summary>Keeps the standing nonce with which a party has confirmed its channel.</summary>
    public void KeepNonce(NodeId party, Nonce nonce) => _parties.KeepNonce(party, nonce);

    /// <summary>The standing nonce that a party has confirmed its channel with; null if its mask of a round cannot be derived.</summary>
    public Nonce? NonceOf(NodeId party, Round round) => ToParty(party)?.Keys.Reaches(round) == true ? _parties.NonceOf(party) : null;

    /// <summary>The channel to a slot's current leader.</summary>
    public PeerChannel<TKeys>? ToHolder(Slot slot) => _slots.Find(slot);

    /// <summary>The channel to a party of this node's slot.</summary>
    public PeerChannel<TKeys>? ToParty(NodeId party) => _parties.Find(party);

    /// <summary>Verifies a digest from a party or another leader against the identity key authenticated at key agreement.</summary>
    public bool IsSigned(NodeId sender, SignedDigest signed) =>
        IsSigned(ToParty(sender), RoundDigest.Domain, signed.Digest.Statement(), signed.Signature);

    /// <summary>The first slot whose approval of a replacement lacks its current leader's signature; null if all are valid.</summary>
    public Slot? Unsigned(IEnumerable<SignedReplacement> agreements) =>
        agreements.FirstOrDefault(a => !IsSigned(ToHolder(a.Signer), Replacement.Domain, a.Replacement.Statement(), a.Signature))?.Signer;

    /// <summary>
    /// The associated data for an outgoing message, in the given round or else the channel's oldest. Null if that round's keys are
    /// unavailable.
    /// </summary>
    public SealContext? PlaceOf(PeerChannel<TKeys> channel, SealedKind kind, Round? round, Attempt attempt)
    {
        var at = round ?? channel.Keys.Oldest;
        Term term;
        if (SealContext.BelongsToRound(kind))
        {
            term = default;
        }
        else if (kind == SealedKind.Confirm)
        {
            term = channel.Seat.Since;
        }
        else
        {
            term = Leaders!.Term;
        }

        return channel.Keys.Reaches(at) ? new SealContext(run, term, at, attempt, self, channel.Peer, channel.Seat.Slot, kind) : null;
    }

    /// <summary>
    /// Finds the channel for an incoming message, or returns the error. Messages of past terms are rejected. Later terms are accepted,
    /// because the sender may learn of a new term before this node does.
    /// </summary>
    public (PeerChannel<TKeys>? Channel, string? Objection) Find(SealContext place, bool toHolder)
    {
        var channel = toHolder ? ToParty(place.Sender) : ToHolder(place.Slot);
        if (channel is null || channel.Peer != place.Sender || channel.Seat.Slot != place.Slot)
        {
            return (null, "there is no channel with that node for that slot");
        }

        bool isOver =
            place.Kind == SealedKind.Confirm
                ? place.Term != channel.Seat.Since
                : !SealContext.BelongsToRound(place.Kind) && place.Term < Leaders?.Term;
        return isOver ? (null, $"it belongs to term {place.Term}, which is over") : (channel, null);
    }

    /// <summary>This party's masks for a nonce, one per leader; null if keys with any leader are missing.</summary>
    public IReadOnlyList<PairMask<TKeys>>? OwnMasks(RoundOrder order, LeaderSet? leaders, Nonce nonce)
    {
        var masks = leaders?.Seats.Select(s => OwnMask(s.Slot, order, leaders, nonce)).ToArray() ?? [];
        return masks.Any(m => m is null) ? null : [.. masks.OfType<PairMask<TKeys>>()];
    }

    /// <summary>
    /// This party's mask for a slot's leader in <paramref name="leaders"/>, even if since replaced; null if the keys are missing or erased.
    /// </summary>
    public PairMask<TKeys>? OwnMask(Slot slot, RoundOrder order, LeaderSet leaders, Nonce nonce) =>
        Mask(_slots.Find(leaders.Seats[slot.Index]), order, leaders, nonce);

    /// <summary>Leader side: a party's mask for this node's slot.</summary>
    public PairMask<TKeys>? MaskOf(NodeId party, RoundOrder order, LeaderSet leaders, Nonce nonce) =>
        Mask(ToParty(party), order, leaders, nonce);

    /// <summary>
    /// The seed material shared with the previous and next leaders for three-party computation; null if keys with either are missing.
    /// </summary>
    public (PairMask<TKeys> Previous, PairMask<TKeys> Next)? JointPairs(
        RoundOrder order,
        LeaderSet leaders,
        Slot own,
        Attempt attempt,
        IReadOnlyList<(NodeId Party, Nonce Nonce)> parties
    )
    {
        int count = leaders.Seats.Length;
        var previous = leaders.Seats[(own.Index + count - 1) % count];
        var next = leaders.Seats[(own.Index + 1) % count];
        return Pair(ToParty(previous.Holder), own) is { } before && Pair(_slots.Find(next), next.Slot) is { } after
            ? (before, after)
            : null;

        PairMask<TKeys>? Pair(PeerChannel<TKeys>? channel, Slot later)
        {
            if (channel is null || !channel.Keys.Reaches(order.Round))
            {
                return null;
            }

            byte[] context = JointContext.Statement(order, leaders, attempt, later, parties);
            return new PairMask<TKeys>(channel.Keys, channel.Seat, context);
        }
    }

    /// <summary>Ratchets every confirmed channel past a round and erases the channels retained for it.</summary>
    public void CloseRound(Round round)
    {
        _slots.CloseRound(round);
        _parties.CloseRound(round);
    }

    /// <summary>Erases all keys.</summary>
    public void Dispose()
    {
        _slots.Dispose();
        _parties.Dispose();
    }

    private string? Judge(SignedOffer signed, byte[] statement) =>
        signed.Offer.Run != run
            ? "it is of another run"
            : keyring.Objection(signed.Offer.Holder, signed.Signer, KeyOffer.Domain, statement, signed.Signature);

    private bool IsSigned(PeerChannel<TKeys>? by, string domain, byte[] statement, ReadOnlyMemory<byte> signature) =>
        by is not null && keyring.Verify(by.Peer, by.PublicKey, domain, statement, signature);

    private static PairMask<TKeys>? Mask(PeerChannel<TKeys>? channel, RoundOrder order, LeaderSet leaders, Nonce nonce)
    {
        if (channel is null || !channel.Keys.Reaches(order.Round))
        {
            return null;
        }

        var slot = channel.Seat.Slot;
        bool keepsVector = order.Delivery.KeeperOf(nonce, leaders) == slot;
        byte[]? context = keepsVector ? null : MaskContext.Statement(order.Run, order.Round, slot, nonce, leaders.Digest, order.Digest);
        return new PairMask<TKeys>(channel.Keys, channel.Seat, context);
    }
}
