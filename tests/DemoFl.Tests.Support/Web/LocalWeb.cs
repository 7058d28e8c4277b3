using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;

namespace DemoFl.Tests;

/// <summary>Test web servers: ephemeral loopback port, plaintext HTTP/2 by default, no logging.</summary>
internal static class LocalWeb
{
    /// <param name="serve">Maps the endpoints.</param>
    /// <param name="services">Registers their services.</param>
    /// <param name="listen">Configures the listener.</param>
    public static async Task<WebApplication> StartAsync(
        Action<WebApplication> serve,
        Action<IServiceCollection>? services = null,
        Action<ListenOptions>? listen = null
    )
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions { ContentRootPath = AppContext.BaseDirectory });
        builder
            .WebHost.UseKestrelCore()
            .UseKestrelHttpsConfiguration()
            .ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0, port =>
                {
                    port.Protocols = HttpProtocols.Http2;
                    listen?.Invoke(port);
                }));
        builder.Services.AddRoutingCore();
        services?.Invoke(builder.Services);
        var web = builder.Build();
        serve(web);
        await web.StartAsync();
        return web;
    }
}
