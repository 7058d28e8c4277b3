namespace DemoFl.Measurements.Bench.Scale;

/// <summary>
/// Opens connections with bounded concurrency, within the per-address limit on unauthenticated connections and the listen backlog.
/// </summary>
internal static class Rush
{
    private static readonly ParallelOptions AFew = new() { MaxDegreeOfParallelism = 64 };

    /// <summary>
    /// Opens connections number <paramref name="from"/> to <paramref name="until"/>, the last one excluded, into <paramref name="opened"/>.
    /// </summary>
    public static Task OpenAsync<T>(int from, int until, Func<int, Task<T>> open, ICollection<T> opened) =>
        Parallel.ForAsync(from, until, AFew, async (number, _) =>
        {
            var one = await open(number);
            lock (opened)
                opened.Add(one);
        });
}
