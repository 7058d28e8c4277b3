using System.Diagnostics.CodeAnalysis;

namespace DemoFl.Wire.Connections;

/// <summary>
/// Limits concurrent joins by a process's nodes. A thousand at once would all time out on a busy machine and retry together. No join times
/// out while others progress, since the server is then merely busy. Thread-safe.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "The semaphore's wait handle is never created, so there is nothing to dispose.")]
internal sealed class JoinQueue
{
    /// <summary>Maximum concurrent joins: enough for hundreds per second at 100 ms latency.</summary>
    public const int AtATime = 64;

    private readonly SemaphoreSlim _turns = new(AtATime);

    private long _lastAnswer;
    private long _lastJoin;

    /// <summary>Timestamp of the server's last response in any join; 0 for none.</summary>
    public long LastAnswer => Interlocked.Read(ref _lastAnswer);

    /// <summary>Timestamp of the last completed join; 0 for none.</summary>
    public long LastJoin => Interlocked.Read(ref _lastJoin);

    /// <summary>Waits until fewer than <see cref="AtATime"/> joins are in progress. Dispose the result to release the permit.</summary>
    public async Task<JoinTurn> TakeTurnAsync(TimeProvider clock, CancellationToken cancellation)
    {
        await _turns.WaitAsync(cancellation);
        return new JoinTurn(this, clock);
    }

    /// <summary>Records a server response.</summary>
    public void Answered(TimeProvider clock) => Interlocked.Exchange(ref _lastAnswer, clock.GetTimestamp());

    /// <summary>Records a completed join.</summary>
    public void Joined(TimeProvider clock) => Interlocked.Exchange(ref _lastJoin, clock.GetTimestamp());

    /// <summary>Releases a permit, whether the join succeeded or not.</summary>
    public void EndTurn() => _turns.Release();
}
