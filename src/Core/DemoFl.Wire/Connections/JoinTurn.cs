namespace DemoFl.Wire.Connections;

/// <summary>One join of a <see cref="JoinQueue"/>, with its deadline.</summary>
internal sealed class JoinTurn : IDisposable
{
    /// <summary>Timeout since the server's last response to any join.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(20);

    private readonly CancellationTokenSource _late = new();
    private readonly JoinQueue _queue;
    private readonly TimeProvider _clock;
    private readonly long _began;
    private readonly ITimer _timer;

    /// <summary>Starts the timer.</summary>
    public JoinTurn(JoinQueue queue, TimeProvider clock)
    {
        _queue = queue;
        _clock = clock;
        _began = clock.GetTimestamp();
        _timer = clock.CreateTimer(
            static turn => ((JoinTurn)turn!).CheckDeadline(),
            this,
            Timeout.InfiniteTimeSpan,
            Timeout.InfiniteTimeSpan
        );
        _timer.Change(Patience, Timeout.InfiniteTimeSpan);
    }

    /// <summary>Cancelled when neither this join nor any other of the queue has had an answer for <see cref="Patience"/>.</summary>
    public CancellationToken Late => _late.Token;

    /// <summary>Records a server response.</summary>
    public void Answered() => _queue.Answered(_clock);

    /// <summary>Records that the node has joined.</summary>
    public void Joined() => _queue.Joined(_clock);

    /// <inheritdoc/>
    /// <remarks>The token source is not disposed, because the timer callback may be running.</remarks>
    public void Dispose()
    {
        _timer.Dispose();
        _queue.EndTurn();
    }

    private void CheckDeadline()
    {
        var left = Patience - _clock.GetElapsedTime(Math.Max(_began, _queue.LastAnswer));
        if (left > TimeSpan.Zero)
        {
            // Add a millisecond, or a timer that fires early would spin.
            _timer.Change(left + TimeSpan.FromMilliseconds(1), Timeout.InfiniteTimeSpan);
        }
        else
        {
            _late.Cancel();
        }
    }
}
