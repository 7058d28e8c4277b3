using Google.Protobuf.WellKnownTypes;
using Google.Rpc;
using Grpc.Core;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;

namespace DemoFl.Cli.Tests.Nodes;

public sealed class OutdatedServerTests : FolderTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Node_ThatStaysAtAServerOfProtocol1_EndsAndSaysWhoMustUpgrade(bool hasRun)
    {
        await using var server = await LocalWeb.StartAsync(
            web => web.MapGrpcService<OutdatedServer>(),
            services => services.AddSingleton(new OutdatedServer(hasRun)).AddGrpc()
        );
        string[] arguments = ["node", "--stay", "--no-data", "--server", server.Urls.First(), "--keys", Folder["keys"]];

        var (exitCode, _, error) = await ConsoleRun.InvokeAsync(arguments);

        Errors.ErrorTable.AssertSays(
            "Not admitted: the server does not speak protocol version {n}. "
                + "Ask the server's operator to upgrade it to this node's release, DemoFl {version}.",
            exitCode,
            error.TrimEnd().Split('\n')[^1]
        );
    }

    /// <summary>Refuses only the join of its run, or without a run only the presence stream.</summary>
    private sealed class OutdatedServer(bool hasRun) : V1.Coordinator.CoordinatorBase
    {
        public override Task Attend(
            IAsyncStreamReader<V1.NodeFrame> requestStream,
            IServerStreamWriter<V1.ServerFrame> responseStream,
            ServerCallContext context
        ) => throw (hasRun ? Refusal() : new RpcException(new(StatusCode.Unavailable, "No run.")));

        public override async Task StandBy(
            IAsyncStreamReader<V1.NodeFrame> requestStream,
            IServerStreamWriter<V1.ServerFrame> responseStream,
            ServerCallContext context
        )
        {
            if (!hasRun)
            {
                await responseStream.WriteAsync(new V1.ServerFrame());
                await requestStream.MoveNext();
                throw Refusal();
            }
        }

        private static RpcException Refusal()
        {
            var status = new Google.Rpc.Status { Code = (int)StatusCode.FailedPrecondition, Message = "Run the same release on both." };
            status.Details.Add(Any.Pack(new ErrorInfo { Domain = "demofl", Reason = "VERSION_UNSUPPORTED" }));
            return status.ToRpcException();
        }
    }
}
