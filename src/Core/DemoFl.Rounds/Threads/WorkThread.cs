using System.Runtime.CompilerServices;

namespace DemoFl.Learning;

/// <summary>
/// A thread that does one piece of work after another and sleeps between them. The process keeps it for a while: a round has several pieces
/// for every party, and to make and end a thread for each interrupts all processors.
/// </summary>
internal sealed class WorkThread
{
    private static readonly IdleThreads<WorkThread> Idle = new();

    private readonly object _calls = new();
    private Action? _work;

    private WorkThread(Action work)
    {
        _work = work;
        new Thread(WorkAlways)
        {
            IsBackground = true,
            Name = "heavy work",
            Priority = ThreadPriority.BelowNormal,
        }.UnsafeStart();
    }

    /// <summary>Has an idle thread do it, or a new one. It must not throw.</summary>
    public static void Run(Action work)
    {
        work = InCallersContext(work);
        var idle = Idle.Pop();
        if (idle is null)
        {
            _ = new WorkThread(work);
            return;
        }

        lock (idle._calls)
        {
            idle._work = work;
            Monitor.Pulse(idle._calls);
        }
    }

    /// <summary>Keeps the caller's async-local values, such as the stream for its warnings, as the thread pool does.</summary>
    private static Action InCallersContext(Action work) =>
        ExecutionContext.Capture() is { } context ? () => ExecutionContext.Run(context, _ => work(), null) : work;

    private void WorkAlways()
    {
        while (WorkOnce())
        {
            Idle.Push(this);
        }
    }

    /// <summary>A frame of its own: the work's vectors and mapped models stay reachable while it runs, and no longer.</summary>
    [MethodImpl(MethodImplOptions.NoInlining)]
    private bool WorkOnce()
    {
        Action work;
        lock (_calls)
        {
            while (_work is null)
            {
                if (!Idle.Wait(this, _calls))
                {
                    return false;
                }
            }

            (work, _work) = (_work, null);
        }

        work();
        GC.KeepAlive(work);
        return true;
    }
}
