namespace DemoFl.Sharing.Replicated;

/// <summary>
/// Secure comparison with zero, by extracting the shared sign bit. The dealer (<see cref="ReplicatedParty.DealerOf"/>) inputs the sum of
/// two shares, and a carry-lookahead tree adds the third, computing only the carry into the top bit. Groups of different widths are batched
/// into the same communication rounds.
/// </summary>
internal static class Signs
{
    /// <summary>The full width, sufficient for any number.</summary>
    public const int Wide = 192;

    /// <summary>The maximum magnitude of a number that can be widened.</summary>
    public const long Widest = 1L << 62;

    /// <summary>The signed bit width for values up to this magnitude, which must be at least 1.</summary>
    public static int WidthFor(Int128 most) => 129 - (int)Int128.LeadingZeroCount(most);

    /// <summary>Returns a shared bit per number, set if it is negative. Each group starts at a word boundary.</summary>
    /// <param name="party">This party.</param>
    /// <param name="groups">Groups with a bit width of 2 to 192 each, and values in [-2^(width - 1), 2^(width - 1)).</param>
    public static async ValueTask<SharedBits[]> OfAsync(
        ReplicatedParty party,
        params IReadOnlyList<(SharedNumbers Numbers, int Width)> groups
    )
    {
        CarryTree[] trees = [.. groups.Select(group => new CarryTree(party, group.Numbers, group.Width))];
        ulong[] dealersSums = [.. trees.SelectMany(tree => tree.DealersSum)];
        byte[] dealers = [.. trees.SelectMany(tree => tree.Dealers)];
        var dealt = await party.TellAsync(dealersSums, dealers);
        var addends = Split(dealt, [.. trees.Select(tree => tree.DealersSum.Length)]);

        SharedBits[] lowAddends = [.. trees.Zip(addends, (tree, addend) => tree.BelowTop(addend))];
        SharedBits[] lowThirds = [.. trees.Select(tree => tree.BelowTop(tree.ThirdShare))];
        var generate = await AndAsync(party, lowAddends, lowThirds);
        for (int i = 0; i < trees.Length; i++)
        {
            trees[i].Start(addends[i], generate[i]);
        }

        while (trees.Any(tree => tree.Rows > 1))
        {
            await HalveAsync(party, trees);
        }

        return [.. trees.Select(tree => tree.Sign)];
    }

    /// <summary>
    /// Lifts shares from Z_2^64 to Z_2^192 by removing their wrap-around. The dealer reduces its own sum locally. The value is offset so
    /// that its top bit is set; adding the third share then wraps exactly if both top bits are set.
    /// </summary>
    /// <param name="party">This party.</param>
    /// <param name="numbers">Shares in the low 64 bits, of values in [-<see cref="Widest"/>, Widest).</param>
    public static async ValueTask<SharedNumbers> WidenAsync(ReplicatedParty party, SharedNumbers numbers)
    {
        // Offset the values into [2^63, 2^64).
        var middle = new Int192((ulong)Widest * 3, 0, 0);
        var above = party.Plus(numbers, middle).Each(x => new Int192(x.Low, 0, 0));
        var known = above.Own.Zip(above.Next, SumOfLowWords).ToArray();
        var rest = party.RestOf(above);
        var told = await party.TellAsync(known, Array.ConvertAll(known, TopBit));
        var over = await party.MultiplyAsync(told[1], rest.Each(TopBit));
        return party.Plus(told[0] + rest - (over << 32 << 32), -middle);
    }

    private static Int192 TopBit(Int192 number) => (long)(number.Low >> 63);

    private static Int192 SumOfLowWords(Int192 a, Int192 b) => new(a.Low + b.Low, 0, 0);

    /// <summary>One level of the carry trees: G = G_high XOR (P_high AND G_low), P = P_high AND P_low.</summary>
    private static async ValueTask HalveAsync(ReplicatedParty party, CarryTree[] trees)
    {
        SharedBits[] highPropagate = [.. trees.Select(tree => tree.HighPropagate())];
        var lowGenerate = trees.Select(tree => tree.LowGenerate());
        var lowPropagate = trees.Select(tree => tree.LowPropagate());
        var ands = await AndAsync(party, [.. highPropagate, .. highPropagate], [.. lowGenerate, .. lowPropagate]);
        for (int i = 0; i < trees.Length; i++)
        {
            trees[i].Halve(carried: ands[i], propagate: ands[trees.Length + i]);
        }
    }

    /// <summary>The bitwise AND of several pairs, in one communication round.</summary>
    private static async ValueTask<SharedBits[]> AndAsync(ReplicatedParty party, SharedBits[] left, SharedBits[] right)
    {
        var all = await party.AndAsync(SharedBits.Joined(left), SharedBits.Joined(right));
        return Split(all, [.. left.Select(bits => bits.Own.Length)]);
    }

    private static SharedBits[] Split(SharedBits all, int[] lengths)
    {
        var parts = new SharedBits[lengths.Length];
        int at = 0;
        for (int i = 0; i < lengths.Length; i++)
        {
            parts[i] = all[at..(at + lengths[i])];
            at += lengths[i];
        }

        return parts;
    }
}
