using System.Diagnostics.CodeAnalysis;
using DemoFl.Wire;

namespace DemoFl.Relay.Services;

/// <summary>
/// Limits concurrent downloads of large models. A hundred at once finish no sooner and delay leaders' heartbeats. A permit lasts only as
/// long as one core needs to send the model, so a party with low bandwidth finishes without one. Thread-safe.
/// </summary>
/// <param name="atOnce">Number of permits.</param>
/// <param name="clock">Time source for permit expiry.</param>
[SuppressMessage(
    "Design",
    "CA1001",
    Justification = "A semaphore whose handle nobody asks for holds nothing, and models may still leave when a run is over."
)]
internal sealed class DownloadThrottle(int atOnce, TimeProvider clock)
{
    /// <summary>Model size in bytes from which a permit is needed.</summary>
    public const int Long = 1 << 20;

    /// <summary>Caps a permit's duration for any model size, so that slow parties do not start much later.</summary>
    public static readonly TimeSpan LongestTurn = TimeSpan.FromMilliseconds(50);

    /// <summary>After this wait the model is sent without a permit, well before the node times out.</summary>
    public static readonly TimeSpan LongestWait = TimedStreams.Patience / 3;

    /// <summary>Lower bound on one core's send throughput.</summary>
    private const double BytesPerSecond = 200e6;

    private readonly SemaphoreSlim _turns = new(atOnce);

    /// <summary>Sends a model, first waiting for a permit if it is large.</summary>
    public async Task SendAsync(long length, Func<Task> send, CancellationToken cancellation)
    {
        if (length < Long || !await _turns.WaitAsync(LongestWait, cancellation))
        {
            await send();
            return;
        }

        Task sending;
        try
        {
            sending = send();
            var turn = TimeSpan.FromSeconds(Math.Min(length / BytesPerSecond, LongestTurn.TotalSeconds));
            await sending.WaitAsync(turn, clock, CancellationToken.None).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
        finally
        {
            _turns.Release();
        }

        await sending;
    }
}
