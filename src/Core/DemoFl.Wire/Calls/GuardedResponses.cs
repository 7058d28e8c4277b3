using Grpc.Core;

namespace DemoFl.Wire;

/// <summary>
/// A response stream that reports a closed channel as an <see cref="RpcException"/>. A failover closes channels that are in use, and gRPC
/// can then let an <see cref="ObjectDisposedException"/> escape.
/// </summary>
internal sealed class GuardedResponses<T>(IAsyncStreamReader<T> stream) : IAsyncStreamReader<T>
{
    public T Current => stream.Current;

    public async Task<bool> MoveNext(CancellationToken cancellationToken)
    {
        try
        {
            return await stream.MoveNext(cancellationToken);
        }
        catch (ObjectDisposedException e)
        {
            throw GuardedInvoker.Closed(e);
        }
    }
}
