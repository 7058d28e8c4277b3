namespace DemoFl.Protocol;

/// <summary>Bounds on what a node takes from others for its channels.</summary>
public static class ChannelBook
{
    /// <summary>Answers that a holder takes for one seat: its parties', and those of parties that joined again.</summary>
    public const int MaxAnswers = 4 * RoundSpec.MaxParticipants;

    /// <summary>Of these, from one party: it has joined so many times. Nobody takes the room of those that have yet to come.</summary>
    public const int MaxAnswersOfOne = 256;

    internal const string NoKey = "its key is not a point of the curve, or no secret comes with it";
    internal const string NoEncapsulationKey = "its second key is not one of ML-KEM-768";
}

/// <summary>
/// All pair channels of a node: as a party, one per slot; as a holder, one per party of its slot (DESIGN section 5). Says who may make one, what a sealed message is
/// bound to, who owes whom which mask, and when keys end; it never sees a key's bytes. Not thread-safe.
/// </summary>
/// <param name="run">The run.</param>
/// <param name="self">This node.</param>
/// <param name="incarnation">The life of its process.</param>
/// <param name="keyring">Its keys and its judgement.</param>
/// <param name="hybridOnly">Whether channels of the classical suite are refused, also with nodes that know no other.</param>
public sealed class ChannelBook<TKeys>(RunId run, NodeId self, Incarnation incarnation, IKeyring<TKeys> keyring, bool hybridOnly = false) : IDisposable
    where TKeys : class, IChannelKeys
{
    private readonly SlotChannels<TKeys> _slots = new();
    private readonly PartyChannels<TKeys> _parties = new(keyring);

    /// <summary>Who leads, as seated last; null before the first leaders.</summary>
    public LeaderSet? Leaders { get; private set; }

    /// <summary>
    /// These lead now. Channels of seats that stay as they are are kept, with this node's own offer and its parties' channels if its seat does; all
    /// others are erased. In an open round, those to holders are set aside until it closes.
    /// </summary>
    public void Seat(LeaderSet leaders, bool roundIsOpen)
    {
        _slots.Seat(leaders, roundIsOpen);
        _parties.Seat(leaders);
        Leaders = leaders;
    }

    /// <summary>A fresh key for the slot this node took.</summary>
    public SignedOffer Offer(LeaderSet leaders, Slot slot, Round firstRound) =>
        _parties.Offer(key => new KeyOffer(run, leaders.Term, slot, self, incarnation, firstRound, key));

    /// <summary>What a party has against the maker of an offer, or null.</summary>
    public string? Judge(SignedOffer signed) => Judge(signed, StatementOf(signed.Offer));

    /// <summary>Answers an offer after judging who made it; what is wrong with it otherwise. A second offer never resets a channel.</summary>
    public (SignedAnswer? Answer, string? Objection) Answer(SignedOffer signed)
    {
        var offer = signed.Offer;
        byte[] answered = StatementOf(offer);
        string? objection = Leaders is null || offer.Run != run || !Leaders.Seats.Contains(offer.Seat) ? "it is not by a seat of the current leader set"
            : _slots.Find(offer.Slot) is not null ? "an offer of that slot has been answered already"
            : Judge(signed, answered);
        if (objection is not null)
        {
            return (null, objection);
        }

        using var key = keyring.Create(offers: false);
        if ((IsHybrid(offer) ? key.Encapsulate(offer.EncapsulationKey) : default(ReadOnlyMemory<byte>)) is not { } ciphertext)
        {
            return (null, ChannelBook.NoEncapsulationKey);
        }

        var answer = new KeyAnswer(Hash256.Of(answered), self, incarnation, key.PublicKey) { Ciphertext = ciphertext };
        byte[] statement = answer.Statement();
        if (key.Agree(offer, answer, KeyAnswer.Transcript(answered, statement), asHolder: false) is not { } keys)
        {
            return (null, ChannelBook.NoKey);
        }

        _slots.Add(new PeerChannel<TKeys>(keys, offer.Holder, offer.Seat, signed.Signer.PublicKey) { IsHybrid = answer.IsHybrid });
        return (new SignedAnswer(answer, keyring.Own, keyring.Sign(KeyAnswer.Domain, statement)), null);
    }

    /// <summary>
    /// Takes a party's answer to this node's offer, or says what is wrong with it. A party that joins again answers again, with a fresh key, and gets a fresh channel;
    /// an answer that was taken before, replayed, never resets one.
    /// </summary>
    public string? Accept(NodeId sender, SignedAnswer signed) => _parties.Accept(sender, signed);

    /// <summary>
    /// What is wrong with a channel by its peer's first message, or null. Two that know the hybrid suite have agreed under the classical one only if somebody has kept the
    /// hybrid offer back: a server of the first release, or one that records for later. They close the channel and begin again, from the offer that the holder seals to the party.
    /// </summary>
    /// <remarks>The host sends a holder's last word, then calls <see cref="Close"/>.</remarks>
    public ChannelFault? Hear(PeerChannel<TKeys> channel, bool toHolder, PeerMessage.Confirm said) => (channel.IsHybrid, !said.IsClassical && keyring.KnowsHybrid) switch
    {
        (true, _) => null,
        (_, true) => new ChannelFault("the hybrid offer was kept back", toHolder ? _parties.Published : said.Offer is { Offer.IsHybrid: true } whole ? whole : null),
        _ => hybridOnly ? new ChannelFault("the node's release does not know the hybrid suite", null) : null,
    };

    /// <summary>Erases a channel.</summary>
    public void Close(PeerChannel<TKeys> channel)
    {
        _slots.Close(channel);
        _parties.Close(channel);
    }

    /// <summary>The channel to the present holder of a slot.</summary>
    public PeerChannel<TKeys>? ToHolder(Slot slot) => _slots.Find(slot);

    /// <summary>The channel to a party of this node's slot.</summary>
    public PeerChannel<TKeys>? ToParty(NodeId party) => _parties.Find(party);

    /// <summary>Whether a party, or another leader, signed this digest, by the key that was judged when its channel was made.</summary>
    public bool IsSigned(NodeId sender, SignedDigest signed) => IsSigned(ToParty(sender), RoundDigest.Domain, signed.Digest.Statement(), signed.Signature);

    /// <summary>The first slot whose agreement to a replacement is not signed by its present holder; null when all are.</summary>
    public Slot? Unsigned(IEnumerable<SignedReplacement> agreements) =>
        agreements.FirstOrDefault(a => !IsSigned(ToHolder(a.Signer), Replacement.Domain, a.Replacement.Statement(), a.Signature))?.Signer;

    /// <summary>The place that a message of this node is sealed for, in a round or wherever the channel is; null where its keys do not reach there, or it is not settled.</summary>
    public SealContext? PlaceOf(PeerChannel<TKeys> channel, SealedKind kind, Round? round, Attempt attempt)
    {
        if (!channel.Carries(kind))
        {
            return null;
        }

        var at = round ?? channel.Keys.Oldest;
        var term = SealContext.BelongsToRound(kind) ? default : kind == SealedKind.Confirm ? channel.Seat.Since : Leaders!.Term;
        return channel.Keys.Reaches(at) ? new SealContext(run, term, at, attempt, self, channel.Peer, channel.Seat.Slot, kind) : null;
    }

    /// <summary>
    /// The channel under which a message may open that says to belong here; why not otherwise. Messages of a term that is over count no more. Those of a later one
    /// do: its word may reach the sender's control stream before it reaches this node's.
    /// </summary>
    public (PeerChannel<TKeys>? Channel, string? Objection) Find(SealContext place, bool toHolder)
    {
        var channel = toHolder ? ToParty(place.Sender) : ToHolder(place.Slot);
        if (channel is null || channel.Peer != place.Sender || channel.Seat.Slot != place.Slot)
        {
            return (null, "there is no channel with that node for that slot");
        }

        if (!channel.Carries(place.Kind))
        {
            return (null, "it comes before its sender has said which suites it knows");
        }

        bool isOver = place.Kind == SealedKind.Confirm ? place.Term != channel.Seat.Since : !SealContext.BelongsToRound(place.Kind) && place.Term < Leaders?.Term;
        return isOver ? (null, $"it belongs to term {place.Term}, which is over") : (channel, null);
    }

    /// <summary>What a vector with this nonce leaves under, leader by leader; null where there are no keys with one of them.</summary>
    public IReadOnlyList<PairMask<TKeys>>? OwnMasks(RoundOrder order, LeaderSet? leaders, Nonce nonce)
    {
        var masks = leaders?.Seats.Select(s => OwnMask(s.Slot, order, leaders, nonce)).ToArray() ?? [];
        return masks.Any(m => m is null) ? null : [.. masks.OfType<PairMask<TKeys>>()];
    }

    /// <summary>Of these, that of who held a slot in <paramref name="leaders"/>, were it replaced since or not; null where there are no keys with it, or no more.</summary>
    public PairMask<TKeys>? OwnMask(Slot slot, RoundOrder order, LeaderSet leaders, Nonce nonce) =>
        Mask(_slots.Find(leaders.Seats[slot.Index]), order, leaders, nonce);

    /// <summary>The same as the holder of this node's slot has it.</summary>
    public PairMask<TKeys>? MaskOf(NodeId party, RoundOrder order, LeaderSet leaders, Nonce nonce) => Mask(ToParty(party), order, leaders, nonce);

    /// <summary>
    /// What this leader has in common with the one before it and with the next one, for a computation of all three; null where there are no keys with one of them.
    /// </summary>
    public (PairMask<TKeys> Previous, PairMask<TKeys> Next)? JointPairs(RoundOrder order, LeaderSet leaders, Slot own, Attempt attempt, IReadOnlyList<(NodeId Party, Nonce Nonce)> parties)
    {
        int count = leaders.Seats.Length;
        var (previous, next) = (leaders.Seats[(own.Index + count - 1) % count], leaders.Seats[(own.Index + 1) % count]);
        return Pair(ToParty(previous.Holder), own) is { } before && Pair(_slots.Find(next), next.Slot) is { } after ? (before, after) : null;

        PairMask<TKeys>? Pair(PeerChannel<TKeys>? channel, Slot later) => channel is { IsSettled: true } && channel.Keys.Reaches(order.Round)
            ? new PairMask<TKeys>(channel.Keys, channel.Seat, JointContext.Statement(order, leaders, attempt, later, parties))
            : null;
    }

    /// <summary>Steps every confirmed channel past a round, and erases what was set aside for it.</summary>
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

    private bool IsHybrid(KeyOffer offer) => offer.IsHybrid && keyring.KnowsHybrid;

    /// <summary>An offer's bytes in the suite that this node answers it under.</summary>
    private byte[] StatementOf(KeyOffer offer) => IsHybrid(offer) ? offer.HybridStatement() : offer.Statement();

    /// <summary>One signature is enough: that of the hybrid suite is over everything that the other one is over.</summary>
    private string? Judge(SignedOffer signed, byte[] statement) => signed.Offer.Run != run
        ? "it is of another run"
        : keyring.Objection(signed.Offer.Holder, signed.Signer, KeyOffer.Domain, statement, IsHybrid(signed.Offer) ? signed.HybridSignature : signed.Signature);

    private bool IsSigned(PeerChannel<TKeys>? by, string domain, byte[] statement, ReadOnlyMemory<byte> signature) =>
        by is not null && keyring.Verify(by.Peer, by.PublicKey, domain, statement, signature);

    private static PairMask<TKeys>? Mask(PeerChannel<TKeys>? channel, RoundOrder order, LeaderSet leaders, Nonce nonce)
    {
        if (channel is not { IsSettled: true } || !channel.Keys.Reaches(order.Round))
        {
            return null;
        }

        var slot = channel.Seat.Slot;
        return new PairMask<TKeys>(channel.Keys, channel.Seat, order.Delivery.KeeperOf(nonce, leaders) == slot
            ? null
            : MaskContext.Statement(order.Run, order.Round, slot, nonce, leaders.Digest, order.Digest));
    }
}
