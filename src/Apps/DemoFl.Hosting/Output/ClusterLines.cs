using DemoFl.Mesh.Consensus;
using DemoFl.Protocol;
using DemoFl.Relay;
using DemoFl.Relay.Cluster;

namespace DemoFl.Hosting.Output;

/// <summary>Prints a cluster server's events as text: committed rounds, and the run's details while it coordinates.</summary>
internal sealed class ClusterLines(TextWriter output, NodeNames names, int others) : IClusterObserver
{
    private readonly RunLines _run = new(output, names);
    private readonly ReachabilityLines _reached = new(others);
    private bool _wasRolledBack;
    private bool _coordinates;

    public void On(ClusterEvent happened)
    {
        _wasRolledBack |= happened is ClusterEvent.RolledBack;
        string? line = happened switch
        {
            ClusterEvent.Follows m => Follow(m),
            ClusterEvent.RoundAgreed m when !_coordinates => $"round {m.Round}: {m.Parties} parties",
            ClusterEvent.Reaches m => _reached.Changed(m.Servers),
            ClusterEvent.Members m => Count(m),
            ClusterEvent.Removed => "this server was removed from the cluster, and stops",
            ClusterEvent.WaitsToCount => "this folder is new: waiting for all other servers to connect, or to admit this one. "
                + "To restore a lost cluster, give one server the backup, and start all with the newest server list. "
                + "If no run ever existed, and some cannot connect or their list has changed, restart all with --begin-with-majority",
            ClusterEvent.Counts when _wasRolledBack => RollbackLog.Readmitted,
            _ => null,
        };
        if (line is not null)
        {
            output.WriteLine(line);
        }
    }

    public void On(CoordinatorEvent happened) => _run.On(happened);

    public void On(RoundReport report) => _run.On(report);

    private string Count(ClusterEvent.Members m)
    {
        _reached.Others = m.Servers.Count - 1;
        return $"the voting servers are {string.Join(", ", m.Servers)}";
    }

    private string Follow(ClusterEvent.Follows m)
    {
        _coordinates = m.IsSelf;
        return m.IsSelf ? "this server coordinates" : $"{m.Coordinator} coordinates";
    }
}
