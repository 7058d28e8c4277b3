using System.Diagnostics.CodeAnalysis;
using DemoFl.Wire;

namespace DemoFl.Relay.Services;

/// <summary>
/// Lets long models leave a few at a time. A hundred at once are done no sooner, and a leader's beat would wait behind them all. A turn lasts as long as a processor needs for the model and no
/// longer: who has a slow line takes the rest beside the others. Thread-safe.
/// </summary>
/// <param name="atOnce">So many.</param>
/// <param name="clock">For the turns.</param>
[SuppressMessage("Design", "CA1001", Justification = "A semaphore whose handle nobody asks for holds nothing, and models may still leave when a run is over.")]
internal sealed class ModelTurns(int atOnce, TimeProvider clock)
{
    /// <summary>Bytes from which on a model waits.</summary>
    public const int Long = 1 << 20;

    /// <summary>Whatever the model's length: slow parties must not begin much later for it.</summary>
    public static readonly TimeSpan LongestTurn = TimeSpan.FromMilliseconds(50);

    /// <summary>Then it leaves without a turn, well before its node gives up.</summary>
    public static readonly TimeSpan LongestWait = TimedStreams.Patience / 3;

    /// <summary>What one processor sends at least.</summary>
    private const double BytesPerSecond = 200e6;

    private readonly SemaphoreSlim _turns = new(atOnce);

    /// <summary>Sends a model of so many bytes when it is its turn.</summary>
    public async Task SendAsync(int length, Func<Task> send, CancellationToken cancellation)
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
