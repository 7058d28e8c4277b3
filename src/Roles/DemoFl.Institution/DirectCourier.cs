using DemoFl.Mesh.Links;
using DemoFl.Node;
using DemoFl.Protocol;
using DemoFl.V1;
using DemoFl.Wire;
using Grpc.Core;

namespace DemoFl.Institution;

/// <summary>Carries the envelopes of this institution's node to and from the others', for as long as the node stays with one coordinator.</summary>
internal sealed class DirectCourier(NodeId self, PeerNetwork others, Mailbox mailbox) : ICourier, IAsyncStreamReader<Envelope>
{
    public IAsyncStreamReader<Envelope> Incoming => this;

    public Envelope Current { get; private set; } = new();

    public async Task<bool> MoveNext(CancellationToken cancellationToken)
    {
        if (await mailbox.TakeAsync(cancellationToken) is not { } next)
        {
            return false;
        }

        Current = next;
        return true;
    }

    public Task SendAsync(Envelope envelope)
    {
        // A leader is a party of its own slot, too.
        if (Field.Node(envelope.Peer, "envelope.peer") == self)
        {
            mailbox.TryPost(envelope);
        }
        else
        {
            others.Post(new Passage { From = Field.Of(self), To = envelope.Peer, Content = envelope.Content });
        }

        return Task.CompletedTask;
    }

    /// <summary>What a way had not brought to its end when it broke is begun again, on another.</summary>
    public async Task SendAsync(IEnumerable<Envelope> envelopes, CancellationToken cancellation)
    {
        while (!await TrySendAsync(envelopes, cancellation))
        {
        }
    }

    public void Dispose() => mailbox.Close();

    /// <summary>False when the way broke.</summary>
    private async Task<bool> TrySendAsync(IEnumerable<Envelope> envelopes, CancellationToken cancellation)
    {
        using var pieces = envelopes.GetEnumerator();
        if (!pieces.MoveNext())
        {
            return true;
        }

        var receiver = Field.Node(pieces.Current.Peer, "envelope.peer");
        if (receiver == self)
        {
            do
            {
                await mailbox.PostBulkAsync(pieces.Current, cancellation);
            }
            while (pieces.MoveNext());
            return true;
        }

        var way = await others.FindWayAsync(receiver, mayDetour: true, cancellation);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellation, way.Broken);
        try
        {
            using var call = way.Carry(either.Token);
            await WriteAsync(call.RequestStream, pieces, either.Token);
            await call.ResponseAsync;
            return true;
        }
        catch (Exception e) when (e is RpcException or OperationCanceledException && way.Broken.IsCancellationRequested && !cancellation.IsCancellationRequested)
        {
            return false;
        }
    }

    /// <summary>From the present piece on.</summary>
    private async Task WriteAsync(IClientStreamWriter<Passage> stream, IEnumerator<Envelope> pieces, CancellationToken cancellation)
    {
        try
        {
            do
            {
                await stream.WriteInTimeAsync(new Passage { From = Field.Of(self), To = pieces.Current.Peer, Content = pieces.Current.Content }, cancellation);
            }
            while (pieces.MoveNext());
            await stream.CompleteAsync();
        }
        catch (RpcException)
        {
            // The other end has answered early, or the call is lost; its receipt says which.
        }
    }
}
