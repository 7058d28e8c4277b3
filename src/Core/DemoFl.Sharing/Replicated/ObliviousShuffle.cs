namespace DemoFl.Sharing.Replicated;

/// <summary>An oblivious shuffle: each pair of parties in turn applies a permutation drawn from a keystream that the third lacks.</summary>
/// <param name="index">This party's index.</param>
/// <param name="neighbours">This party's keystreams and channels.</param>
internal sealed class ObliviousShuffle(int index, Neighbours neighbours)
{
    private const int Parties = 3;

    /// <summary>Shuffles within each group, applying the same permutation to all rows.</summary>
    /// <param name="rows">Rows of equal length.</param>
    /// <param name="size">The group size.</param>
    public async ValueTask<SharedNumbers[]> OfAsync(IReadOnlyList<SharedNumbers> rows, int size)
    {
        int count = rows[0].Count;
        var all = new SharedNumbers([.. rows.SelectMany(r => r.Own)], [.. rows.SelectMany(r => r.Next)]);
        for (int first = 0; first < Parties; first++)
        {
            all = await StepAsync(all, count, size, first);
        }

        return all.SplitInto(rows.Count);
    }

    /// <summary>
    /// Two parties, which together hold all shares, permute and reshare them. Two of the new shares are keystream. The pair obtains the
    /// third by exchanging their permuted shares, each masked by a new share that the other lacks.
    /// </summary>
    private async ValueTask<SharedNumbers> StepAsync(SharedNumbers all, int count, int size, int first)
    {
        int length = all.Count;
        if (index == (first + 2) % Parties)
        {
            // The third party's new shares are the keystreams that it has in common with the other two.
            return new SharedNumbers(neighbours.DrawWithPrevious<Int192>(length), neighbours.DrawWithNext<Int192>(length));
        }

        bool isFirst = index == first;
        var mine = isFirst ? neighbours.DrawWithPrevious<Int192>(length) : null;
        int[] permutation = Permutation(isFirst ? neighbours.DrawWithNext<uint> : neighbours.DrawWithPrevious<uint>, count, size);
        mine ??= neighbours.DrawWithNext<Int192>(length);
        var masked = new Int192[length];
        for (int i = 0; i < length; i++)
        {
            int from = (i / count * count) + permutation[i % count];
            masked[i] = (isFirst ? all.Own[from] + all.Next[from] : all.Next[from]) - mine[i];
        }

        var both = await neighbours.SwapAsync(masked, withNext: isFirst);
        for (int i = 0; i < length; i++)
        {
            both[i] += masked[i];
        }

        return isFirst ? new SharedNumbers(mine, both) : new SharedNumbers(both, mine);
    }

    private static int[] Permutation(Func<int, uint[]> draw, int count, int size)
    {
        int[] permutation = [.. Enumerable.Range(0, count)];
        for (int group = 0; group < count; group += size)
        {
            var part = permutation.AsSpan(group, Math.Min(size, count - group));
            for (int i = part.Length - 1; i > 0; i--)
            {
                int other = Below(draw, i + 1);
                (part[i], part[other]) = (part[other], part[i]);
            }
        }

        return permutation;
    }

    /// <summary>A uniform integer below the bound, without modulo bias.</summary>
    private static int Below(Func<int, uint[]> draw, int bound)
    {
        while (true)
        {
            uint value = draw(1)[0];
            if (value < uint.MaxValue / (uint)bound * (uint)bound)
            {
                return (int)(value % (uint)bound);
            }
        }
    }
}
