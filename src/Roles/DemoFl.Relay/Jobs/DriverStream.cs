using DemoFl.Rounds.Functions;
using DemoFl.V1;
using DemoFl.Wire;
using Google.Protobuf;
using Grpc.Core;

namespace DemoFl.Relay.Jobs;

/// <summary>The frames of one driver's stream at the server. A read is always under way, so a cancel arrives during a call.</summary>
internal sealed class DriverStream(
    IAsyncStreamReader<DriverFrame> frames,
    IAsyncStreamWriter<DriverReply> replies,
    TimeProvider clock,
    CancellationToken cancellation
) : IDisposable
{
    /// <summary>The longest time until a waiting dialogue looks at its job again.</summary>
    private static readonly TimeSpan LookAgain = TimeSpan.FromMilliseconds(500);

    private Task<bool> _next = frames.MoveNext(cancellation);

    /// <summary>Whether <see cref="ReadAsync"/> would not wait.</summary>
    public bool HasFrame => _next.IsCompleted;

    /// <summary>Waits a while for the next frame or one of the changes.</summary>
    public Task WaitAsync(params Task?[] changes) => ChangeSignal.AnyAsync([_next, .. changes], LookAgain, clock, cancellation);

    /// <summary>The next frame; null at the end of the stream.</summary>
    /// <exception cref="RpcException">The driver sends nothing, although a frame is due.</exception>
    public async Task<DriverFrame?> ReadAsync()
    {
        if (!await TimedStreams.InTimeAsync(_next.WaitAsync, "sent", TimedStreams.Patience, cancellation))
        {
            return null;
        }

        var frame = frames.Current;
        _next = frames.MoveNext(cancellation);
        return frame;
    }

    /// <summary>Reads the pieces that follow a call's frame.</summary>
    /// <exception cref="WireFormatException">The call is too large, incomplete or malformed.</exception>
    public async Task<FunctionCall> ReadCallAsync(DriverCall header)
    {
        if (header.Size > FunctionCall.MaxBytes)
        {
            throw new WireFormatException($"A call's arguments have at most {FunctionCall.MaxBytes >> 20} MiB. Split the call.");
        }

        var content = new BlobWriter((long)header.Size);
        for (ulong received = 0; received < header.Size; )
        {
            if (await ReadAsync() is not { Piece: { IsEmpty: false } piece } || !content.TryWrite(piece.Span))
            {
                throw new WireFormatException("The call's pieces do not add up to its size.");
            }

            received += (ulong)piece.Length;
        }

        try
        {
            return new FunctionCall(content.ToBlob());
        }
        catch (InvalidDataException e)
        {
            throw new WireFormatException(e.Message);
        }
    }

    public Task WriteAsync(DriverReply reply) => replies.WriteInTimeAsync(reply, cancellation);

    /// <summary>Sends a call's record and total, without the arguments that end its file.</summary>
    public async Task WriteAnswerAsync(Blob file, CallRecord record, bool isStored)
    {
        long size = file.Length - record.CallBytes;
        var answer = new DriverAnswer
        {
            Size = (ulong)size,
            Sha256 = Field.Of(file.Hash),
            IsStored = isStored,
        };
        await WriteAsync(new DriverReply { Answer = answer });
        for (long at = 0; at < size; at += WireLimits.PieceBytes)
        {
            var piece = file.Slice(at, (int)Math.Min(WireLimits.PieceBytes, size - at));
            await WriteAsync(new DriverReply { Piece = UnsafeByteOperations.UnsafeWrap(piece) });
        }

        GC.KeepAlive(file);
    }

    /// <summary>Observes the failure of the read that the call's end interrupts.</summary>
    public void Dispose() => _next.ContinueWith(read => read.Exception, TaskScheduler.Default);
}
