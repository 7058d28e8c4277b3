namespace DemoFl.Protocol;

/// <summary>
/// A small seeded generator (Steele, Lea and Flood 2014) for choices that must be reproducible. Never for secrets.
/// </summary>
internal sealed class SplitMix64(ulong seed)
{
    private ulong _state = seed;

    /// <summary>The next 64 bits.</summary>
    public ulong Next()
    {
        ulong z = _state += 0x9E3779B97F4A7C15;
        z = (z ^ (z >> 30)) * 0xBF58476D1CE4E5B9;
        z = (z ^ (z >> 27)) * 0x94D049BB133111EB;
        return z ^ (z >> 31);
    }

    /// <summary>Uniform in [0, bound), free of modulo bias (Lemire 2019).</summary>
    public int Below(int bound)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(bound);
        ulong threshold = unchecked(0UL - (ulong)bound) % (ulong)bound;
        while (true)
        {
            UInt128 product = (UInt128)Next() * (ulong)bound;
            if ((ulong)product >= threshold)
            {
                return (int)(product >> 64);
            }
        }
    }

    /// <summary><paramref name="count"/> different elements in the order drawn (partial Fisher-Yates).</summary>
    public T[] Draw<T>(IReadOnlyList<T> from, int count) => Array.ConvertAll(DrawPositions(from.Count, count), position => from[position]);

    /// <summary>The same for the positions 0 to <paramref name="total"/> - 1, of which it stores only those that it has moved.</summary>
    public int[] DrawPositions(int total, int count)
    {
        var moved = new Dictionary<int, int>();
        int[] drawn = new int[count];
        for (int i = 0; i < count; i++)
        {
            int j = i + Below(total - i);
            drawn[i] = moved.GetValueOrDefault(j, j);
            moved[j] = moved.GetValueOrDefault(i, i);
        }

        return drawn;
    }

    /// <summary>Likewise where some are likelier than others, in proportion to their weights (Efraimidis and Spirakis 2006); those of weight 0 come last.</summary>
    public T[] Draw<T>(IReadOnlyList<T> from, int count, Func<T, double> weightOf) =>
        [.. from.Select(one => (One: one, Late: -Math.Log((Next() >> 11) + 1) + (53 * Math.Log(2)), Weight: weightOf(one)))
            .OrderBy(d => d.Weight == 0).ThenBy(d => d.Weight == 0 ? d.Late : d.Late / d.Weight).Take(count).Select(d => d.One)];
}
