using DemoFl.Learning;

namespace DemoFl.Analytics.Studies;

/// <summary>
/// Divides a pass over a site's rows among the node's cores. The segments have a fixed length, so that sums which are added in their order
/// do not depend on the number of cores.
/// </summary>
internal static class RowSegments
{
    /// <summary>A segment of one column fits the second-level cache, and is worth handing to another thread.</summary>
    public const int Length = 16_384;

    /// <summary>Calls a function with each segment's first row and number of rows.</summary>
    public static void ForEach(int rows, bool isParallel, Action<int, int> work) =>
        Share(CountOf(rows), isParallel, index => work(index * Length, LengthOf(index, rows)));

    /// <summary>The same with a result for each segment, in their order.</summary>
    public static T[] Select<T>(int rows, bool isParallel, Func<int, int, T> work)
    {
        var results = new T[CountOf(rows)];
        Share(results.Length, isParallel, index => results[index] = work(index * Length, LengthOf(index, rows)));
        return results;
    }

    /// <summary>Calls a function with each index. The thread pool is left to messages.</summary>
    public static void Share(int count, bool isParallel, Action<int> work)
    {
        int taken = -1;
        var others = new Task[isParallel ? Math.Clamp(count - 1, 0, Environment.ProcessorCount - 1) : 0];
        for (int i = 0; i < others.Length; i++)
        {
            others[i] = HeavyWork.OnThreadOfItsOwn(TakeTurns);
        }

        try
        {
            TakeTurns();
        }
        finally
        {
            Task.WhenAll(others).GetAwaiter().GetResult();
        }

        void TakeTurns()
        {
            for (int index = Interlocked.Increment(ref taken); index < count; index = Interlocked.Increment(ref taken))
            {
                work(index);
            }
        }
    }

    private static int CountOf(int rows) => (rows + Length - 1) / Length;

    private static int LengthOf(int index, int rows) => Math.Min(Length, rows - (index * Length));
}
