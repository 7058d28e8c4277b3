namespace DemoFl.Sharing.Replicated;

/// <summary>
/// One party of a three-party computation on replicated secret shares (Araki, Furukawa, Lindell, Nof, Ohara 2016). All three call the same
/// methods in the same order. Secure against one semi-honest party, whose incoming messages are masked by a keystream that it lacks; two
/// colluding parties learn everything. Not thread-safe.
/// </summary>
internal sealed class ReplicatedParty : IDisposable
{
    private const int Parties = 3;

    private readonly Neighbours _neighbours;

    /// <param name="index">This party's index, 0 to 2.</param>
    /// <param name="others">The channels to the other parties.</param>
    /// <param name="keyWithPrevious">A random 16-byte key shared only with the previous party, used only for this computation.</param>
    /// <param name="keyWithNext">The corresponding key shared with the next party.</param>
    public ReplicatedParty(int index, IThreeWay others, ReadOnlySpan<byte> keyWithPrevious, ReadOnlySpan<byte> keyWithNext)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual((uint)index, (uint)Parties);
        Index = index;
        _neighbours = new Neighbours(others, keyWithPrevious, keyWithNext);
    }

    /// <summary>This party's index, 0 to 2.</summary>
    public int Index { get; }

    /// <summary>Converts additive shares to replicated shares without revealing anything.</summary>
    /// <param name="summands">This party's additive shares, which stay private.</param>
    public async ValueTask<SharedNumbers> ShareAsync(Int192[] summands)
    {
        var (own, next) = await ShareAsync(summands, static (x, mask, other) => x + mask - other);
        return new SharedNumbers(own, next);
    }

    /// <summary>
    /// Converts additive shares in Z_2^64, with a third of the traffic. Only the low 64 bits of the result are meaningful.
    /// </summary>
    /// <param name="summands">This party's additive shares, which stay private.</param>
    public async ValueTask<SharedNumbers> ShareAsync(long[] summands)
    {
        var (own, next) = await ShareAsync(summands, static (x, mask, other) => x + mask - other);
        return new SharedNumbers(Array.ConvertAll(own, Lowest), Array.ConvertAll(next, Lowest));

        static Int192 Lowest(long x) => new((ulong)x, 0, 0);
    }

    /// <summary>This party's additive shares of the element-wise products. Several may be summed locally before one resharing.</summary>
    public static Int192[] Product(SharedNumbers a, SharedNumbers b)
    {
        var summands = new Int192[a.Count];
        for (int i = 0; i < summands.Length; i++)
        {
            var ownTerms = a.Own[i] * (b.Own[i] + b.Next[i]);
            summands[i] = ownTerms + (a.Next[i] * b.Own[i]);
        }

        return summands;
    }

    /// <summary>Element-wise multiplication.</summary>
    public ValueTask<SharedNumbers> MultiplyAsync(SharedNumbers a, SharedNumbers b) => ShareAsync(Product(a, b));

    /// <summary>Bitwise AND.</summary>
    public ValueTask<SharedBits> AndAsync(SharedBits a, SharedBits b)
    {
        ulong[] summands = new ulong[a.Own.Length];
        for (int i = 0; i < summands.Length; i++)
        {
            ulong ownTerms = a.Own[i] & (b.Own[i] ^ b.Next[i]);
            summands[i] = ownTerms ^ (a.Next[i] & b.Own[i]);
        }

        return ShareAsync(summands);
    }

    /// <summary>Converts XOR shares to replicated shares.</summary>
    public async ValueTask<SharedBits> ShareAsync(ulong[] summands)
    {
        var (own, next) = await ShareAsync(summands, static (x, mask, other) => x ^ mask ^ other);
        return new SharedBits(own, next);
    }

    /// <summary>Adds a public constant.</summary>
    public SharedNumbers Plus(SharedNumbers numbers, Int192 known)
    {
        // Only share 0 changes. It is the first party's own share, and the last party's next.
        var own = Index == 0 ? Add(numbers.Own) : numbers.Own;
        var next = Index == Parties - 1 ? Add(numbers.Next) : numbers.Next;
        return new SharedNumbers(own, next);

        Int192[] Add(Int192[] shares) => Array.ConvertAll(shares, x => x + known);
    }

    /// <summary>A trivial sharing of public values.</summary>
    public SharedNumbers Known(Int192[] numbers) =>
        new(Index == 0 ? numbers : new Int192[numbers.Length], Index == Parties - 1 ? numbers : new Int192[numbers.Length]);

    /// <summary>Bitwise NOT.</summary>
    public SharedBits Not(SharedBits bits)
    {
        ulong[] own = Index == 0 ? Flip(bits.Own) : bits.Own;
        ulong[] next = Index == Parties - 1 ? Flip(bits.Next) : bits.Next;
        return new SharedBits(own, next);

        static ulong[] Flip(ulong[] shares) => Array.ConvertAll(shares, x => ~x);
    }

    /// <summary>Reveals the numbers to all three parties.</summary>
    public async ValueTask<Int192[]> OpenAsync(SharedNumbers numbers)
    {
        var missingShares = await _neighbours.PassOnAsync(numbers.Own, numbers.Count);
        var revealed = new Int192[missingShares.Length];
        for (int i = 0; i < revealed.Length; i++)
        {
            revealed[i] = missingShares[i] + numbers.Own[i] + numbers.Next[i];
        }

        return revealed;
    }

    /// <summary>Reveals the bits to all three parties.</summary>
    public async ValueTask<ulong[]> OpenAsync(SharedBits bits)
    {
        ulong[] missingShares = await _neighbours.PassOnAsync(bits.Own, bits.Own.Length);
        ulong[] revealed = new ulong[missingShares.Length];
        for (int i = 0; i < revealed.Length; i++)
        {
            revealed[i] = missingShares[i] ^ bits.Own[i] ^ bits.Next[i];
        }

        return revealed;
    }

    /// <summary>Converts shared bits to arithmetic shares of 0 and 1, for counting and selection.</summary>
    /// <param name="bits">The bits, 64 per word.</param>
    /// <param name="count">The number of bits.</param>
    public async ValueTask<SharedNumbers> NumbersAsync(SharedBits bits, int count)
    {
        // a ^ b = a + b - 2ab, where the dealer knows a and the other two know b.
        ulong[] dealersBits = [.. bits.Own.Zip(bits.Next, (own, next) => own ^ next)];
        var dealt = await TellAsync(Unpacked(dealersBits, count));
        var first = dealt[0];
        var second = RestOf(new SharedNumbers(Unpacked(bits.Own, count), Unpacked(bits.Next, count)));
        return first + second - (await MultiplyAsync(first, second) << 1);
    }

    /// <summary>
    /// The dealer of a block of 64 numbers. The dealer inputs the sum of its two shares; the third share is already replicated at the other
    /// two. The role rotates by block to balance traffic.
    /// </summary>
    internal static byte DealerOf(int block) => (byte)(block % Parties);

    /// <summary>Secret-shares numbers that their dealers know.</summary>
    /// <param name="rows">Rows of equal length. Entries for which this party is not the dealer are ignored.</param>
    internal async ValueTask<SharedNumbers[]> TellAsync(params Int192[][] rows)
    {
        int count = rows[0].Length;
        byte[] speakers = [.. Enumerable.Range(0, count * rows.Length).Select(i => DealerOf(i % count / BitMatrix.Side))];
        Int192[] known = [.. rows.SelectMany(row => row)];
        var (own, next) = await TellAsync(known, speakers, static (x, y) => x - y);
        return new SharedNumbers(own, next).SplitInto(rows.Length);
    }

    /// <summary>Secret-shares words of bits that their dealers know.</summary>
    /// <param name="known">The words. Those for which this party is not the dealer are ignored.</param>
    /// <param name="speakers">The dealer of each word.</param>
    internal async ValueTask<SharedBits> TellAsync(ulong[] known, byte[] speakers)
    {
        var (own, next) = await TellAsync(known, speakers, static (x, y) => x ^ y);
        return new SharedBits(own, next);
    }

    /// <summary>A sharing of the one share of each number that its dealer lacks.</summary>
    internal SharedNumbers RestOf(SharedNumbers numbers)
    {
        var own = KeepBlocksOf((Index + 1) % Parties, numbers.Own);
        var next = KeepBlocksOf((Index + 2) % Parties, numbers.Next);
        return new SharedNumbers(own, next);
    }

    /// <summary>Shuffles obliviously within each group, applying the same secret permutation to all rows.</summary>
    /// <param name="rows">Rows of equal length.</param>
    /// <param name="size">The group size.</param>
    public ValueTask<SharedNumbers[]> ShuffleAsync(IReadOnlyList<SharedNumbers> rows, int size) =>
        new ObliviousShuffle(Index, _neighbours).OfAsync(rows, size);

    /// <inheritdoc/>
    public void Dispose() => _neighbours.Dispose();

    /// <summary>Reshares after masking with a sharing of zero, formed from the two pairwise keystreams.</summary>
    private async ValueTask<SharePair<T>> ShareAsync<T>(T[] summands, Func<T, T, T, T> mask)
        where T : unmanaged
    {
        T[] own = _neighbours.DrawWithPrevious<T>(summands.Length),
            theirs = _neighbours.DrawWithNext<T>(summands.Length);
        for (int i = 0; i < own.Length; i++)
        {
            own[i] = mask(summands[i], own[i], theirs[i]);
        }

        return new(own, await _neighbours.PassBackAsync(own));
    }

    /// <summary>
    /// Input sharing. One share is keystream common to the dealer and the previous party; the second is the secret minus that, sent to the
    /// next party; the third is 0.
    /// </summary>
    private async ValueTask<SharePair<T>> TellAsync<T>(T[] known, byte[] speakers, Func<T, T, T> less)
        where T : unmanaged
    {
        int after = (Index + 1) % Parties,
            told = speakers.Count(s => s == Index),
            drawn = speakers.Count(s => s == after);
        T[] own = new T[known.Length],
            next = new T[known.Length],
            message = new T[told];
        T[] masks = _neighbours.DrawWithPrevious<T>(told),
            theirs = _neighbours.DrawWithNext<T>(drawn);
        for (int i = 0, mine = 0, other = 0; i < known.Length; i++)
        {
            if (speakers[i] == Index)
            {
                message[mine] = less(known[i], masks[mine]);
                own[i] = masks[mine];
                next[i] = message[mine];
                mine++;
            }
            else if (speakers[i] == after)
            {
                next[i] = theirs[other++];
            }
        }

        T[] heard = await _neighbours.PassOnAsync(message, known.Length - told - drawn);
        for (int i = 0, from = 0; i < known.Length; i++)
        {
            if (speakers[i] != Index && speakers[i] != after)
            {
                own[i] = heard[from++];
            }
        }

        return new(own, next);
    }

    /// <summary>A copy of the shares that is 0 outside one dealer's blocks.</summary>
    private static Int192[] KeepBlocksOf(int dealer, Int192[] shares)
    {
        var kept = new Int192[shares.Length];
        for (int i = 0; i < kept.Length; i++)
        {
            if (DealerOf(i / BitMatrix.Side) == dealer)
            {
                kept[i] = shares[i];
            }
        }

        return kept;
    }

    private static Int192[] Unpacked(ulong[] bits, int count)
    {
        var numbers = new Int192[count];
        for (int i = 0; i < count; i++)
        {
            numbers[i] = (long)(bits[i / 64] >> (i % 64) & 1);
        }

        return numbers;
    }

    /// <summary>The two shares of each value that this party holds.</summary>
    private readonly record struct SharePair<T>(T[] Own, T[] Next);
}
