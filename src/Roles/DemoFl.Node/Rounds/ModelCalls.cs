using DemoFl.V1;
using DemoFl.Wire;
using Google.Protobuf;
using Grpc.Core;

namespace DemoFl.Node.Rounds;

/// <summary>
/// Opens the calls that download a round's input state. A prefetch waits at the server until the node's next round opens, so the state
/// arrives with the round request instead of one round trip later. An unusable prefetch falls back to an ordinary call. Thread-safe.
/// </summary>
/// <param name="fetch">Starts a FetchModel call.</param>
internal sealed class ModelCalls(Func<ModelRequest, AsyncServerStreamingCall<VectorFrame>> fetch)
{
    private Pending? _pending;
    private volatile ByteString? _lastContent;

    /// <summary>Requests the state of this party's next round. Does nothing for a task that has not needed any state so far.</summary>
    public void Prefetch(Round after)
    {
        if (_lastContent is { } known)
        {
            var request = new ModelRequest
            {
                Round = after.Value,
                Known = known,
                Next = true,
            };
            Interlocked.Exchange(ref _pending, new Pending(request, fetch(request)))?.Call.Dispose();
        }
    }

    /// <summary>A call that answers the request, positioned at its first frame. The caller disposes it.</summary>
    /// <param name="request">The round, and the state that the node has.</param>
    /// <param name="content">Hash of the state to download.</param>
    /// <param name="cancellation">Cancels the call.</param>
    public async Task<AsyncServerStreamingCall<VectorFrame>> OpenAsync(
        ModelRequest request,
        Hash256 content,
        CancellationToken cancellation
    )
    {
        _lastContent = Field.Of(content);
        return await TakePrefetchedAsync(request, cancellation)
            ?? await BeginAsync(fetch(request), _ => true, cancellation)
            ?? throw new WireFormatException("The model download is empty.");
    }

    /// <summary>Cancels the prefetch, so that the server does not write to a stream that nobody reads.</summary>
    public void Cancel() => Interlocked.Exchange(ref _pending, null)?.Call.Dispose();

    private async Task<AsyncServerStreamingCall<VectorFrame>?> TakePrefetchedAsync(ModelRequest request, CancellationToken cancellation)
    {
        // A leader may download the open round's state again, after its prefetch for the next round.
        if (
            Volatile.Read(ref _pending) is not { } pending
            || pending.Request.Round >= request.Round
            || !ReferenceEquals(Interlocked.CompareExchange(ref _pending, null, pending), pending)
        )
        {
            return null;
        }

        try
        {
            return await BeginAsync(pending.Call, Fits, cancellation);
        }
        catch (RpcException e) when (e.StatusCode != StatusCode.DeadlineExceeded && !cancellation.IsCancellationRequested)
        {
            // The stream broke while it was idle.
            return null;
        }

        bool Fits(VectorFrame first) =>
            first.Header?.Key?.Round == request.Round && (first.Header.Offset == 0 || pending.Request.Known == request.Known);
    }

    /// <summary>Reads the first frame. Disposes the call unless it is returned.</summary>
    private static async Task<AsyncServerStreamingCall<VectorFrame>?> BeginAsync(
        AsyncServerStreamingCall<VectorFrame> call,
        Func<VectorFrame, bool> fits,
        CancellationToken cancellation
    )
    {
        bool usable = false;
        try
        {
            usable = await call.ResponseStream.MoveNextInTimeAsync(cancellation) && fits(call.ResponseStream.Current);
            return usable ? call : null;
        }
        finally
        {
            if (!usable)
            {
                call.Dispose();
            }
        }
    }

    private sealed record Pending(ModelRequest Request, AsyncServerStreamingCall<VectorFrame> Call);
}
