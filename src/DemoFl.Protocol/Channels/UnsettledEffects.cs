namespace DemoFl.Protocol;

/// <summary>
/// Defers effects, in order, on channels whose leader has not confirmed its suites. If key agreement restarts after a downgrade, nothing
/// was sealed or masked under the weaker keys. Hybrid channels defer nothing.
/// </summary>
/// <param name="awaits">Whether the channel to a slot's leader exists but is not settled.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class UnsettledEffects(Func<Slot, bool> awaits)
{
    private readonly List<NodeEffect> _waiting = [];

    /// <summary>Defers the effect if necessary, and returns whether it did.</summary>
    public bool Holds(NodeEffect effect)
    {
        if (effect is NodeEffect.SeatLeaders or NodeEffect.CloseRound)
        {
            _waiting.Clear();
        }

        bool waits = Needs(effect).Any(awaits);
        if (waits)
        {
            _waiting.Add(effect);
        }

        return waits;
    }

    /// <summary>Removes and returns the effects whose channels have settled.</summary>
    public IReadOnlyList<NodeEffect> Release()
    {
        if (_waiting.Count == 0)
        {
            return [];
        }

        NodeEffect[] ready = [.. _waiting.Where(e => !Needs(e).Any(awaits))];
        _waiting.RemoveAll(ready.Contains);
        return ready;
    }

    private static IEnumerable<Slot> Needs(NodeEffect effect) =>
        effect switch
        {
            NodeEffect.ToHolder m => [m.Slot],
            NodeEffect.Reseal m => [m.Slot],
            NodeEffect.MaskUpdate { Leaders: { } leaders } => leaders.Seats.Select(s => s.Slot),
            _ => [],
        };
}
