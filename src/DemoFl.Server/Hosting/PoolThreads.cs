namespace DemoFl.Relay.Hosting;

/// <summary>
/// The pool's threads. Kestrel works through what a connection sends for as long as there is more, and by default the pool has one thread a processor before it
/// hesitates: while a hundred vectors come in, a leader's answer would wait behind them (docs/measurements.md, <c>heartbeat-p99</c>). With more threads the system's scheduler gives
/// each its turn. They are made when they are wanted.
/// </summary>
internal static class PoolThreads
{
    /// <summary>Threads that the pool makes without hesitating.</summary>
    public const int Least = 128;

    /// <summary>Raises the process's minimum to <see cref="Least"/>; a higher one stays.</summary>
    public static void Prepare()
    {
        ThreadPool.GetMinThreads(out int workers, out int completions);
        if (workers < Least)
        {
            ThreadPool.SetMinThreads(Least, completions);
        }
    }
}
