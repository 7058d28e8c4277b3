using System.Net;
using DemoFl.Relay.Hosting;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;

namespace DemoFl.Measurements.Bench.Streams;

/// <summary>Kestrel on a free port of the loopback, and nothing of the product.</summary>
internal sealed class BareServer : IAsyncDisposable
{
    private readonly WebApplication _web;

    private BareServer(WebApplication web) => _web = web;

    public Uri Address => new(_web.Urls.Single());

    /// <summary>One endpoint that answers at once and reads for as long as its caller likes.</summary>
    public static Task<BareServer> StartAsync() => StartAsync(_ => { }, _ => { }, web => web.MapPost("/", async http =>
                {
                    await http.Response.Body.FlushAsync();
                    await http.Request.Body.CopyToAsync(Stream.Null, http.RequestAborted);
                }));

    /// <summary>
    /// Serves both stream baselines with the product server's flow-control windows, buffers and pings, which trade memory for speed.
    /// </summary>
    public static Task<BareServer> StartTwinAsync() =>
        StartAsync(
            kestrel =>
            {
                kestrel.Limits.Http2.InitialStreamWindowSize = Connection.StreamWindowBytes;
                kestrel.Limits.Http2.InitialConnectionWindowSize = Connection.ConnectionWindowBytes;
                kestrel.Limits.Http2.KeepAlivePingDelay = kestrel.Limits.Http2.KeepAlivePingTimeout = TimeSpan.FromSeconds(10);
            },
            services => services.AddSingleton<IMemoryPoolFactory<byte>, BlockPool>().AddGrpc(),
            web =>
            {
                web.MapGrpcService<FlowService>();
                web.MapGrpcService(FrameMethods.Define());
                BareEndpoints.Map(web);
            }
        );

    public async ValueTask DisposeAsync()
    {
        await _web.StopAsync(new CancellationToken(canceled: true));
        await _web.DisposeAsync();
    }

    private static async Task<BareServer> StartAsync(
        Action<KestrelServerOptions> settings,
        Action<IServiceCollection> services,
        Action<WebApplication> endpoints
    )
    {
        var builder = BareHost.CreateBuilder();
        builder.WebHost.ConfigureKestrel(kestrel =>
        {
            kestrel.Limits.MaxRequestBodySize = null;
            kestrel.Limits.MinRequestBodyDataRate = null;
            kestrel.Limits.MinResponseDataRate = null;
            settings(kestrel);
            kestrel.Listen(IPAddress.Loopback, 0, listen => listen.Protocols = HttpProtocols.Http2);
        });
        services(builder.Services);
        var web = builder.Build();
        endpoints(web);
        await web.StartAsync();
        return new BareServer(web);
    }
}
