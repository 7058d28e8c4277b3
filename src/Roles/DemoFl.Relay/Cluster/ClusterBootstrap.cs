using DemoFl.Mesh.Consensus;
using DemoFl.V1;
using DemoFl.Wire;
using Google.Protobuf;

namespace DemoFl.Relay.Cluster;

/// <summary>Cluster bootstrap: a new server proposes an initial state, either its standalone history or a fresh start.</summary>
internal sealed class ClusterBootstrap(ClusterSettings settings, Arrival brought)
{
    private readonly byte[] _note = new ClusterNote
    {
        Arrival = new Arrival(brought) { Server = Field.Of(settings.Self!.Id) },
    }.ToByteArray();

    /// <summary>Repeats the proposal until the cluster has bootstrapped, since messages may be lost.</summary>
    public async Task TellAsync(ConsensusLoop loop, ClusterFollower follower, TimeProvider clock, CancellationToken stop)
    {
        byte[] begin = new ClusterNote { Begin = true }.ToByteArray();
        long began = clock.GetTimestamp();
        while (!follower.HasBegun)
        {
            loop.Send(_note);
            if (
                settings.BeginsWithMajority
                && follower.Arrived > settings.Servers.Members.Length / 2
                && clock.GetElapsedTime(began) > 20 * settings.Heartbeat
            )
            {
                loop.Send(begin);
            }

            await Task.Delay(2 * settings.Heartbeat, clock, stop);
        }
    }
}
