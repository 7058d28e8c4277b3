namespace DemoFl.Protocol;

public abstract partial record CoordinatorEvent
{
    /// <summary>A node of an earlier release does not know rounds like this run's: it is neither a party nor a leader.</summary>
    public sealed record TurnedAway(NodeId Node, string Name, string Reason) : CoordinatorEvent;

    /// <summary>A node of the first release takes part: the keys that others share with it come from P-256 alone.</summary>
    public sealed record ClassicalKeys(NodeId Node, string Name) : CoordinatorEvent;

    /// <summary>Nodes before version 0.3 are connected, so rounds are clipped and parties do not evaluate.</summary>
    public sealed record LegacyNodes(ValueList<string> Names) : CoordinatorEvent;
}
