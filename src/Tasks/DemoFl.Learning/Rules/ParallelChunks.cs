namespace DemoFl.Learning;

/// <summary>
/// Guided self-scheduling over a range of coordinates: each idle thread takes the next chunk, and chunks shrink so that all threads finish
/// together.
/// </summary>
internal static class ParallelChunks
{
    /// <summary>The maximum chunk length, chosen so that its accumulators stay in cache while the vectors stream through.</summary>
    private const int Longest = 1 << 13;

    /// <summary>The minimum chunk length that is worth another thread.</summary>
    private const int Shortest = 1 << 10;

    /// <summary>Calls <paramref name="work"/> with the start and exclusive end of each chunk.</summary>
    public static void ForEach(int coordinates, Action<int, int> work)
    {
        List<int> bounds = [0];
        for (int left = coordinates; left > 0; bounds.Add(coordinates - left))
        {
            int length = Math.Clamp(left / (2 * Environment.ProcessorCount), Shortest, Longest) / Shortest * Shortest;
            left -= Math.Min(left, length);
        }

        // Parallel.For over the chunks would hand them out in batches, so use a shared counter.
        int taken = 0;
        Parallel.For(0, Math.Min(Environment.ProcessorCount, bounds.Count - 1), _ =>
        {
            for (int next = Interlocked.Increment(ref taken); next < bounds.Count; next = Interlocked.Increment(ref taken))
            {
                work(bounds[next - 1], bounds[next]);
            }
        });
    }
}
