using System.Diagnostics.CodeAnalysis;

namespace DemoFl.Relay.Services;

/// <summary>
/// Limits concurrent sends of large broadcast frames. A round request lists its parties, so 10,000 simultaneous copies for 10,000 parties
/// take gigabytes. Stalled receivers delay the others only briefly. Thread-safe.
/// </summary>
/// <param name="atOnce">Maximum number of concurrent sends.</param>
/// <param name="patience">How long a frame waits for a permit while no other send completes.</param>
[SuppressMessage(
    "Design",
    "CA1001",
    Justification = "A semaphore whose handle nobody asks for holds nothing, and frames may still leave when a run is over."
)]
internal sealed class BroadcastThrottle(int atOnce, TimeSpan patience)
{
    /// <summary>Frame size in bytes from which a permit is needed.</summary>
    public const int Long = 64 * 1024;

    private readonly SemaphoreSlim _turns = new(atOnce);
    private long _taken;

    /// <summary>Sends a frame, first waiting for a permit if it is large.</summary>
    public async Task SendAsync(int length, Func<Task> send, CancellationToken cancellation)
    {
        bool hasTurn = length >= Long && await HasTurnAsync(cancellation);
        try
        {
            await send();
        }
        finally
        {
            if (hasTurn)
            {
                Interlocked.Increment(ref _taken);
                _turns.Release();
            }
        }
    }

    /// <summary>Acquires a permit; returns false if all permit holders are stalled.</summary>
    private async Task<bool> HasTurnAsync(CancellationToken cancellation)
    {
        while (true)
        {
            long taken = Interlocked.Read(ref _taken);
            if (await _turns.WaitAsync(patience, cancellation))
            {
                return true;
            }

            if (Interlocked.Read(ref _taken) == taken)
            {
                return false;
            }
        }
    }
}
