namespace DemoFl.Trees;

/// <summary>Parallel loops whose results do not depend on the thread count.</summary>
/// <param name="threads">Maximum degree of parallelism.</param>
internal sealed class Workers(int threads)
{
    /// <summary>Minimum rows per thread.</summary>
    private const int LeastRows = 8_192;

    /// <summary>Maximum rows per chunk. A tree level makes several passes over a chunk, which should stay in the cache meanwhile.</summary>
    private const int MostRows = 131_072;

    /// <summary>One thread per core.</summary>
    public static Workers All { get; } = new(Environment.ProcessorCount);

    /// <summary>Whether so many work items may run at the same time.</summary>
    public bool Overlaps(int pieces) => threads > 1 && pieces > 1;

    /// <summary>Runs independent work items.</summary>
    public void Do(int pieces, Action<int> work)
    {
        if (Overlaps(pieces))
        {
            Parallel.For(0, pieces, new ParallelOptions { MaxDegreeOfParallelism = threads }, work);
            return;
        }

        for (int i = 0; i < pieces; i++)
        {
            work(i);
        }
    }

    /// <summary>Number of chunks to use for this many rows. Every thread that has work gets the same number.</summary>
    public int PiecesOf(int rows)
    {
        int busy = Math.Clamp(rows / LeastRows, 1, threads);
        return busy * (1 + (rows / busy / MostRows));
    }

    /// <summary>Processes all rows in half-open ranges and returns the results in range order.</summary>
    public T[] DoRows<T>(int rows, Func<int, int, T> work)
    {
        var results = new T[PiecesOf(rows)];
        Do(results.Length, piece => results[piece] = work(Start(piece), Start(piece + 1)));
        return results;

        int Start(int piece) => (int)((long)rows * piece / results.Length);
    }
}
