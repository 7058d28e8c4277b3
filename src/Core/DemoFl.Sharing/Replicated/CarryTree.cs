namespace DemoFl.Sharing.Replicated;

/// <summary>
/// The local steps of the carry-lookahead adder for one group of <see cref="Signs"/>. It adds the sum of the dealer's two shares to the
/// third share. Numbers are bit-sliced (<see cref="BitMatrix"/>), with one row for each bit position.
/// </summary>
internal sealed class CarryTree
{
    private const int Lower = 0;
    private const int Higher = 1;

    /// <summary>The length of a row.</summary>
    private readonly int _words;

    /// <summary>The top row of the sum without its carry. Like the next two, it is empty before <see cref="Start"/>.</summary>
    private SharedBits _top = new([], []);

    /// <summary>For each of the <see cref="Rows"/>, whether its bit positions produce a carry.</summary>
    private SharedBits _generate = new([], []);

    /// <summary>For each of the <see cref="Rows"/>, whether its bit positions pass a carry on.</summary>
    private SharedBits _propagate = new([], []);

    public CarryTree(ReplicatedParty party, SharedNumbers numbers, int width)
    {
        _words = BitMatrix.WordsFor(numbers.Count);
        Rows = width - 1;

        Int192[] sums = [.. numbers.Own.Zip(numbers.Next, (own, next) => own + next)];
        DealersSum = Slice(sums, dealer: party.Index);
        ThirdShare = new SharedBits(Slice(numbers.Own, dealer: party.Index + 1), Slice(numbers.Next, dealer: party.Index + 2));

        ulong[] Slice(Int192[] shares, int dealer) => BitMatrix.Of(shares, width, block => ReplicatedParty.DealerOf(block) == dealer % 3);
    }

    /// <summary>The sum of this party's two shares in the blocks that it deals, and 0 elsewhere.</summary>
    public ulong[] DealersSum { get; }

    /// <summary>The dealer of each word of <see cref="DealersSum"/>.</summary>
    public IEnumerable<byte> Dealers => Enumerable.Range(0, DealersSum.Length).Select(word => ReplicatedParty.DealerOf(word % _words));

    /// <summary>A sharing of the share that each dealer lacks.</summary>
    public SharedBits ThirdShare { get; }

    /// <summary>The rows of the current level, each for a run of bit positions below the top one.</summary>
    public int Rows { get; private set; }

    /// <summary>The sign bits, once one row is left.</summary>
    public SharedBits Sign => _top ^ _generate;

    private int Pairs => Rows / 2;

    public SharedBits BelowTop(SharedBits bits) => bits[..^_words];

    /// <summary>Sets the first level: generate = a AND b, propagate = a XOR b.</summary>
    /// <param name="addend">The sharing of the dealers' sums.</param>
    /// <param name="generate">Its AND with <see cref="ThirdShare"/>, below the top row.</param>
    public void Start(SharedBits addend, SharedBits generate)
    {
        var withoutCarries = addend ^ ThirdShare;
        _top = withoutCarries[^_words..];
        _generate = generate;
        _propagate = BelowTop(withoutCarries);
    }

    public SharedBits HighPropagate() => OneOfEachPair(_propagate, Higher);

    public SharedBits LowPropagate() => OneOfEachPair(_propagate, Lower);

    public SharedBits LowGenerate() => OneOfEachPair(_generate, Lower);

    /// <summary>Merges each pair of rows. An unpaired top row passes through.</summary>
    /// <param name="carried">P_high AND G_low.</param>
    /// <param name="propagate">P_high AND P_low.</param>
    public void Halve(SharedBits carried, SharedBits propagate)
    {
        var unpaired = (2 * Pairs * _words)..;
        var generate = OneOfEachPair(_generate, Higher) ^ carried;
        _generate = SharedBits.Joined(generate, _generate[unpaired]);
        _propagate = SharedBits.Joined(propagate, _propagate[unpaired]);
        Rows -= Pairs;
    }

    private SharedBits OneOfEachPair(SharedBits bits, int which)
    {
        ulong[] own = new ulong[Pairs * _words];
        ulong[] next = new ulong[Pairs * _words];
        for (int pair = 0; pair < Pairs; pair++)
        {
            int from = ((2 * pair) + which) * _words;
            bits.Own.AsSpan(from, _words).CopyTo(own.AsSpan(pair * _words));
            bits.Next.AsSpan(from, _words).CopyTo(next.AsSpan(pair * _words));
        }

        return new SharedBits(own, next);
    }
}
