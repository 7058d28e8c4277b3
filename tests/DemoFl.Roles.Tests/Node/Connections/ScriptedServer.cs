using System.Threading.Channels;
using Google.Protobuf;
using Grpc.Health.V1;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;

namespace DemoFl.Node.Tests.Connections;

/// <summary>A fake server that admits any node, records its messages and sends scripted ones.</summary>
internal sealed class ScriptedServer : IAsyncDisposable
{
    private readonly IdentityKey _key = IdentityKey.Create();
    private WebApplication _web = null!;

    public Uri Address => new(_web.Urls.First());

    /// <summary>Every message of every stream.</summary>
    public EventLog<IMessage> Heard { get; } = new();

    /// <summary>For the control stream, once the node is admitted.</summary>
    public Channel<ServerFrame> Frames { get; } = Channel.CreateUnbounded<ServerFrame>();

    public Channel<Beat> Beats { get; } = Channel.CreateUnbounded<Beat>();

    public Channel<Envelope> Envelopes { get; } = Channel.CreateUnbounded<Envelope>();

    /// <summary>Handles the coordinator probe; returning normally means that this server coordinates.</summary>
    public Func<ServerCallContext, Task> Asked { get; set; } = _ => Task.CompletedTask;

    /// <summary>A run head signed by this server.</summary>
    public V1.RunHead Head(ulong term, ulong round) =>
        RunHeads.ToWire(new Protocol.RunHead(Some.Run, new Term(term), new Round(round)), _key.Sign);

    public static async Task<ScriptedServer> StartAsync()
    {
        var server = new ScriptedServer();
        server._web = await LocalWeb.StartAsync(
            web =>
            {
                web.MapGrpcService<CoordinatorScript>();
                web.MapGrpcService<RelayScript>();
                web.MapGrpcService<HealthScript>();
            },
            services => services.AddSingleton(server).AddGrpc()
        );
        return server;
    }

    public async ValueTask DisposeAsync()
    {
        await _web.DisposeAsync();
        _key.Dispose();
    }

    /// <summary>Sends the scripted messages and records the received ones.</summary>
    private async Task TalkAsync<TRequest, TResponse>(
        IAsyncStreamReader<TRequest> requests,
        ChannelReader<TResponse> words,
        IServerStreamWriter<TResponse> responses,
        ServerCallContext context
    )
        where TRequest : class, IMessage
    {
        var hearing = HearAsync(requests, context.CancellationToken);
        await foreach (var word in words.ReadAllAsync(context.CancellationToken))
        {
            await responses.WriteAsync(word);
        }

        await hearing;
    }

    /// <summary>Serves a stream whose opening the node waits for.</summary>
    private async Task OpenAsync<TRequest, TResponse>(
        IAsyncStreamReader<TRequest> requests,
        ChannelReader<TResponse> words,
        IServerStreamWriter<TResponse> responses,
        ServerCallContext context
    )
        where TRequest : class, IMessage
    {
        await context.WriteResponseHeadersAsync([]);
        await TalkAsync(requests, words, responses, context);
    }

    private async Task HearAsync<T>(IAsyncStreamReader<T> requests, CancellationToken cancellation)
        where T : class, IMessage
    {
        while (await requests.MoveNext(cancellation))
        {
            Heard.Add(requests.Current);
        }
    }

    private JoinAccepted Welcome() =>
        new()
        {
            Session = ByteString.CopyFromUtf8("session"),
            Server = Records.ToWire(new Credentials("server", _key.PublicKey, default)),
            Job = new V1.Job
            {
                Model = Rules.Model.Name,
                Channels = 1,
                Height = 1,
                Width = 4,
                Classes = 3,
                Dimension = (uint)Rules.Model.Layout.Length,
                Layout = V1.Layout.Masked,
                Leaders = 3,
                KMin = 3,
                Tensors = { Rules.Model.Layout.Tensors.Select(t => TensorLists.ToWire(t.Name, t.Dimensions)) },
            },
        };

    private sealed class CoordinatorScript(ScriptedServer server) : V1.Coordinator.CoordinatorBase
    {
        public override async Task Attend(
            IAsyncStreamReader<NodeFrame> requestStream,
            IServerStreamWriter<ServerFrame> responseStream,
            ServerCallContext context
        )
        {
            ServerFrame[] answers =
            [
                new()
                {
                    Challenge = new JoinChallenge { Challenge = ByteString.CopyFrom(new byte[32]), Run = Field.Of(Some.Run) },
                },
                new() { Accepted = server.Welcome() },
            ];
            foreach (var answer in answers)
            {
                await requestStream.MoveNext(context.CancellationToken);
                server.Heard.Add(requestStream.Current);
                await responseStream.WriteAsync(answer);
            }

            await server.TalkAsync(requestStream, server.Frames.Reader, responseStream, context);
        }

        public override Task Heartbeat(
            IAsyncStreamReader<BeatAnswered> requestStream,
            IServerStreamWriter<Beat> responseStream,
            ServerCallContext context
        ) => server.OpenAsync(requestStream, server.Beats.Reader, responseStream, context);
    }

    private sealed class RelayScript(ScriptedServer server) : V1.Relay.RelayBase
    {
        public override Task Link(
            IAsyncStreamReader<Envelope> requestStream,
            IServerStreamWriter<Envelope> responseStream,
            ServerCallContext context
        ) => server.OpenAsync(requestStream, server.Envelopes.Reader, responseStream, context);
    }

    private sealed class HealthScript(ScriptedServer server) : Health.HealthBase
    {
        public override async Task<HealthCheckResponse> Check(HealthCheckRequest request, ServerCallContext context)
        {
            Assert.Equal("demofl.v1.Coordinator", request.Service);
            await server.Asked(context);
            return new HealthCheckResponse { Status = HealthCheckResponse.Types.ServingStatus.Serving };
        }
    }
}
