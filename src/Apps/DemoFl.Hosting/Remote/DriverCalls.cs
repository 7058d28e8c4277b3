using DemoFl.Rounds;
using DemoFl.Rounds.Functions;
using DemoFl.V1;
using DemoFl.Wire;
using Google.Protobuf;
using Grpc.Core;

namespace DemoFl.Hosting;

/// <summary>A driver's requests and their replies on one stream. A broken stream throws an <see cref="RpcException"/>.</summary>
internal sealed class DriverCalls(
    AsyncDuplexStreamingCall<DriverFrame, DriverReply> stream,
    Action<string> progress,
    CancellationToken stop
)
{
    public async Task<DriverReply> AskAsync(DriverFrame request, CancellationToken cancel)
    {
        await stream.RequestStream.SayInTimeAsync(request, stop);
        return await ReplyAsync(cancel);
    }

    /// <summary>Returns the reply, and the record and total if it is an answer.</summary>
    public async Task<(DriverReply Reply, Blob? Answer)> CallAsync(FunctionCall call, ByteString previous, CancellationToken cancel)
    {
        var header = new DriverCall { Size = (ulong)call.Content.Length, Previous = previous };
        await stream.RequestStream.SayInTimeAsync(new DriverFrame { Call = header }, stop);
        foreach (var piece in call.Content.Chunks(WireLimits.PieceBytes))
        {
            await stream.RequestStream.SayInTimeAsync(new DriverFrame { Piece = UnsafeByteOperations.UnsafeWrap(piece) }, stop);
        }

        var reply = await ReplyAsync(cancel);
        if (reply.Answer is not { Size: var size })
        {
            return (reply, null);
        }

        var answer = new BlobWriter((long)Math.Min(size, Blob.MaxLength));
        for (ulong received = 0; received < size; )
        {
            var piece = (await NextAsync()).Piece;
            received += answer.TryWrite(piece.Span) ? (ulong)piece.Length : throw Broken("an answer is longer than announced");
        }

        return (reply, answer.ToBlob());
    }

    private static RpcException Broken(string cause) => new(new Status(StatusCode.Unavailable, $"The driver's stream broke: {cause}."));

    private async Task<DriverReply> ReplyAsync(CancellationToken cancel)
    {
        var cancelled = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var registration = cancel.Register(cancelled.SetResult);
        bool hasCancelled = false;
        while (true)
        {
            var next = NextAsync();
            if (!hasCancelled && await Task.WhenAny(cancelled.Task, next) == cancelled.Task)
            {
                hasCancelled = true;
                await stream.RequestStream.SayInTimeAsync(new DriverFrame { Cancel = true }, stop);
            }

            var reply = await next;
            if (reply.HasProgress)
            {
                progress(reply.Progress);
            }
            else if (!reply.IsKeepAlive())
            {
                return reply;
            }
        }
    }

    private async Task<DriverReply> NextAsync() =>
        await stream.ResponseStream.MoveNext(stop) ? stream.ResponseStream.Current : throw Broken("the server ended it");
}
