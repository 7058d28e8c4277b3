using Grpc.Core;

namespace DemoFl.Wire;

/// <summary>
/// A request stream that reports a broken connection as an <see cref="RpcException"/>. gRPC does so for reads, but lets HTTP exceptions
/// escape from writes.
/// </summary>
internal sealed class GuardedRequests<T>(IClientStreamWriter<T> stream) : IClientStreamWriter<T>
{
    public WriteOptions? WriteOptions
    {
        get => stream.WriteOptions;
        set => stream.WriteOptions = value;
    }

    public Task WriteAsync(T message) => WriteAsync(message, CancellationToken.None);

    public async Task WriteAsync(T message, CancellationToken cancellationToken)
    {
        try
        {
            await stream.WriteAsync(message, cancellationToken);
        }
        catch (Exception e) when (e is IOException or HttpRequestException)
        {
            throw new RpcException(new Status(StatusCode.Unavailable, e.GetBaseException().Message, e));
        }
        catch (ObjectDisposedException e)
        {
            throw GuardedInvoker.Closed(e);
        }
    }

    public Task CompleteAsync() => stream.CompleteAsync();
}
