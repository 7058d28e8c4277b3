using DemoFl.Relay.Peers;
using Grpc.AspNetCore.Server;
using Grpc.Core.Interceptors;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace DemoFl.Institution.Tests.Hostile;

/// <summary>
/// Bypasses authorisation at a real server, since admitted nodes may be hostile too. Each call reads one message and ends with
/// <see cref="Read"/>. The stack up to the parsed message is the server's own.
/// </summary>
internal sealed class OpenDoor : Interceptor, IStartupFilter
{
    /// <summary>The status of a call whose message was read.</summary>
    public const StatusCode Read = StatusCode.DataLoss;

    private EndpointDataSource? _endpoints;

    /// <summary>The methods that the server has mapped, and the type that serves each.</summary>
    public IReadOnlyList<GrpcMethodMetadata> Methods =>
        [.. _endpoints!.Endpoints.Select(e => e.Metadata.GetMetadata<GrpcMethodMetadata>()).OfType<GrpcMethodMetadata>().Distinct()];

    /// <summary>Installs this interceptor through the server's logging hook.</summary>
    public void Configure(ILoggingBuilder logging)
    {
        logging.ClearProviders();
        logging
            .Services.AddSingleton(this)
            .AddSingleton<IStartupFilter>(this)
            .PostConfigure<GrpcServiceOptions>(grpc => grpc.Interceptors.Add<OpenDoor>());
    }

    public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) =>
        app =>
        {
            app.Use(
                (HttpContext http, RequestDelegate _) =>
                {
                    http.Features.GetRequiredFeature<PeerConnection>().Join();
                    return _endpoints!
                        .Endpoints.OfType<RouteEndpoint>()
                        .First(e => e.RoutePattern.RawText == http.Request.Path.Value)
                        .RequestDelegate!(http);
                }
            );
            next(app);
            _endpoints = app.ApplicationServices.GetRequiredService<EndpointDataSource>();
        };

    public override Task<TResponse> UnaryServerHandler<TRequest, TResponse>(
        TRequest request,
        ServerCallContext context,
        UnaryServerMethod<TRequest, TResponse> continuation
    ) => throw Done();

    public override Task ServerStreamingServerHandler<TRequest, TResponse>(
        TRequest request,
        IServerStreamWriter<TResponse> responseStream,
        ServerCallContext context,
        ServerStreamingServerMethod<TRequest, TResponse> continuation
    ) => throw Done();

    public override async Task<TResponse> ClientStreamingServerHandler<TRequest, TResponse>(
        IAsyncStreamReader<TRequest> requestStream,
        ServerCallContext context,
        ClientStreamingServerMethod<TRequest, TResponse> continuation
    )
    {
        await requestStream.MoveNext();
        throw Done();
    }

    public override async Task DuplexStreamingServerHandler<TRequest, TResponse>(
        IAsyncStreamReader<TRequest> requestStream,
        IServerStreamWriter<TResponse> responseStream,
        ServerCallContext context,
        DuplexStreamingServerMethod<TRequest, TResponse> continuation
    )
    {
        await requestStream.MoveNext();
        throw Done();
    }

    private static RpcException Done() => new(new Status(Read, "read"));
}
