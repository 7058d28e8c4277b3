using System.Diagnostics.CodeAnalysis;

namespace DemoFl.Node.Connections;

/// <summary>
/// The joins of a process's nodes. A thousand at once would all be late on a busy machine, and begin again together; in turns each is soon done. And none is late
/// while others get on: the server is there, and has much to do. Thread-safe.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "A semaphore whose handle nobody asks for holds nothing.")]
public sealed class JoinQueue
{
    /// <summary>Joins that are under way together: enough for a server that is a tenth of a second away to take hundreds a second.</summary>
    public const int AtATime = 64;

    private readonly SemaphoreSlim _turns = new(AtATime);

    private long _lastAnswer;
    private long _lastJoin;

    /// <summary>When the server last answered anything in a join, as the clock's timestamp; 0 for never.</summary>
    public long LastAnswer => Interlocked.Read(ref _lastAnswer);

    /// <summary>When it last took a node, likewise.</summary>
    public long LastJoin => Interlocked.Read(ref _lastJoin);

    /// <summary>Waits until fewer than <see cref="AtATime"/> joins are under way. The turn ends with its disposal.</summary>
    public async Task<JoinTurn> TakeTurnAsync(TimeProvider clock, CancellationToken cancellation)
    {
        await _turns.WaitAsync(cancellation);
        return new JoinTurn(this, clock);
    }

    /// <summary>The server answered in a join.</summary>
    public void Answered(TimeProvider clock) => Interlocked.Exchange(ref _lastAnswer, clock.GetTimestamp());

    /// <summary>It took a node.</summary>
    public void Joined(TimeProvider clock) => Interlocked.Exchange(ref _lastJoin, clock.GetTimestamp());

    /// <summary>A join is over, however it went.</summary>
    public void EndTurn() => _turns.Release();
}
