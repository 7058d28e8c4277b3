using System.Threading.Channels;

namespace DemoFl.Wire;

/// <summary>
/// The input queue and clock of a state machine's loop. Urgent items come first, so that a received heartbeat is never counted as missed.
/// An expired deadline comes next, so that traffic cannot starve timeouts, and then normal items. Many writers, one reader.
/// </summary>
/// <param name="tick">The item returned when a deadline has passed.</param>
/// <param name="mail">Capacity for normal items; writers wait when it is full.</param>
/// <param name="clock">The loop's clock.</param>
internal sealed class LoopInbox<T>(T tick, int mail, TimeProvider clock)
    where T : class
{
    private const int MaxUrgent = 256;

    private static readonly object Nudge = new();
    private static readonly TimeSpan TimerSlack = TimeSpan.FromMilliseconds(10);

    private readonly Channel<object> _mail = Channel.CreateBounded<object>(new BoundedChannelOptions(mail) { SingleReader = true });
    private readonly Channel<T> _urgent = Channel.CreateBounded<T>(
        new BoundedChannelOptions(MaxUrgent) { SingleReader = true, FullMode = BoundedChannelFullMode.DropOldest }
    );
    private readonly long _started = clock.GetTimestamp();
    private int _inARow;

    /// <summary>Whether normal items also precede deadlines, so that a backlog is not mistaken for silence.</summary>
    public bool MailFirst { get; init; }

    /// <summary>Time since the loop started.</summary>
    public TimeSpan Now => clock.GetElapsedTime(_started);

    /// <summary>Number of queued normal items.</summary>
    public int Waiting => _mail.Reader.Count;

    /// <summary>Queues a normal item, waiting while the queue is full.</summary>
    /// <exception cref="ChannelClosedException">The inbox is closed.</exception>
    public ValueTask PostAsync(T item, CancellationToken cancellation = default) => _mail.Writer.WriteAsync(item, cancellation);

    /// <summary>Queues an item ahead of normal ones. On overflow the oldest urgent item is dropped.</summary>
    /// <param name="item">The urgent item.</param>
    /// <param name="wakes">Whether to wake the reader before the next deadline.</param>
    public void PostUrgent(T item, bool wakes)
    {
        _urgent.Writer.TryWrite(item);
        if (wakes)
        {
            // The reader blocks on the normal queue. If that is full, it is not blocked.
            _mail.Writer.TryWrite(Nudge);
        }
    }

    /// <summary>Rejects further normal items; queued ones can still be read.</summary>
    public void Close(Exception? reason = null) => _mail.Writer.TryComplete(reason);

    /// <summary>The next item, or the tick.</summary>
    /// <exception cref="ChannelClosedException">The inbox is closed and drained.</exception>
    public async ValueTask<T> NextAsync(TimeSpan? deadline, CancellationToken cancellation)
    {
        while (true)
        {
            cancellation.ThrowIfCancellationRequested();
            if (_inARow < MaxUrgent && _urgent.Reader.TryRead(out var urgent))
            {
                _inARow++;
                return urgent;
            }

            _inARow = 0;
            if (!MailFirst && deadline <= Now)
            {
                return tick;
            }

            if (!_mail.Reader.TryRead(out object? item))
            {
                if (_urgent.Reader.TryPeek(out _))
                {
                    continue;
                }

                item = deadline is { } due ? await ReadUntilAsync(due, cancellation) : await _mail.Reader.ReadAsync(cancellation);
            }

            // Urgent items that arrived during the wait precede the tick.
            if (item is null && !_urgent.Reader.TryPeek(out _))
            {
                return tick;
            }

            if (item is T next && item != Nudge)
            {
                return next;
            }
        }
    }

    /// <summary>A timer takes a duration, so time that passes while it is set would delay it. The reader then wakes and sets it again.</summary>
    private ValueTask<object?> ReadUntilAsync(TimeSpan due, CancellationToken cancellation)
    {
        var before = Now;
        var reading = _mail.Reader.ReadAsync(due - before, clock, cancellation);
        if (!reading.IsCompleted && Now - before > TimerSlack)
        {
            _mail.Writer.TryWrite(Nudge);
        }

        return reading;
    }
}
