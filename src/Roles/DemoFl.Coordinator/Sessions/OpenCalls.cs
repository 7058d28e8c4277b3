namespace DemoFl.Coordinator.Sessions;

/// <summary>How many calls of one caller are open. Thread-safe.</summary>
internal sealed class OpenCalls
{
    private int _count;

    /// <summary>Counts one more, unless there are as many as there may be.</summary>
    public bool TryBegin(int most)
    {
        if (Interlocked.Increment(ref _count) <= most)
        {
            return true;
        }

        End();
        return false;
    }

    public void End() => Interlocked.Decrement(ref _count);
}
