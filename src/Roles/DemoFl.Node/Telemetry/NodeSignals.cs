namespace DemoFl.Node.Telemetry;

/// <summary>Counts what happens to a node, and passes it on.</summary>
internal sealed class NodeSignals(INodeObserver observer) : INodeObserver
{
    public void On(string node, NodeEvent happened)
    {
        switch (happened)
        {
            case NodeEvent.SlotTaken:
                NodeMeter.Slots.Add(1);
                break;
            case NodeEvent.Declined:
                Count("declined");
                break;
            case NodeEvent.RoundEnded m when m.Round != default || m.AbortReason is not null:
                Count(m.AbortReason is null ? "committed" : "aborted");
                break;
        }

        observer.On(node, happened);
    }

    private static void Count(string outcome) => NodeMeter.Rounds.Add(1, new KeyValuePair<string, object?>("demofl.outcome", outcome));
}
