namespace DemoFl.Tests;

/// <summary>Records events in order and lets tests wait for future ones. Thread-safe.</summary>
internal sealed class EventLog<T>
{
    /// <summary>Only a broken test waits this long.</summary>
    private static readonly TimeSpan Patience = Timeouts.Hang;

    private readonly Lock _gate = new();
    private readonly List<T> _events = [];
    private TaskCompletionSource _grown = NewSignal();
    private bool _isOver;
    private int _next;

    public IReadOnlyList<T> All
    {
        get
        {
            lock (_gate)
            {
                return [.. _events];
            }
        }
    }

    public void Add(T happened) => Change(() => _events.Add(happened));

    /// <summary>Ends the log, so that pending waits fail immediately.</summary>
    public void End() => Change(() => _isOver = true);

    /// <summary>The first matching event of this type, past or future.</summary>
    public async Task<TEvent> WhenAsync<TEvent>(Func<TEvent, bool>? suits = null)
        where TEvent : T => (await FindAsync(0, suits)).Event;

    /// <summary>The next event of this type after the last one returned, skipping others. One caller at a time.</summary>
    public async Task<TEvent> NextAsync<TEvent>()
        where TEvent : T
    {
        (var found, _next) = await FindAsync<TEvent>(_next, null);
        return found;
    }

    private async Task<(TEvent Event, int Next)> FindAsync<TEvent>(int from, Func<TEvent, bool>? suits)
        where TEvent : T
    {
        using var patience = new CancellationTokenSource(Patience);
        for (int seen = from; ; )
        {
            Task grown;
            lock (_gate)
            {
                while (seen < _events.Count)
                {
                    if (_events[seen++] is TEvent candidate && (suits?.Invoke(candidate) ?? true))
                    {
                        return (candidate, seen);
                    }
                }

                grown = _isOver ? Task.FromCanceled(new CancellationToken(canceled: true)) : _grown.Task;
            }

            try
            {
                await grown.WaitAsync(patience.Token);
            }
            catch (OperationCanceledException)
            {
                throw new TimeoutException($"No such {typeof(TEvent).Name} came. So far:\n{string.Join('\n', All)}");
            }
        }
    }

    private void Change(Action change)
    {
        TaskCompletionSource grown;
        lock (_gate)
        {
            change();
            (grown, _grown) = (_grown, NewSignal());
        }

        grown.SetResult();
    }

    private static TaskCompletionSource NewSignal() => new(TaskCreationOptions.RunContinuationsAsynchronously);
}
