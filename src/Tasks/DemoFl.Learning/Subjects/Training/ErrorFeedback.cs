using DemoFl.Protocol;

namespace DemoFl.Learning;

/// <summary>
/// Error feedback (Seide, Fu, Droppo, Li, Yu 2014): a party's accumulated compression error, added to its next update. Held only in memory,
/// so a restart loses part of one update. Thread-safe.
/// </summary>
internal sealed class ErrorFeedback
{
    private readonly Lock _lock = new();
    private float[] _settled = [];
    private (Round Round, float[] Residual) _pending = (default, []);

    /// <summary>The residual after all committed rounds; initially empty. Must not be modified.</summary>
    public ReadOnlySpan<float> Settled
    {
        get
        {
            lock (_lock)
            {
                return _settled;
            }
        }
    }

    /// <summary>Whether a round's outcome is unknown. If that round has committed, <see cref="Settled"/> is outdated.</summary>
    public bool IsPending
    {
        get
        {
            lock (_lock)
            {
                return _pending.Residual.Length > 0;
            }
        }
    }

    /// <summary>Stages a round's residual. If the round never commits, the previous residual stays in effect.</summary>
    public void Keep(Round round, float[] residual)
    {
        lock (_lock)
        {
            _pending = (round, residual);
        }
    }

    /// <summary>Adopts the residual staged for this round.</summary>
    public void Committed(Round round)
    {
        lock (_lock)
        {
            _settled = _pending.Round == round ? _pending.Residual : _settled;
            _pending = (default, []);
        }
    }
}
