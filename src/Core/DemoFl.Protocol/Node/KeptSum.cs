namespace DemoFl.Protocol;

/// <summary>
/// The sum that this process could hand out as a leader when its earlier connection ended: a coordinator that was restarted asks for it (DESIGN section 7,
/// step 6). Kept until the end of its round is known.
/// </summary>
internal sealed class KeptSum(NodeMemory memory)
{
    /// <summary>Null where there was none, and once its round is over.</summary>
    public NodeEffect.ReleaseSum? Sum { get; private set; } = memory.Agreed;

    /// <summary>False for what is not about the round of the earlier connection.</summary>
    public bool Step(ServerMessage message, List<NodeEffect> effects)
    {
        switch (message)
        {
            case ServerMessage.ReleaseAsked m when m.Round == memory.LastRound && (m.Round != default || memory.HadRoundZero):
                effects.Add((Sum?.Spec.Round, Sum?.Attempt) == (m.Round, m.Attempt)
                    ? Sum!
                    : new NodeEffect.Tell(new NodeMessage.LeaderRefused(m.Round, "this node holds no sum of that attempt")));
                return true;
            case ServerMessage.RoundCommitted m when m.Round == Sum?.Spec.Round:
                Forget(committed: true, effects);
                return true;
            case ServerMessage.RoundAborted m when m.Round == Sum?.Spec.Round:
                Forget(committed: false, effects);
                return true;
            default:
                return false;
        }
    }

    /// <summary>The round is over, one way or the other.</summary>
    public void Forget(bool committed, List<NodeEffect> effects)
    {
        if (Sum is { } sum)
        {
            Sum = null;
            effects.Add(new NodeEffect.CloseRound(sum.Spec.Round, committed));
        }
    }
}
