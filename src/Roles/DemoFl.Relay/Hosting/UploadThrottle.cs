using System.Diagnostics.CodeAnalysis;
using System.IO.Pipelines;
using DemoFl.Relay.Peers;

namespace DemoFl.Relay.Hosting;

/// <summary>
/// Throttles reads from bulk connections; light connections are read immediately. A leader's heartbeat passes through the thread pool queue
/// several times and would wait behind a hundred uploads each time, so uploads wait here instead. A permit's release is queued on the pool
/// when it is acquired, so no peer can hold on to one. Thread-safe.
/// </summary>
/// <param name="atOnce">Number of permits.</param>
/// <param name="few">Number of bulk connections up to which reads are not throttled, since each permit wakes a thread.</param>
/// <param name="pool">The scheduler of the connections' work.</param>
/// <param name="clock">Time source for the counting periods.</param>
[SuppressMessage(
    "Design",
    "CA1001",
    Justification = "A semaphore whose handle nobody asks for holds nothing, and connections are still read while the server stops."
)]
internal sealed class UploadThrottle(int atOnce, int few, PipeScheduler pool, TimeProvider clock)
{
    /// <summary>Bytes read from a connection per permit.</summary>
    public const int TurnBytes = 2 * BlockPool.BlockBytes;

    /// <summary>The window in which bulk connections are counted.</summary>
    public static readonly TimeSpan Period = TimeSpan.FromMilliseconds(250);

    private readonly SemaphoreSlim _turns = new(atOnce);
    private readonly Lock _gate = new();
    private readonly long _began = clock.GetTimestamp();
    private long _period;
    private int _counted;
    private int _countedBefore;

    /// <summary>Wraps a transport with throttled reads.</summary>
    public IDuplexPipe Over(IDuplexPipe transport) => new Transport(transport, this);

    /// <summary>Counts a bulk connection, and returns whether this period or the previous one exceeded the threshold.</summary>
    /// <param name="countedIn">The period in which it was last counted.</param>
    private bool AreMany(ref long? countedIn)
    {
        lock (_gate)
        {
            long period = clock.GetElapsedTime(_began).Ticks / Period.Ticks;
            if (period != _period)
            {
                _countedBefore = period == _period + 1 ? _counted : 0;
                _counted = 0;
                _period = period;
            }

            _counted += countedIn == period ? 0 : 1;
            countedIn = period;
            return Math.Max(_counted, _countedBefore) > few;
        }
    }

    private async Task TakeAsync()
    {
        await _turns.WaitAsync();
        pool.Schedule(static turns => ((SemaphoreSlim)turns!).Release(), _turns);
    }

    private sealed class Transport(IDuplexPipe transport, UploadThrottle turns) : CountingTransport(transport)
    {
        private long _taken;
        private long? _countedIn;

        public override ValueTask<ReadResult> ReadAsync(CancellationToken cancellationToken = default)
        {
            if (_taken < TurnBytes)
            {
                return ReadCountedAsync(cancellationToken);
            }

            _taken = 0;
            return turns.AreMany(ref _countedIn) ? ReadInTurnAsync(cancellationToken) : ReadCountedAsync(cancellationToken);
        }

        protected override void Count(long bytes) => _taken += bytes;

        private async ValueTask<ReadResult> ReadInTurnAsync(CancellationToken cancellation)
        {
            await turns.TakeAsync();
            return await ReadCountedAsync(cancellation);
        }
    }
}
