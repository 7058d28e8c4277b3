namespace DemoFl.Marketplace.Desk;

/// <summary>Async signal that wakes all waiters. Thread-safe.</summary>
internal sealed class AsyncSignal
{
    private TaskCompletionSource _next = New();

    /// <summary>Completes on the next signal. Read it before checking the condition, so that no wake-up is lost.</summary>
    public Task Next => Volatile.Read(ref _next).Task;

    public void Ring() => Interlocked.Exchange(ref _next, New()).TrySetResult();

    /// <summary>Re-reads a value on each signal until the predicate holds or the timeout expires.</summary>
    public async Task<T> WhenAsync<T>(Func<T> read, Func<T, bool> isReady, TimeSpan patience, CancellationToken stop)
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(stop);
        end.CancelAfter(patience);
        while (true)
        {
            var next = Next;
            var seen = read();
            if (isReady(seen))
            {
                return seen;
            }

            try
            {
                await next.WaitAsync(end.Token);
            }
            catch (OperationCanceledException) when (!stop.IsCancellationRequested)
            {
                return read();
            }
        }
    }

    private static TaskCompletionSource New() => new(TaskCreationOptions.RunContinuationsAsynchronously);
}
