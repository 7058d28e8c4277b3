namespace DemoFl.Protocol;

/// <summary>A node's channels as a leader: its offer, the accepted answers and one channel per party.</summary>
internal sealed class PartyChannels<TKeys>(IKeyring<TKeys> keyring) : IDisposable
    where TKeys : class, IChannelKeys
{
    private readonly Dictionary<NodeId, PeerChannel<TKeys>> _parties = [];
    private readonly Dictionary<NodeId, int> _counts = [];
    private readonly Dictionary<NodeId, Nonce> _nonces = [];
    private readonly HashSet<Hash256> _answers = [];
    private IHalfKey<TKeys>? _key;
    private KeyOffer? _offer;

    /// <summary>The offer's encoding and hash, computed once for all answers.</summary>
    private (byte[] Bytes, Hash256 Hash) _offered;

    public PeerChannel<TKeys>? Find(NodeId party) => _parties.GetValueOrDefault(party);

    /// <summary>Keeps the first standing nonce of a party's present channel.</summary>
    public void KeepNonce(NodeId party, Nonce nonce) => _nonces.TryAdd(party, nonce);

    public Nonce? NonceOf(NodeId party) => _nonces.TryGetValue(party, out var nonce) ? nonce : null;

    /// <summary>Starts a seat with a fresh key and erases the previous seat's state.</summary>
    public SignedOffer Offer(Func<ReadOnlyMemory<byte>, KeyOffer> offer)
    {
        Dispose();
        _key = keyring.Create(offers: true);
        _offer = offer(_key.PublicKey) with { EncapsulationKey = _key.EncapsulationKey };
        byte[] statement = _offer.Statement();
        _offered = (statement, Hash256.Of(statement));
        return new SignedOffer(_offer, keyring.Own, keyring.Sign(KeyOffer.Domain, statement));
    }

    /// <summary>
    /// Erases the seat unless it is in the leader set. A new seat is kept, because parties may answer before the leader learns that it is
    /// seated.
    /// </summary>
    public void Seat(LeaderSet leaders)
    {
        if (_offer is { } offer && !leaders.Seats.Contains(offer.Seat))
        {
            Dispose();
        }
    }

    public string? Accept(NodeId sender, SignedAnswer signed)
    {
        var answer = signed.Answer;
        if (_offer is null || _key is null || answer.OfferHash != _offered.Hash)
        {
            return "it answers another offer than this node's";
        }

        byte[] statement = answer.Statement();
        var hash = Hash256.Of(statement);
        int taken = _counts.GetValueOrDefault(sender);
        string? objection = ObjectionTo(sender, answer, hash, taken)
            ?? keyring.Objection(sender, signed.Signer, KeyAnswer.Domain, statement, signed.Signature);
        if (objection is not null)
        {
            return objection;
        }

        if (_key.Agree(_offer, answer, KeyAnswer.Transcript(_offered.Bytes, statement), asHolder: true) is not { } keys)
        {
            return ChannelBook.NoKey;
        }

        _answers.Add(hash);
        _counts[sender] = taken + 1;
        Find(sender)?.Keys.Dispose();
        _nonces.Remove(sender);
        _parties[sender] = new PeerChannel<TKeys>(keys, sender, _offer.Seat, signed.Signer.PublicKey);
        return null;
    }

    public void CloseRound(Round round) => _parties.Erase(c => !c.Close(round));

    /// <summary>Erases the seat: its key, its offer, its parties.</summary>
    public void Dispose()
    {
        _parties.Erase();
        _answers.Clear();
        _counts.Clear();
        _nonces.Clear();
        _key?.Dispose();
        _key = null;
        _offer = null;
    }

    private string? ObjectionTo(NodeId sender, KeyAnswer answer, Hash256 hash, int taken)
    {
        if (answer.Party != sender)
        {
            return "it is another node's answer";
        }

        if (_answers.Contains(hash))
        {
            return "it has been taken already";
        }

        if (taken == ChannelBook.MaxAnswersOfOne)
        {
            return $"more than {taken} answers of that node were taken for this seat";
        }

        if (_answers.Count == ChannelBook.MaxAnswers)
        {
            return $"more than {ChannelBook.MaxAnswers} answers were taken for this seat";
        }

        return null;
    }
}
