using System.Diagnostics;
using Google.Protobuf;
using Grpc.Core;

namespace DemoFl.Measurements.Bench.Streams;

/// <summary>The server's end of <see cref="GrpcFlow"/>.</summary>
internal sealed class FlowService : Flow.FlowBase
{
    /// <summary>Delay between a reply and the next heartbeat.</summary>
    public static readonly TimeSpan BeatPeriod = TimeSpan.FromMilliseconds(50);

    /// <summary>Keep-alive interval of an idle stream, as in the product.</summary>
    private static readonly TimeSpan IdlePeriod = TimeSpan.FromSeconds(6);

    public override async Task<Total> Upload(IAsyncStreamReader<Piece> requestStream, ServerCallContext context)
    {
        var total = default(ByteTotal);
        await foreach (var piece in requestStream.ReadAllAsync())
            total.Add(piece.Bytes.Span);
        return total.ToMessage();
    }

    public override async Task Download(Order request, IServerStreamWriter<Piece> responseStream, ServerCallContext context)
    {
        for (var i = 0; i < request.Pieces; i++)
            await responseStream.WriteAsync(new Piece { Bytes = UnsafeByteOperations.UnsafeWrap(Payload.Piece) });
    }

    public override async Task Exchange(
        IAsyncStreamReader<Piece> requestStream,
        IServerStreamWriter<Piece> responseStream,
        ServerCallContext context
    )
    {
        await foreach (var piece in requestStream.ReadAllAsync())
            await responseStream.WriteAsync(piece);
    }

    public override async Task Attend(
        IAsyncStreamReader<Piece> requestStream,
        IServerStreamWriter<Beat> responseStream,
        ServerCallContext context
    )
    {
        using var timer = new PeriodicTimer(BeatPeriod);
        var last = new Beat();
        while (await timer.WaitForNextTickAsync())
        {
            long sent = Stopwatch.GetTimestamp();
            await responseStream.WriteAsync(last);
            if (!await requestStream.MoveNext())
                return;
            last = new Beat { Seconds = Stopwatch.GetElapsedTime(sent).TotalSeconds };
        }
    }

    public override async Task Idle(Order request, IServerStreamWriter<Beat> responseStream, ServerCallContext context)
    {
        using var timer = new PeriodicTimer(IdlePeriod);
        do
        {
            await responseStream.WriteAsync(new Beat());
        } while (await timer.WaitForNextTickAsync(context.CancellationToken));
    }

    public override Task<Piece> Ping(Piece request, ServerCallContext context) => Task.FromResult(request);
}
