namespace DemoFl.Rounds;

/// <summary>The sleeping threads of a pool. One that stays idle ends, so that a program keeps none after a run. Thread-safe.</summary>
internal sealed class IdleThreads<T>
    where T : class
{
    private const int IdleMilliseconds = 2000;

    private readonly List<T> _idle = [];

    public void Push(T thread)
    {
        lock (_idle)
        {
            _idle.Add(thread);
        }
    }

    /// <summary>The thread that worked last, or null.</summary>
    public T? Pop()
    {
        lock (_idle)
        {
            if (_idle is not [.., var last])
            {
                return null;
            }

            _idle.RemoveAt(_idle.Count - 1);
            return last;
        }
    }

    /// <summary>Waits on a monitor that the thread holds. Returns false if the thread has left the pool, and must end.</summary>
    public bool Wait(T thread, object monitor)
    {
        if (Monitor.Wait(monitor, IdleMilliseconds))
        {
            return true;
        }

        lock (_idle)
        {
            return !_idle.Remove(thread);
        }
    }
}
