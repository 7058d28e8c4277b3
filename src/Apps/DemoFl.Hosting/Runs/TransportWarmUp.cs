using System.Net;
using DemoFl.Node.Connections;
using DemoFl.Relay.Hosting;
using Grpc.HealthCheck;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;

namespace DemoFl.Hosting.Runs;

/// <summary>
/// Loads and compiles both ends of gRPC on a spare core, while a small run's server reads its job. It makes one health check against a
/// listener on loopback that serves nothing else.
/// </summary>
internal static class TransportWarmUp
{
    /// <summary>Nothing waits for the call. If it fails, the run only starts more slowly.</summary>
    public static void Begin()
    {
        if (Environment.ProcessorCount > 1)
        {
            _ = Task.Run(CallAsync);
        }
    }

    internal static async Task<bool> CallAsync()
    {
        var health = new HealthServiceImpl();
        health.SetStatus("", Grpc.Health.V1.HealthCheckResponse.Types.ServingStatus.Serving);
        var builder = BareHost.CreateBuilder();
        builder.WebHost.ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0, port => port.Protocols = HttpProtocols.Http2));
        builder.Services.AddSingleton(health).AddGrpc();
        await using var web = builder.Build();
        web.MapGrpcService<HealthServiceImpl>();
        await web.StartAsync();
        using var connection = new ServerConnection(new Uri(web.Urls.First()), null);
        return await ServerContact.IsServingAsync(connection, connection.Address, "", CancellationToken.None);
    }
}
