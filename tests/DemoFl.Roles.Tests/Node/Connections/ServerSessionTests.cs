using DemoFl.Node.Connections;
using DemoFl.Node.Tests.Federations;
using DemoFl.V1;
using Grpc.Core;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;

namespace DemoFl.Node.Tests.Connections;

/// <summary>The node's side of a join.</summary>
[Slow]
public sealed class ServerSessionTests
{
    private const string Stopping = "The server is stopping.";

    /// <summary>The refusal may break the node's first write before the node reads it. That is a race, hence the many joins.</summary>
    [Fact]
    public async Task JoinAsync_ServerThatRefusesWithoutListening_GivesItsReason()
    {
        await using var server = await StartAsync();
        using var key = IdentityKey.Create();
        var options = Options(server, key);
        var refusals = new List<RpcException>();
        for (int i = 0; i < 20; i++)
        {
            // Use several connections: Kestrel closes one with too many aborted calls.
            using var connection = new ServerConnection(new Uri(server.Urls.First()), tlsAuthority: null);
            for (int j = 0; j < 25; j++)
            {
                refusals.Add(
                    await Assert.ThrowsAsync<RpcException>(() =>
                        ServerSession.JoinAsync(options, looks: false, connection, new RunMemories(), TimeProvider.System, CancellationToken.None)
                    )
                );
            }
        }

        Assert.Equal([(StatusCode.Unavailable, Stopping)], refusals.Select(r => (r.StatusCode, r.Status.Detail)).Distinct());
    }

    /// <summary>With a thousand nodes in a process, queueing takes longer than the timeout for an unresponsive server.</summary>
    [Fact]
    public async Task RunAsync_ServerTakesOthersOfTheProcess_KeepsPatienceUntilItTakesNobody()
    {
        await using var server = await StartAsync();
        using var connection = new ServerConnection(new Uri(server.Urls.First()), tlsAuthority: null);
        using var key = IdentityKey.Create();
        var clock = new LaterClock();
        var stopping = server.Services.GetRequiredService<StoppingServer>();
        stopping.Asked += calls =>
        {
            clock.Skip(2 * NodeOptions.DefaultPatience);
            if (calls < 5)
            {
                connection.Joins.Answered(clock);
                connection.Joins.Joined(clock);
            }
        };

        var node = new Node(Options(server, key), connection, new Nobody(), NullLogger<Node>.Instance, clock);
        await using var memories = new RunMemories();
        await Assert.ThrowsAsync<RpcException>(() => node.RunAsync(memories, CancellationToken.None));
        Assert.Equal(5, stopping.Calls);
    }

    private static NodeOptions Options(WebApplication server, IdentityKey key) =>
        new()
        {
            Server = new Uri(server.Urls.First()),
            Name = "ada",
            Key = key,
            Trust = new FirstUseTrust(),
            Trainer = StubTrainer.Moving((_, _) => 0, 1),
            Incarnation = Member.NewIncarnation(),
        };

    private static Task<WebApplication> StartAsync() =>
        LocalWeb.StartAsync(web => web.MapGrpcService<StoppingServer>(), services => services.AddSingleton<StoppingServer>().AddGrpc());

    private sealed class StoppingServer : V1.Coordinator.CoordinatorBase
    {
        private int _calls;

        /// <summary>Raised with the call count before each refusal.</summary>
        public event Action<int>? Asked;

        public int Calls => _calls;

        public override Task Attend(
            IAsyncStreamReader<NodeFrame> requestStream,
            IServerStreamWriter<ServerFrame> responseStream,
            ServerCallContext context
        )
        {
            Asked?.Invoke(Interlocked.Increment(ref _calls));
            throw new RpcException(new Status(StatusCode.Unavailable, Stopping));
        }
    }

    private sealed class Nobody : INodeObserver
    {
        public void On(string node, Protocol.NodeEvent happened) { }
    }
}
