using System.Threading.Channels;
using DemoFl.Coordinator;
using DemoFl.Coordinator.Sessions;
using DemoFl.Protocol;
using DemoFl.Relay.Peers;
using DemoFl.V1;
using DemoFl.Wire;
using Grpc.Core;

namespace DemoFl.Relay.Services;

/// <summary>Forwards what it cannot read. The sender's name on an envelope is the one it proved, whatever the envelope said.</summary>
[BindServiceMethod(typeof(RelayService), nameof(Bind))]
internal sealed class RelayService(SessionTable sessions, TrafficMeter traffic, KeepAlives keepAlives, TimeProvider clock) : V1.Relay.RelayBase
{
    /// <summary>How long a bulk transfer waits for a slow receiver.</summary>
    public static readonly TimeSpan SlowReceiverPatience = TimeSpan.FromSeconds(30);

    /// <summary>Found by the host, by these parameters.</summary>
    public static void Bind(ServiceBinderBase binder, V1.Relay.RelayBase? service) => V1.Relay.BindService(new GuardedBinder(binder), service);

    public override Task Link(IAsyncStreamReader<Envelope> requests, IServerStreamWriter<Envelope> responses, ServerCallContext context) =>
        Answer.ReadingAsync(context, () => LinkAsync(requests, responses, context));

    public override Task<SendReceipt> Send(IAsyncStreamReader<Envelope> requests, ServerCallContext context) =>
        Answer.ReadingAsync(context, () => SendAsync(requests, context));

    private async Task LinkAsync(IAsyncStreamReader<Envelope> requests, IServerStreamWriter<Envelope> responses, ServerCallContext context)
    {
        var session = CallOrigin.SessionOf(context, sessions);
        var mailbox = session.OpenMailbox();

        // Tells the node that from now on it can be reached; it says nothing to others before.
        await context.WriteResponseHeadersAsync([]);
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(context.CancellationToken);
        await using var kept = new KeptStream<Envelope>(
            keepAlives, responses, envelope => traffic.Count(Traffic.RelayDown, envelope), ended.Token);
        var delivery = Answer.SendingAsync(context, () => DeliverAsync(mailbox, kept, ended.Token));
        try
        {
            while (await requests.MoveNext(ended.Token))
            {
                traffic.Count(Traffic.RelayUp, requests.Current);
                if (!requests.Current.IsKeepAlive())
                {
                    Forward(session, requests.Current, mailbox);
                }
            }
        }
        finally
        {
            session.Close(mailbox);
            await ended.CancelAsync();
            // The reading side says how the call ends.
            await delivery.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task<SendReceipt> SendAsync(IAsyncStreamReader<Envelope> requests, ServerCallContext context)
    {
        var session = CallOrigin.SessionOf(context, sessions);
        uint delivered = 0;
        while (await requests.MoveNextInTimeAsync(context.CancellationToken))
        {
            traffic.Count(Traffic.RelayUp, requests.Current);
            await ForwardBulkAsync(session, requests.Current, context.CancellationToken);
            delivered++;
        }

        return new SendReceipt { Delivered = delivered };
    }

    private void Forward(Session sender, Envelope envelope, Mailbox back)
    {
        var receiver = Receiver(envelope, WireLimits.MaxLinkEnvelopeBytes);
        if (sessions.Find(receiver)?.Mailbox?.TryPost(Stamped(sender, envelope)) != true)
        {
            back.TryPost(new Envelope { Peer = envelope.Peer, Content = envelope.Content, Refused = true });
        }
    }

    private async Task ForwardBulkAsync(Session sender, Envelope envelope, CancellationToken cancellation)
    {
        var receiver = Receiver(envelope, WireLimits.MaxEnvelopeBytes);
        var mailbox = sessions.Find(receiver)?.Mailbox ?? throw new RpcException(new Status(StatusCode.Unavailable, $"Node {receiver} is not connected."));
        var stamped = Stamped(sender, envelope);
        if (mailbox.TryPostBulk(stamped))
        {
            return;
        }

        using var late = new CancellationTokenSource(SlowReceiverPatience, clock);
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(cancellation, late.Token);
        try
        {
            await mailbox.PostBulkAsync(stamped, patience.Token);
        }
        catch (ChannelClosedException)
        {
            throw new RpcException(new Status(StatusCode.Unavailable, $"Node {receiver} disconnected."));
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            throw new RpcException(new Status(
                StatusCode.ResourceExhausted, $"Node {receiver} read nothing for {SlowReceiverPatience.TotalSeconds:0} s."));
        }
    }

    private async Task DeliverAsync(Mailbox mailbox, KeptStream<Envelope> responses, CancellationToken cancellation)
    {
        while (await mailbox.TakeAsync(cancellation) is { } envelope)
        {
            traffic.Count(Traffic.RelayDown, envelope);

            // Where another one waits, the two may leave together.
            responses.WriteOptions = mailbox.Depth is (0, 0) ? null : BatchedWrites.Unflushed;
            await responses.WriteInTimeAsync(envelope, cancellation);
            PooledPieces.Release(envelope);
        }
    }

    private static NodeId Receiver(Envelope envelope, int maxBytes)
    {
        if (envelope.Content.Length > maxBytes)
        {
            throw new WireFormatException($"An envelope carries {envelope.Content.Length} bytes, more than {maxBytes}.");
        }

        return Field.Node(envelope.Peer, "envelope.peer");
    }

    private static Envelope Stamped(Session sender, Envelope envelope) => new() { Peer = Field.Of(sender.Node), Content = envelope.Content };
}
