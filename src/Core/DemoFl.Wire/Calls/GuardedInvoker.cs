using Grpc.Core;

namespace DemoFl.Wire;

/// <summary>
/// A call invoker that validates responses before parsing (<see cref="MessageGuard"/>) and reports write failures like read failures.
/// A channel that is closed before a call or during a stream counts as an unavailable server.
/// Return vector pieces with <see cref="PooledPieces"/>.Release. Thread-safe.
/// </summary>
internal sealed class GuardedInvoker(ChannelBase channel) : CallInvoker
{
    private readonly CallInvoker _invoker = Start(channel.CreateCallInvoker);

    /// <inheritdoc/>
    public override TResponse BlockingUnaryCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method,
        string? host,
        CallOptions options,
        TRequest request
    ) => Start(() => _invoker.BlockingUnaryCall(GuardedMethods.Of(method), host, options, request));

    /// <inheritdoc/>
    public override AsyncUnaryCall<TResponse> AsyncUnaryCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method,
        string? host,
        CallOptions options,
        TRequest request
    ) => Start(() => _invoker.AsyncUnaryCall(GuardedMethods.Of(method), host, options, request));

    /// <inheritdoc/>
    public override AsyncServerStreamingCall<TResponse> AsyncServerStreamingCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method,
        string? host,
        CallOptions options,
        TRequest request
    )
    {
        var call = Start(() => _invoker.AsyncServerStreamingCall(GuardedMethods.Of(method), host, options, request));
        return new(
            new GuardedResponses<TResponse>(call.ResponseStream),
            _ => call.ResponseHeadersAsync,
            _ => call.GetStatus(),
            _ => call.GetTrailers(),
            _ => call.Dispose(),
            call
        );
    }

    /// <inheritdoc/>
    public override AsyncClientStreamingCall<TRequest, TResponse> AsyncClientStreamingCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method,
        string? host,
        CallOptions options
    )
    {
        var call = Start(() => _invoker.AsyncClientStreamingCall(GuardedMethods.Of(method), host, options));
        return new(
            new GuardedRequests<TRequest>(call.RequestStream),
            call.ResponseAsync,
            _ => call.ResponseHeadersAsync,
            _ => call.GetStatus(),
            _ => call.GetTrailers(),
            _ => call.Dispose(),
            call
        );
    }

    /// <inheritdoc/>
    public override AsyncDuplexStreamingCall<TRequest, TResponse> AsyncDuplexStreamingCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method,
        string? host,
        CallOptions options
    )
    {
        var call = Start(() => _invoker.AsyncDuplexStreamingCall(GuardedMethods.Of(method), host, options));
        return new(
            new GuardedRequests<TRequest>(call.RequestStream),
            new GuardedResponses<TResponse>(call.ResponseStream),
            _ => call.ResponseHeadersAsync,
            _ => call.GetStatus(),
            _ => call.GetTrailers(),
            _ => call.Dispose(),
            call
        );
    }

    internal static RpcException Closed(ObjectDisposedException cause) =>
        new(new Status(StatusCode.Unavailable, "The connection was closed.", cause));

    private static T Start<T>(Func<T> start)
    {
        try
        {
            return start();
        }
        catch (ObjectDisposedException e)
        {
            throw Closed(e);
        }
    }
}
