using System.IO.Pipelines;

namespace DemoFl.Relay.Peers;

/// <summary>Counts a connection's bytes until a session joins on it, then passes them through uncounted.</summary>
internal sealed class MeteredTransport(IDuplexPipe transport, PeerConnection peer) : CountingTransport(transport)
{
    public override ValueTask<ReadResult> ReadAsync(CancellationToken cancellationToken = default) =>
        peer.IsJoined ? Uncounted.ReadAsync(cancellationToken) : ReadCountedAsync(cancellationToken);

    protected override void Count(long bytes)
    {
        if (!peer.IsJoined)
        {
            peer.Received(bytes);
        }
    }
}
