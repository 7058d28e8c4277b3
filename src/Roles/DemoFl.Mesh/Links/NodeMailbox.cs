using DemoFl.V1;
using DemoFl.Wire;
using Grpc.Core;

namespace DemoFl.Mesh.Links;

/// <summary>Where the envelopes for this institution's node come in: its mailbox, while it has one. Thread-safe.</summary>
internal sealed class NodeMailbox
{
    private Mailbox? _mailbox;

    /// <summary>Begins a mailbox; the one before is closed.</summary>
    public Mailbox Open()
    {
        var next = new Mailbox();
        Interlocked.Exchange(ref _mailbox, next)?.Close();
        return next;
    }

    /// <summary>False when the node takes nothing now.</summary>
    public bool TryDeliver(NodeId sender, Passage passage) => Volatile.Read(ref _mailbox)?.TryPost(EnvelopeOf(sender, passage)) == true;

    /// <summary>Waits for room.</summary>
    /// <exception cref="RpcException">Unavailable: the node takes nothing now.</exception>
    public async Task DeliverAsync(NodeId sender, Passage passage, CancellationToken cancellation)
    {
        try
        {
            await (Volatile.Read(ref _mailbox) ?? throw Closed()).PostBulkAsync(EnvelopeOf(sender, passage), cancellation);
        }
        catch (System.Threading.Channels.ChannelClosedException)
        {
            throw Closed();
        }
    }

    private static RpcException Closed() => new(new Status(StatusCode.Unavailable, "This institution's node takes no envelopes now."));

    private static Envelope EnvelopeOf(NodeId sender, Passage passage) => new() { Peer = Field.Of(sender), Content = passage.Content, Refused = passage.Refused };
}
