using DemoFl.Coordinator.Events;
using DemoFl.Protocol;
using DemoFl.Relay;
using DemoFl.Relay.Cluster;

namespace DemoFl.Hosting.Output;

/// <summary>Prints a cluster server's events as JSON lines.</summary>
internal sealed class ClusterEventLines(EventLines lines) : IClusterObserver
{
    public void On(ClusterEvent happened)
    {
        RunLine line = happened switch
        {
            ClusterEvent.Follows m => new RunLine.Follows(m.Coordinator, m.IsSelf),
            ClusterEvent.RoundAgreed m => new RunLine.ClusterRoundAgreed(m.Round.Value, m.Parties),
            ClusterEvent.Reaches m => new RunLine.Reaches { Servers = m.Servers },
            ClusterEvent.Members m => new RunLine.Members(m.Servers),
            ClusterEvent.Removed => new RunLine.Removed(),
            ClusterEvent.WaitsToCount => new RunLine.WaitsToCount(),
            ClusterEvent.RolledBack m => new RunLine.RolledBack(m.Witness, m.Stored, m.Acknowledged),
            ClusterEvent.Counts => new RunLine.Counts(),
            _ => throw new ArgumentOutOfRangeException(nameof(happened)),
        };
        lines.Write(line);
    }

    public void On(CoordinatorEvent happened) => lines.On(happened);

    public void On(RoundReport report) => lines.On(report);
}
