using System.Collections.Concurrent;
using System.Threading.Channels;
using DemoFl.Node.Connections;
using Google.Protobuf;

namespace DemoFl.Node.Tests.Connections;

/// <summary>The short envelopes that a node sends, and their order.</summary>
public sealed class CourierTests
{
    private static readonly TimeSpan Patience = Timeouts.Hang;

    [Fact]
    public async Task SendAsync_MoreThanTheQueueHolds_ArriveInOrderAndNeverWaitForAnEndedLink()
    {
        await using var server = await ScriptedServer.StartAsync();
        using var connection = new ServerConnection(server.Address, tlsAuthority: null);
        using var ended = new CancellationTokenSource();
        var session = new CallOptions(cancellationToken: ended.Token);
        using var keepAlives = new Wire.KeepAlives(TimeProvider.System);
        using var courier = await RelayCourier.OpenAsync(connection.Current, session, keepAlives, _ => { }, ended.Token);
        Envelope[] envelopes = [.. Enumerable.Range(0, 100).Select(i => new Envelope { Content = ByteString.CopyFromUtf8($"{i}") })];

        await SendAllAsync();
        await server.Heard.WhenAsync<Envelope>(heard => heard.Equals(envelopes[^1]));
        Assert.Equal(envelopes, server.Heard.All.OfType<Envelope>());

        await ended.CancelAsync();
        await SendAllAsync().WaitAsync(Patience);

        async Task SendAllAsync()
        {
            foreach (var envelope in envelopes)
            {
                await courier.SendAsync(envelope);
            }
        }
    }

    [Fact]
    public async Task Run_PartiesThatLead_SendNoEnvelopeToThemselves()
    {
        var couriers = new ConcurrentDictionary<ByteString, MemoryCourier>();
        await using var federation = await Federation.StartAsync(Rules.Of(3, 2));
        federation.JoinAll(3, WithCourier);

        await federation.CompleteAsync();

        federation.AssertMoved(rounds: 2);
        Assert.All(couriers, own => Assert.Equal(couriers.Keys.Where(peer => peer != own.Key).ToHashSet(), own.Value.Receivers));

        NodeOptions WithCourier(NodeOptions options, int index)
        {
            var self = ByteString.CopyFrom(options.Key.Id.Span);
            couriers[self] = new MemoryCourier(self, couriers);
            return options with { OpenCourier = () => couriers[self] };
        }
    }

    private sealed class MemoryCourier(ByteString self, ConcurrentDictionary<ByteString, MemoryCourier> all)
        : ICourier,
            IAsyncStreamReader<Envelope>
    {
        private readonly Channel<Envelope> _incoming = Channel.CreateUnbounded<Envelope>();

        public HashSet<ByteString> Receivers { get; } = [];

        public IAsyncStreamReader<Envelope> Incoming => this;

        public Envelope Current { get; private set; } = new();

        public async Task<bool> MoveNext(CancellationToken cancellationToken)
        {
            Current = await _incoming.Reader.ReadAsync(cancellationToken);
            return true;
        }

        public async Task SendAsync(Envelope envelope)
        {
            Receivers.Add(envelope.Peer);
            await all[envelope.Peer]._incoming.Writer.WriteAsync(new Envelope { Peer = self, Content = envelope.Content });
        }

        public Task SendAsync(IEnumerable<Envelope> envelopes, CancellationToken cancellation) => throw new NotSupportedException();

        public void Dispose() { }
    }
}
