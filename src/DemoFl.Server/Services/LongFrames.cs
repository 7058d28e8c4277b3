using System.Diagnostics.CodeAnalysis;

namespace DemoFl.Relay.Services;

/// <summary>
/// Lets long frames that go to everybody leave a few at a time: a round of ten thousand parties has a list of them, and as many copies of that at once are gigabytes. Those
/// who take nothing hold the others up for a moment and no longer. Thread-safe.
/// </summary>
/// <param name="atOnce">So many.</param>
/// <param name="patience">How long one waits for its turn while nobody else's frame is taken.</param>
[SuppressMessage("Design", "CA1001", Justification = "A semaphore whose handle nobody asks for holds nothing, and frames may still leave when a run is over.")]
internal sealed class LongFrames(int atOnce, TimeSpan patience)
{
    /// <summary>Bytes from which on a frame waits.</summary>
    public const int Long = 64 * 1024;

    private readonly SemaphoreSlim _turns = new(atOnce);
    private long _taken;

    /// <summary>Sends a frame of so many bytes when it is its turn.</summary>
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

    /// <summary>False when all who have a turn are stuck.</summary>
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
