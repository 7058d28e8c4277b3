using Grpc.Core;

namespace DemoFl.Wire;

/// <summary>Reads and writes that do not wait for ever: a peer that stalls costs its own call and nothing else.</summary>
internal static class TimedStreams
{
    /// <summary>How long a peer may take nothing, or send nothing where something is due.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    /// <summary>Writes one message within <see cref="Patience"/>; a message that is not taken ends the call.</summary>
    /// <exception cref="RpcException">DeadlineExceeded: the peer took nothing.</exception>
    public static Task WriteInTimeAsync<T>(this IAsyncStreamWriter<T> stream, T message, CancellationToken cancellation) => InTimeAsync(
        async timer =>
        {
            await stream.WriteAsync(message, timer);
            return true;
        },
        "took", Patience, cancellation);

    /// <summary>
    /// Likewise says something in a dialogue, and throws nothing when that fails: the call has ended, and reading says how, after what the other side said last. The
    /// write itself may fail before the other side's status is there.
    /// </summary>
    public static async Task SayInTimeAsync<T>(this IAsyncStreamWriter<T> stream, T message, CancellationToken cancellation)
    {
        try
        {
            await stream.WriteInTimeAsync(message, cancellation);
        }
        catch (Exception e) when (e is RpcException or InvalidOperationException or IOException)
        {
            // For whoever reads.
        }
    }

    /// <summary>Reads one message within <see cref="Patience"/>; false at the end of the stream.</summary>
    /// <exception cref="RpcException">DeadlineExceeded: the peer sent nothing.</exception>
    public static Task<bool> MoveNextInTimeAsync<T>(this IAsyncStreamReader<T> stream, CancellationToken cancellation) =>
        InTimeAsync(stream.MoveNext, "sent", Patience, cancellation);

    internal static async Task<bool> InTimeAsync(
        Func<CancellationToken, Task<bool>> work, string verb, TimeSpan patience, CancellationToken cancellation)
    {
        using var late = new CancellationTokenSource();
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellation, late.Token);
        try
        {
            var working = work(either.Token);
            if (!working.IsCompleted)
            {
                // Most are done by now, and need no timer.
                late.CancelAfter(patience);
            }

            return await working;
        }
        catch (Exception e) when (e is OperationCanceledException or RpcException && late.IsCancellationRequested)
        {
            // Not by the caller's token: on a server, giving a read or write up resets the stream, and that cancels the call, too.
            throw new RpcException(new Status(StatusCode.DeadlineExceeded, $"The other side {verb} nothing for {patience.TotalSeconds:0.###} s."));
        }
    }
}
