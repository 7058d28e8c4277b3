using System.Diagnostics.CodeAnalysis;
using System.IO.Pipelines;
using DemoFl.Relay.Peers;

namespace DemoFl.Relay.Hosting;

/// <summary>
/// Connections that bring much are read in turns, and those that bring little at once. A leader's beat passes the pool's queue several times, and would wait behind a hundred uploads each time;
/// so these wait here, and the queue stays short. A turn ends when the pool has come to what was queued with its beginning: no peer can keep one. Thread-safe.
/// </summary>
/// <param name="atOnce">So many turns.</param>
/// <param name="few">While no more connections bring much, they need no turns, each of which wakes a thread.</param>
/// <param name="pool">Where the connections' work is queued.</param>
/// <param name="clock">For counting them.</param>
[SuppressMessage("Design", "CA1001", Justification = "A semaphore whose handle nobody asks for holds nothing, and connections are still read while the server stops.")]
internal sealed class BulkTurns(int atOnce, int few, PipeScheduler pool, TimeProvider clock)
{
    /// <summary>What is taken of a connection from one of its turns to the next.</summary>
    public const int TurnBytes = 2 * BlockPool.BlockBytes;

    /// <summary>Connections are counted anew for each such time.</summary>
    public static readonly TimeSpan Period = TimeSpan.FromMilliseconds(250);

    private readonly SemaphoreSlim _turns = new(atOnce);
    private readonly Lock _gate = new();
    private readonly long _began = clock.GetTimestamp();
    private long _period;
    private int _counted;
    private int _countedBefore;

    /// <summary>The same bytes, in turns.</summary>
    public IDuplexPipe Over(IDuplexPipe transport) => new Transport(transport, this);

    /// <summary>Counts a connection that has brought much; whether many have, in this period or the one before.</summary>
    /// <param name="countedIn">The period in which it was last counted.</param>
    private bool AreMany(ref long? countedIn)
    {
        lock (_gate)
        {
            long period = clock.GetElapsedTime(_began).Ticks / Period.Ticks;
            if (period != _period)
            {
                (_countedBefore, _counted, _period) = (period == _period + 1 ? _counted : 0, 0, period);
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

    private sealed class Transport(IDuplexPipe transport, BulkTurns turns) : CountingTransport(transport)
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
