using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace DemoFl.Relay.Hosting;

/// <summary>
/// The base of every DemoFl web host. It ignores ambient configuration: any <c>appsettings.json</c> in the working directory, and
/// ASPNETCORE_, DOTNET_ and Kestrel__ environment settings. It watches no files and needs no working directory.
/// </summary>
internal static class BareHost
{
    /// <summary>Kestrel and routing, without ports, log or configuration.</summary>
    public static WebApplicationBuilder CreateBuilder()
    {
        var builder = WebApplication.CreateEmptyBuilder(
            new WebApplicationOptions
            {
                // The default is the working directory, which may have been deleted.
                ContentRootPath = AppContext.BaseDirectory,
                EnvironmentName = Environments.Production,
            }
        );
        builder.WebHost.UseKestrelCore();
        builder.Services.AddRoutingCore();
        builder.Services.AddSingleton<IHostLifetime>(new PassiveLifetime());
        return builder;
    }

    /// <summary>Leaves Ctrl-C and SIGTERM to the program. The default lifetime would swallow them.</summary>
    internal sealed class PassiveLifetime : IHostLifetime
    {
        public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
