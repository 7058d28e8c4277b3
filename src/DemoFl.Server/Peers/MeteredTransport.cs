using System.IO.Pipelines;

namespace DemoFl.Relay.Peers;

/// <summary>A connection's bytes, counted until a session has joined on it and passed through as they are afterwards.</summary>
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
