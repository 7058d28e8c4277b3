namespace DemoFl.Cli.Processes;

/// <summary>
/// Keeps a small heap small. The runtime lets garbage grow to most of the processor's last cache before it looks at it, which is right for large rounds, and several times all that a
/// server of a small federation keeps. Its setting for that holds for both. So this collects sooner while that takes next to no time, and leaves larger heaps to the runtime.
/// </summary>
internal sealed class SmallHeap(Func<long> size, Action<int> collect)
{
    /// <summary>Bytes from which on a heap is not small.</summary>
    internal const long Large = 24 << 20;

    /// <summary>Bytes by which it may grow before they are collected.</summary>
    internal const long Slack = 1 << 20;

    private static readonly TimeSpan Period = TimeSpan.FromMilliseconds(100);

    private long _afterLast, _afterFull;

    /// <summary>Looks after this process's heap, until disposed.</summary>
    public static IDisposable Keep() => new Keeper(new SmallHeap(() => GC.GetTotalMemory(forceFullCollection: false), Collect));

    /// <summary>Collects what is new if there is enough of it, and everything if enough has outlived that.</summary>
    internal void Look()
    {
        long now = size();
        (_afterLast, _afterFull) = (Math.Min(_afterLast, now), Math.Min(_afterFull, now));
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
        GC.Collect(generation, generation == GC.MaxGeneration ? GCCollectionMode.Aggressive : GCCollectionMode.Forced, blocking: true, compacting: true);
        NativeHeap.Trim();
    }

    /// <summary>A thread of its own: looks never overlap, and <c>top -H</c> shows what they cost.</summary>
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
            { IsBackground = true, Name = "small heap" };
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
