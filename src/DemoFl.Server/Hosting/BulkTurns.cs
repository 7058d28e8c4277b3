using System.Diagnostics.CodeAnalysis;
using System.IO.Pipelines;
using DemoFl.Relay.Peers;

namespace DemoFl.Relay.Hosting;

/// <summary>
/// Connections that bring much are read in turns, and those that bring little at once. A leader's beat passes the pool's queue several times, and would wait behind a hundred uploads each time;
/// so these wait here, and the queue stays short. A turn ends when the pool has come to what was queued with its beginning: no peer can keep one. Thread-safe.
/// </summary>
/// <param name="atOnce">So many turns.</param>
/// <param name="pool">Where the connections' work is queued.</param>
[SuppressMessage("Design", "CA1001", Justification = "A semaphore whose handle nobody asks for holds nothing, and connections are still read while the server stops.")]
internal sealed class BulkTurns(int atOnce, PipeScheduler pool)
{
    /// <summary>What is taken of a connection from one of its turns to the next.</summary>
    public const int TurnBytes = 2 * BlockPool.BlockBytes;

    private readonly SemaphoreSlim _turns = new(atOnce);

    /// <summary>The same bytes, in turns.</summary>
    public IDuplexPipe Over(IDuplexPipe transport) => new Transport(transport, this);

    private async Task TakeAsync()
    {
        await _turns.WaitAsync();
        pool.Schedule(static turns => ((SemaphoreSlim)turns!).Release(), _turns);
    }

    private sealed class Transport(IDuplexPipe transport, BulkTurns turns) : CountingTransport(transport)
    {
        private long _taken;

        public override ValueTask<ReadResult> ReadAsync(CancellationToken cancellationToken = default) =>
            _taken < TurnBytes ? ReadCountedAsync(cancellationToken) : ReadInTurnAsync(cancellationToken);

        protected override void Count(long bytes) => _taken += bytes;

        private async ValueTask<ReadResult> ReadInTurnAsync(CancellationToken cancellation)
        {
            _taken = 0;
            await turns.TakeAsync();
            return await ReadCountedAsync(cancellation);
        }
    }
}
