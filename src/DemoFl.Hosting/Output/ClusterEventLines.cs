using System.Text.Json.Nodes;
using DemoFl.Protocol;
using DemoFl.Relay;
using DemoFl.Relay.Cluster;

namespace DemoFl.Hosting.Output;

/// <summary>Prints a cluster server's events as JSON lines.</summary>
internal sealed class ClusterEventLines(EventLines lines) : IClusterObserver
{
    public void On(ClusterEvent happened)
    {
        switch (happened)
        {
            case ClusterEvent.Follows m:
                lines.Write("follows", new JsonObject { ["coordinator"] = m.Coordinator, ["self"] = m.IsSelf });
                break;
            case ClusterEvent.RoundAgreed m:
                lines.Write("roundAgreed", new JsonObject { ["round"] = m.Round.Value, ["parties"] = m.Parties });
                break;
            case ClusterEvent.Reaches m:
                lines.Write("reaches", new JsonObject { ["servers"] = new JsonArray([.. m.Servers.Select(n => (JsonNode)n)]) });
                break;
            case ClusterEvent.Members m:
                lines.Write("members", new JsonObject { ["servers"] = new JsonArray([.. m.Servers.Select(n => (JsonNode)n)]) });
                break;
            case ClusterEvent.Removed:
                lines.Write("removed", []);
                break;
            case ClusterEvent.WaitsToCount:
                lines.Write("waitsToCount", []);
                break;
            case ClusterEvent.RolledBack m:
                lines.Write(
                    "rolledBack",
                    new()
                    {
                        ["witness"] = m.Witness,
                        ["stored"] = m.Stored,
                        ["acknowledged"] = m.Acknowledged,
                    }
                );
                break;
            case ClusterEvent.Counts:
                lines.Write("counts", []);
                break;
        }
    }

    public void On(CoordinatorEvent happened) => lines.On(happened);

    public void On(RoundReport report) => lines.On(report);
}
