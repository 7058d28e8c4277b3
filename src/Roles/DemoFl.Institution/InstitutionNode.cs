using DemoFl.Mesh.Links;
using DemoFl.Node;
using DemoFl.Node.Connections;
using DemoFl.Protocol;
using Grpc.Core;
using Microsoft.Extensions.Logging;

namespace DemoFl.Institution;

/// <summary>This institution's node, which goes to whoever coordinates.</summary>
/// <param name="options">But for the server.</param>
/// <param name="self">This institution.</param>
/// <param name="own">The connection to itself.</param>
/// <param name="others">The connections to the others.</param>
/// <param name="currentCoordinator">Who coordinates.</param>
/// <param name="observer">Told what happens to the node.</param>
/// <param name="loggers">For the node.</param>
/// <param name="clock">For the node.</param>
internal sealed class InstitutionNode(
    NodeOptions options, NodeId self, (Uri Address, ServerConnection Connection) own, PeerNetwork others, CurrentCoordinator currentCoordinator, INodeObserver observer,
    ILoggerFactory loggers, TimeProvider clock)
{
    /// <summary>Runs until a coordinator says that the run is over.</summary>
    /// <exception cref="NodeRefusedException">A coordinator does not admit this node, or the owner's policy does not admit the job.</exception>
    /// <exception cref="OperationCanceledException">Cancelled.</exception>
    public async Task<(bool Succeeded, string Reason)> RunAsync(CancellationToken cancellation)
    {
        await using var memories = new RunMemories();
        while (true)
        {
            var (coordinator, replaced) = await currentCoordinator.FindAsync(cancellation);
            using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellation, replaced);
            var (address, connection) = coordinator == self ? own : (others.LinkTo(coordinator).Address, others.LinkTo(coordinator).Connection);
            var node = new Node.Node(options with { Server = address }, connection, observer, loggers.CreateLogger<Node.Node>(), clock);
            try
            {
                return await node.RunAsync(memories, either.Token);
            }
            catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
            {
                // There is another coordinator.
            }
            catch (RpcException e)
            {
                Log.NodeAlone(loggers.CreateLogger<InstitutionNode>(), CallFailure.Reason(e));
            }
        }
    }
}
