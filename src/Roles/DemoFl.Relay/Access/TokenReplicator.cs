using DemoFl.Mesh.Consensus;
using DemoFl.Relay.Cluster;
using DemoFl.Relay.Hosting;
using DemoFl.V1;
using Google.Protobuf;
using Grpc.Core;

namespace DemoFl.Relay.Access;

/// <summary>Connects a <see cref="TokenStore"/> to the cluster's consensus log. Thread-safe.</summary>
internal sealed class TokenReplicator(NodeId self, ConsensusLoop loop, ClusterFollower follower, Listener listener)
{
    /// <summary>
    /// Whether this server coordinates, or has followed a coordinator and is still in sync. An election does not interrupt that, but a
    /// partition does, within the patience of the readiness probe.
    /// </summary>
    public bool IsCurrent =>
        follower.HasBegun && (loop.Coordinator == self || (listener.Current.Coordinator is not null && listener.Readiness.IsInSync));

    public static RpcException Starting() => new(new Status(StatusCode.Unavailable, "The cluster is still starting. Try again."));

    /// <exception cref="RpcException">Unavailable: this server cannot commit entries.</exception>
    public void RequireCoordinator()
    {
        if (loop.Coordinator != self)
        {
            throw listener.Current.Absence();
        }

        if (!follower.HasBegun)
        {
            throw Starting();
        }
    }

    /// <exception cref="OperationCanceledException">This server is no longer the coordinator.</exception>
    public Task CommitAsync(AccessTokenChange change) =>
        loop.AgreeAsync(new Agreement.Noted(new ClusterNote { Tokens = change }.ToByteArray()));
}
