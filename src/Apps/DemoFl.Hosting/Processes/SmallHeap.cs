namespace DemoFl.Hosting.Processes;

/// <summary>
/// Collects small heaps eagerly. The runtime's budgets for its generations are right for large rounds, but several times the
/// live data of a small federation's server, and one setting governs both. This class collects sooner while collections are cheap, and
/// leaves larger heaps to the runtime.
/// </summary>
internal sealed class SmallHeap(Func<long> size, Action<int> collect)
{
    /// <summary>Heap size in bytes from which collection is left to the runtime.</summary>
    internal const long Large = 24 << 20;

    /// <summary>Growth in bytes that triggers a collection.</summary>
    internal const long Slack = 1 << 20;

    private static readonly TimeSpan Period = TimeSpan.FromMilliseconds(100);

    private long _afterLast,
        _afterFull;

    /// <summary>Monitors this process's heap until disposed.</summary>
    public static IDisposable Keep() => new Keeper(new SmallHeap(() => GC.GetTotalMemory(forceFullCollection: false), Collect));

    /// <summary>Collects gen 0 after enough growth, or all generations once enough has survived earlier collections.</summary>
    internal void Look()
    {
        long now = size();
        _afterLast = Math.Min(_afterLast, now);
        _afterFull = Math.Min(_afterFull, now);
        if (now >= Large || now - _afterLast < Slack)
        {
            return;
        }

        bool isFull = _afterLast - _afterFull >= Slack;
        collect(isFull ? GC.MaxGeneration : 0);
        _afterLast = size();
        _afterFull = isFull ? _afterLast : _afterFull;
    }

    /// <summary>After a full collection, pages that have become free go back to the system.</summary>
    private static void Collect(int generation)
    {
        GC.Collect(
            generation,
            generation == GC.MaxGeneration ? GCCollectionMode.Aggressive : GCCollectionMode.Forced,
            blocking: true,
            compacting: true
        );
        NativeHeap.Trim();
    }

    /// <summary>Uses a dedicated thread, so that checks never overlap and <c>top -H</c> shows their cost.</summary>
    private sealed class Keeper : IDisposable
    {
        private readonly ManualResetEvent _stop = new(initialState: false);
        private readonly Thread _thread;

        public Keeper(SmallHeap heap)
        {
            _thread = new Thread(() =>
            {
                while (!_stop.WaitOne(Period))
                {
                    heap.Look();
                }
            })
            {
                IsBackground = true,
                Name = "small heap",
            };
            _thread.Start();
        }

        public void Dispose()
        {
            _stop.Set();
            _thread.Join();
            _stop.Dispose();
        }
    }
}
