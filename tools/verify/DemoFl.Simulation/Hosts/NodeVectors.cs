namespace DemoFl.Simulation;

/// <summary>A node's vectors: its own updates as a party, and as a holder the masks and the vectors it keeps.</summary>
internal sealed class NodeVectors(ChannelBook<PairKeys> book, SplitMix64 randomness)
{
    private readonly Dictionary<Round, ulong[]> _updates = [];
    private readonly Dictionary<Round, (ulong[] Words, (Seat Seat, Hash256 Mask)[] Masks)> _masked = [];
    private readonly Dictionary<(Round Round, NodeId Party), (Nonce Nonce, Hash256? Mask)> _masks = [];
    private readonly Dictionary<(Round Round, NodeId Party), ulong[]> _vectors = [];
    private readonly Dictionary<Round, Hash256> _lockKeys = [];

    /// <summary>The round this session takes part in, or null.</summary>
    public RoundOrder? Open { get; private set; }

    /// <summary>The party's training; it belongs to the process, and passes from session to session.</summary>
    public required UnsentUpdate<LocalTraining> Unsent { get; init; }

    public void Join(RoundOrder spec) => Open = spec;

    /// <summary>Takes over what an earlier session of the process holds as a leader of a round that it may still be asked about.</summary>
    public void Inherit(NodeVectors earlier, Round round)
    {
        foreach (var (key, mask) in earlier._masks.Where(m => m.Key.Round == round))
        {
            _masks[key] = mask;
        }

        if (earlier._lockKeys.TryGetValue(round, out var lockKey))
        {
            _lockKeys[round] = lockKey;
        }

        foreach (var (key, vector) in earlier._vectors.Where(v => v.Key.Round == round))
        {
            _vectors[key] = vector;
        }
    }

    public void Prepare(Round round, ulong[] update) => _updates[round] = update;

    /// <summary>Derives a party's mask as it announced it. A party that agrees a new key afterwards leaves its vector masked under this one.</summary>
    public void HoldMask(NodeEffect.HoldMask held)
    {
        var mask = book.MaskOf(held.Party, held.Spec, held.Leaders, held.Nonce)
            ?? throw new InvariantException($"a leader holds the mask of {held.Party} without a channel to it");
        Promise.Require(_masks.TryAdd((held.Spec.Round, held.Party), (held.Nonce, Ring.Mask(mask))), $"C2: the mask of {held.Party} is held twice");
    }

    /// <summary>False when the seed is of another round, or this party's is held already.</summary>
    public bool HoldSeed(NodeId party, SealedContent.Seed seed) =>
        Open is { } open && seed.Round == open.Round && open.Participants.Contains(party) && _masks.TryAdd((seed.Round, party), (seed.Nonce, seed.Mask));

    public bool HoldVector(NodeId party, SealedContent.Vector vector) => Open?.Round == vector.Round && _vectors.TryAdd((vector.Round, party), vector.Words);

    /// <summary>
    /// Encodes the update and takes the masks off; false where there are no keys with a leader. Rounding is random: who encodes again has other words.
    /// </summary>
    public bool Mask(NodeEffect.MaskUpdate effect)
    {
        if (book.OwnMasks(effect.Spec, effect.Leaders, effect.Nonce) is not { } all)
        {
            return false;
        }

        ulong[] words = _updates.Remove(effect.Spec.Round, out ulong[]? update) ? update : Ring.Draw(randomness);
        (Seat, Hash256)[] masks = [.. from mask in all let hash = Ring.Mask(mask) where hash is not null select (mask.Seat, hash.Value)];
        ulong[] masked = [.. words];
        foreach (var (_, mask) in masks)
        {
            Ring.Subtract(masked, Ring.Words(mask));
        }

        if (effect.Folded is { } locked)
        {
            Ring.Add(masked, Transmit(effect.Spec.Round, SumTerms.Of(locked)).Words());
        }

        _masked[effect.Spec.Round] = (masked, masks);
        return true;
    }

    /// <summary>The vector as it leaves this party, and the masks on it; null where it could not be masked.</summary>
    public (ulong[] Words, (Seat Seat, Hash256 Mask)[] Masks)? Masked(Round round) => _masked.TryGetValue(round, out var masked) ? masked : null;

    /// <summary>A_j, and what it is the sum of.</summary>
    public (ulong[] Sum, List<(NodeId Party, Hash256? Mask)> Of) Sum(NodeEffect.ReleaseSum release)
    {
        var (sum, of) = (Ring.Zero, new List<(NodeId, Hash256?)>());
        foreach (var (party, nonce) in release.Parties)
        {
            var key = (release.Spec.Round, party);
            Promise.Require(
                _masks.TryGetValue(key, out var held) && held.Nonce == nonce,
                $"P6: a leader releases a sum over {party}, whose mask it does not hold");
            if (held.Mask is { } mask)
            {
                Ring.Add(sum, Ring.Words(mask));
            }
            else
            {
                Promise.Require(
                    _vectors.TryGetValue(key, out ulong[]? vector), $"P6: a leader releases a sum over {party}, whose vector it does not hold");
                Ring.Add(sum, vector!);
            }

            of.Add((party, held.Mask));
        }

        return (sum, of);
    }

    /// <summary>The masks and the key that a leader's terms stand for.</summary>
    public Transmission Transmit(Round round, SumTerms terms)
    {
        _lockKeys.TryAdd(round, randomness.Next256());
        var signed = terms.Added.Select(t => (t.Party, Sign: 1)).Concat(terms.Subtracted.Select(t => (t.Party, Sign: -1)));
        return new Transmission([.. signed.Select(t => (t.Party, _masks[(round, t.Party)].Mask!.Value, t.Sign))], _lockKeys[round], terms);
    }

    public void Forget(Round upTo)
    {
        Open = Open?.Round <= upTo ? null : Open;
        Remove(_masks, k => k.Round <= upTo);
        Remove(_vectors, k => k.Round <= upTo);
        Remove(_updates, k => k <= upTo);
        Remove(_lockKeys, k => k <= upTo);
        Remove(_masked, k => k <= upTo);
    }

    private static void Remove<TKey, TValue>(Dictionary<TKey, TValue> from, Func<TKey, bool> which)
        where TKey : notnull
    {
        foreach (var key in from.Keys.Where(which).ToArray())
        {
            from.Remove(key);
        }
    }
}

/// <summary>A leader's locked sum, or the release that follows it.</summary>
internal sealed record Transmission((NodeId Party, Hash256 Mask, int Sign)[] Masks, Hash256 LockKey, SumTerms Terms)
{
    /// <summary>The words that the server adds, after it has applied any key.</summary>
    public ulong[] Words()
    {
        var signed = Masks.Select(m => (m.Mask, m.Sign)).Append((Mask: LockKey, Sign: Terms.Lock - (Terms.SendsKey ? 1 : 0)));
        return Ring.Sum(signed.Select(m => Array.ConvertAll(Ring.Words(m.Mask), word => unchecked(word * (ulong)m.Sign))));
    }
}
