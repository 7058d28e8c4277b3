namespace DemoFl.Relay.Hosting;

/// <summary>
/// The pool's threads. By default it has one a processor before it hesitates, and a leader's answer would wait for whatever these are stuck in. With a hundred it would wait for a processor
/// (tools/DemoFl.Measurements/README.md, <c>heartbeat-p99</c>). They are made when they are wanted.
/// </summary>
internal static class PoolThreads
{
    /// <summary>Threads that the pool makes without hesitating.</summary>
    public static readonly int Least = Math.Max(16, 2 * Environment.ProcessorCount);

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
