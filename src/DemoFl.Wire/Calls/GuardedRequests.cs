using Grpc.Core;

namespace DemoFl.Wire;

/// <summary>
/// What a client writes on. gRPC tells a reader of a broken connection by an <see cref="RpcException"/>, but leaves a writer with whatever HTTP threw; here both get the same.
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
    }

    public Task CompleteAsync() => stream.CompleteAsync();
}
