using DemoFl.Relay.Hosting;
using DemoFl.V1;
using Google.Protobuf;
using Grpc.Core;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;

namespace DemoFl.Measurements.Bench.LargeModels;

/// <summary>The external trainer of up to nine parties. It checks W_t against the oracle, and streams W_i without holding either.</summary>
internal sealed class PeriodicTrainer(PeriodicModel model) : Trainer.TrainerBase
{
    public async Task<WebApplication> ServeAsync(string socket)
    {
        var builder = BareHost.CreateBuilder();
        builder.WebHost.ConfigureKestrel(kestrel => kestrel.ListenUnixSocket(socket, listen => listen.Protocols = HttpProtocols.Http2));
        builder.Services.AddSingleton(this).AddSingleton<IMemoryPoolFactory<byte>, BlockPool>().AddGrpc();
        var web = builder.Build();
        web.MapGrpcService<PeriodicTrainer>();
        await web.StartAsync();
        return web;
    }

    public override Task<TrainerDescription> Describe(DescribeRequest request, ServerCallContext context) =>
        Task.FromResult(new TrainerDescription());

    public override async Task Train(
        IAsyncStreamReader<TrainRequest> requestStream,
        IServerStreamWriter<TrainReply> responseStream,
        ServerCallContext context
    )
    {
        await requestStream.MoveNext();
        int party = requestStream.Current.Header.Party[^1] - '1';
        int round = (int)requestStream.Current.Header.Plan.Index;
        byte[] expected = model.Mean(round - 1);
        long received = 0;
        while (await requestStream.MoveNext() && PeriodicModel.Matches(expected, received, requestStream.Current.Piece.Span))
        {
            received += requestStream.Current.Piece.Length;
        }

        if (received != model.ByteLength)
        {
            throw new RpcException(new Status(StatusCode.DataLoss, $"the model differs from the oracle after byte {received}"));
        }

        foreach (var piece in model.Repeat(PeriodicModel.Trained(party, round)))
        {
            await responseStream.WriteAsync(new TrainReply { Piece = UnsafeByteOperations.UnsafeWrap(piece) });
        }

        await responseStream.WriteAsync(new TrainReply { Summary = new TrainSummary { SampleCount = PeriodicModel.CountOf(party) } });
    }
}
