namespace DemoFl.Relay.Cluster;

/// <summary>The cluster's identity, which must match on all servers before they run consensus.</summary>
/// <param name="Text">Human-readable description of the workload.</param>
/// <param name="Start">Hash of the initial model.</param>
/// <param name="Clip">The initial clipping bound.</param>
internal sealed record ClusterIdentity(string Text, Hash256 Start, double Clip);
