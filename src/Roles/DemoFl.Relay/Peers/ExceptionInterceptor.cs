using DemoFl.Learning;
using DemoFl.Relay.Audit;
using Grpc.Core;
using Grpc.Core.Interceptors;
using Microsoft.Extensions.Logging;

namespace DemoFl.Relay.Peers;

/// <summary>
/// Maps unhandled service exceptions to gRPC statuses. A disconnect is a cancellation, malformed gRPC is the caller's fault, and anything
/// else is a server bug that is logged but not disclosed. gRPC's own log treats all three as errors, so an unauthenticated client could
/// flood it. Thread-safe.
/// </summary>
internal sealed class ExceptionInterceptor(ServerSettings settings, ILogger<ExceptionInterceptor> logger) : Interceptor
{
    /// <summary>The category under which gRPC logs the same exceptions as errors.</summary>
    public const string Category = "Grpc.AspNetCore.Server.ServerCallHandler";

    public override Task<TResponse> UnaryServerHandler<TRequest, TResponse>(
        TRequest request,
        ServerCallContext context,
        UnaryServerMethod<TRequest, TResponse> continuation
    ) => RunAsync(context, () => continuation(request, context));

    public override Task<TResponse> ClientStreamingServerHandler<TRequest, TResponse>(
        IAsyncStreamReader<TRequest> requestStream,
        ServerCallContext context,
        ClientStreamingServerMethod<TRequest, TResponse> continuation
    ) => RunAsync(context, () => continuation(new Requests<TRequest>(requestStream), context));

    public override Task ServerStreamingServerHandler<TRequest, TResponse>(
        TRequest request,
        IServerStreamWriter<TResponse> responseStream,
        ServerCallContext context,
        ServerStreamingServerMethod<TRequest, TResponse> continuation
    ) => RunAsync(context, () => Of(continuation(request, responseStream, context)));

    public override Task DuplexStreamingServerHandler<TRequest, TResponse>(
        IAsyncStreamReader<TRequest> requestStream,
        IServerStreamWriter<TResponse> responseStream,
        ServerCallContext context,
        DuplexStreamingServerMethod<TRequest, TResponse> continuation
    ) => RunAsync(context, () => Of(continuation(new Requests<TRequest>(requestStream), responseStream, context)));

    private async Task<T> RunAsync<T>(ServerCallContext context, Func<Task<T>> work)
    {
        try
        {
            return await work();
        }
        catch (Exception e)
            when (e is OperationCanceledException || (e is not RpcException && context.CancellationToken.IsCancellationRequested))
        {
            throw new RpcException(Status.DefaultCancelled);
        }
        catch (InvalidDataException e)
        {
            throw new RpcException(new Status(StatusCode.Internal, e.Message));
        }
        catch (Exception e) when (e is not RpcException)
        {
            Log.ServiceFailed(logger, context.Method, e);
            if (settings.IsLocalRun)
            {
                // The user of a local run does not see the server's log.
                string text = $"the server's log says: {context.Method} failed {e.GetType().Name}: {e.Message}";
                DiagnosticSink.Report(ServerCodes.CallFailed.Of(context.Method, text.ReplaceLineEndings(" ")));
            }

            // Without this, the audit log would attribute the status to the caller.
            CallOrigin.Of(context).Explain(AuditKind.MessageRefused, "the server failed at this call");
            string reason = MemoryLimit.Caused(e)
                ? "The server ran out of memory; its operator must raise its limit."
                : "The server failed at this call; its log says why.";
            throw new RpcException(new Status(StatusCode.Internal, reason));
        }
    }

    private static async Task<bool> Of(Task work)
    {
        await work;
        return true;
    }

    /// <summary>
    /// Maps a stream reset to a cancellation. Kestrel reports it as an IOException, sometimes before it cancels the call.
    /// </summary>
    private sealed class Requests<T>(IAsyncStreamReader<T> stream) : IAsyncStreamReader<T>
    {
        public T Current => stream.Current;

        public Task<bool> MoveNext(CancellationToken cancellationToken)
        {
            var next = stream.MoveNext(cancellationToken);
            return next.IsCompletedSuccessfully ? next : WaitAsync(next);
        }

        private static async Task<bool> WaitAsync(Task<bool> next)
        {
            try
            {
                return await next;
            }
            catch (IOException)
            {
                throw new RpcException(Status.DefaultCancelled);
            }
        }
    }
}
