namespace DemoFl.Learning;

/// <summary>Shares the places of vectors among all processors, so that none is left with a stretch of its own at the end.</summary>
internal static class Stretches
{
    /// <summary>What is made of so many numbers stays in a processor's caches while the vectors pass by.</summary>
    private const int Longest = 1 << 13;

    /// <summary>Less is not worth another thread.</summary>
    private const int Shortest = 1 << 10;

    /// <summary>Numbers in a line of the cache, and in the widest register.</summary>
    private const int Line = 8;

    /// <summary>Calls <paramref name="work"/> with the first place of each stretch and the one behind its last.</summary>
    public static void ForEach(int places, Action<int, int> work)
    {
        int threads = Environment.ProcessorCount;
        int equalOnes = threads * Math.Max(1, Enough(places, threads * Longest));
        int length = Math.Max(Shortest, Line * Enough(places, Line * equalOnes));
        Parallel.For(0, Enough(places, length), i => work(i * length, Math.Min(places, (i + 1) * length)));
    }

    private static int Enough(int all, int each) => (all + each - 1) / each;
}
