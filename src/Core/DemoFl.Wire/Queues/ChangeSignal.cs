namespace DemoFl.Wire;

/// <summary>Wakes all waiters at the next change. Thread-safe.</summary>
internal sealed class ChangeSignal
{
    private TaskCompletionSource _next = New();

    /// <summary>Take it before reading the state, so that no change is missed.</summary>
    public Task Next => Volatile.Read(ref _next).Task;

    /// <summary>Waits for the first of several tasks. A cancelled wait leaves no continuation behind on them.</summary>
    public static async Task AnyAsync(Task?[] changes, TimeSpan timeout, TimeProvider clock, CancellationToken cancellation)
    {
        using var over = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        await Task.WhenAny([.. changes.OfType<Task>(), Task.Delay(timeout, clock, over.Token)]);
        await over.CancelAsync();
        cancellation.ThrowIfCancellationRequested();
    }

    /// <summary>Waits for a task for some time, and leaves no timer behind. The task's failure is not thrown.</summary>
    public static async Task<bool> EndsWithinAsync(Task task, TimeSpan timeout, TimeProvider? clock = null)
    {
        await AnyAsync([task], timeout, clock ?? TimeProvider.System, CancellationToken.None);
        return task.IsCompleted;
    }

    public void Raise() => Interlocked.Exchange(ref _next, New()).SetResult();

    private static TaskCompletionSource New() => new(TaskCreationOptions.RunContinuationsAsynchronously);
}
