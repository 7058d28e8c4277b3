namespace DemoFl.Learning;

/// <summary>Shares the places of vectors among all processors. Each takes the next stretch when it is free, and the last ones are short, so that all end together.</summary>
internal static class Stretches
{
    /// <summary>What is made of so many numbers stays in a processor's caches while the vectors pass by.</summary>
    private const int Longest = 1 << 13;

    /// <summary>Less is not worth another thread.</summary>
    private const int Shortest = 1 << 10;

    /// <summary>Calls <paramref name="work"/> with the first place of each stretch and the one behind its last.</summary>
    public static void ForEach(int places, Action<int, int> work)
    {
        List<int> bounds = [0];
        for (int left = places; left > 0; bounds.Add(places - left))
        {
            int length = Math.Clamp(left / (2 * Environment.ProcessorCount), Shortest, Longest) / Shortest * Shortest;
            left -= Math.Min(left, length);
        }

        // Not an index for each stretch: the library would hand them out several at a time.
        int taken = 0;
        Parallel.For(0, Math.Min(Environment.ProcessorCount, bounds.Count - 1), _ =>
        {
            for (int next; (next = Interlocked.Increment(ref taken)) < bounds.Count;)
            {
                work(bounds[next - 1], bounds[next]);
            }
        });
    }
}
