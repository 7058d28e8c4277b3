using System.Threading.Channels;
using DemoFl.V1;
using DemoFl.Wire;
using Grpc.Core;

namespace DemoFl.Node.Connections;

/// <summary>By way of the server's relay, in one session.</summary>
internal sealed class RelayCourier : ICourier
{
    /// <summary>Short envelopes that may wait for the link. Beyond them, their sender waits.</summary>
    private const int MaxQueued = 16;

    private readonly Channel<Envelope> _queue = Channel.CreateBounded<Envelope>(MaxQueued);
    private readonly Relay.RelayClient _relay;
    private readonly CallOptions _session;
    private readonly AsyncDuplexStreamingCall<Envelope, Envelope> _link;
    private readonly KeptStream<Envelope> _outgoing;

    private RelayCourier(Relay.RelayClient relay, CallOptions session, KeepAlives keepAlives, Action<Envelope> said)
    {
        (_relay, _session) = (relay, session);
        _link = relay.Link(session);
        _outgoing = new KeptStream<Envelope>(keepAlives, _link.RequestStream, said, session.CancellationToken);
        _ = WriteQueuedAsync();
    }

    public IAsyncStreamReader<Envelope> Incoming => _link.ResponseStream;

    /// <summary>
    /// Opens the node's mailbox and waits for the relay's word that it can be reached. A session that is gone by now is no refusal: the server may be stopping, or the
    /// control stream may have broken.
    /// </summary>
    /// <param name="bound">To the server.</param>
    /// <param name="session">What names the session.</param>
    /// <param name="keepAlives">Speaks up on the mailbox's stream; null where the server does not take that.</param>
    /// <param name="said">Told of each envelope that said nothing else.</param>
    /// <param name="cancellation">Gives the wait up.</param>
    /// <exception cref="RpcException">The relay is not reachable now.</exception>
    public static async Task<RelayCourier> OpenAsync(
        BoundChannel bound, CallOptions session, KeepAlives keepAlives, Action<Envelope> said, CancellationToken cancellation)
    {
        var courier = new RelayCourier(new Relay.RelayClient(new GuardedInvoker(bound.Bulk)), session, keepAlives, said);
        try
        {
            await courier._link.ResponseHeadersAsync.WaitAsync(cancellation);
            return courier;
        }
        catch
        {
            courier.Dispose();
            throw;
        }
    }

    public async Task SendAsync(Envelope envelope)
    {
        try
        {
            await _queue.Writer.WriteAsync(envelope);
        }
        catch (ChannelClosedException)
        {
            // The link has ended, and reading says how.
        }
    }

    public async Task SendAsync(IEnumerable<Envelope> envelopes, CancellationToken cancellation)
    {
        using var call = _relay.Send(_session.WithCancellationToken(cancellation));
        try
        {
            foreach (var envelope in envelopes)
            {
                await call.RequestStream.WriteInTimeAsync(envelope, cancellation);
            }

            await call.RequestStream.CompleteAsync();
        }
        catch (RpcException)
        {
            // The relay has answered early, or the call is lost; the receipt below says which.
        }

        await call.ResponseAsync;
    }

    public void Dispose()
    {
        _queue.Writer.TryComplete();
        _outgoing.Dispose();
        _link.Dispose();
    }

    private async Task WriteQueuedAsync()
    {
        var writing = BatchedWrites.DrainAsync(
            _queue.Reader, _outgoing, envelope => _outgoing.WriteInTimeAsync(envelope, CancellationToken.None), CancellationToken.None);

        // A write fails only with the call. No sender may then wait for room.
        await writing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _queue.Writer.TryComplete();
    }
}
