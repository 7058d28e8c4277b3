using DemoFl.Wire;

namespace DemoFl.Coordinator.Sessions;

/// <summary>The newest round in which a node is a party, for a model request that waits for the next one. Thread-safe.</summary>
internal sealed class PartySelection
{
    /// <summary>Below the idle timeouts of proxies. After a longer wait, one more round trip hardly matters.</summary>
    public static readonly TimeSpan LongestWait = TimeSpan.FromSeconds(8);

    private readonly ChangeSignal _changed = new();
    private ulong _round;
    private volatile bool _isClosed;

    public void Select(Round round)
    {
        Volatile.Write(ref _round, round.Value);
        _changed.Raise();
    }

    /// <summary>Ends all waits, present and future.</summary>
    public void Close()
    {
        _isClosed = true;
        _changed.Raise();
    }

    /// <summary>Waits for a later round than <paramref name="last"/>; null on timeout or when the session ends.</summary>
    public async Task<Round?> NextAsync(Round last, TimeProvider clock, CancellationToken cancellation)
    {
        var changed = _changed.Next;
        if (!_isClosed && After(last) is null)
        {
            await ChangeSignal.AnyAsync([changed], LongestWait, clock, cancellation);
        }

        return After(last);
    }

    private Round? After(Round last) => Volatile.Read(ref _round) is var round && round > last.Value ? new Round(round) : null;
}
