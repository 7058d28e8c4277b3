using System.Net;
using System.Net.Sockets;
using System.Text.Json.Serialization.Metadata;
using DemoFl.Identity;
using DemoFl.Relay.Hosting;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace DemoFl.Marketplace;

/// <summary>Web host setup shared by the market's server, a member's pages and a node's page for its owner.</summary>
internal static class WebHost
{
    /// <summary>Request body limit. A validator's residuals take 0.5 MiB, and a trainer's updates for 100 models a few MiB.</summary>
    public const int MostBytes = 64 * 1024 * 1024;

    private static readonly TimeSpan HandshakePatience = TimeSpan.FromSeconds(10);

    public static WebApplicationBuilder Create(
        IPAddress address,
        int port,
        OwnCertificate? certificate,
        Action<ILoggingBuilder> logging,
        params IJsonTypeInfoResolver[] forms
    )
    {
        var builder = Listening(address, port, certificate is null ? null : () => certificate, MostBytes);
        logging(builder.Logging);
        builder.Services.ConfigureHttpJsonOptions(json =>
        {
            foreach (var form in forms)
            {
                json.SerializerOptions.TypeInfoResolverChain.Insert(0, form);
            }

            json.SerializerOptions.Converters.Add(new Market.NumberJson());
            json.SerializerOptions.Converters.Add(new Market.AccountJson());
            json.SerializerOptions.AllowOutOfOrderMetadataProperties = true;
        });
        builder.Services.AddOpenApi();
        return builder;
    }

    /// <summary>A host with one port. Each TLS connection asks for the present certificate; without one, the port has plain HTTP.</summary>
    public static WebApplicationBuilder Listening(IPAddress address, int port, Func<OwnCertificate>? certificate, int maxBodyBytes)
    {
        var builder = BareHost.CreateBuilder();
        builder
            .WebHost.UseKestrelHttpsConfiguration()
            .ConfigureKestrel(kestrel =>
            {
                kestrel.AddServerHeader = false;
                kestrel.Limits.MaxRequestBodySize = maxBodyBytes;
                kestrel.Listen(address, port, listen =>
                {
                    if (certificate is not null)
                    {
                        listen.UseHttps(
                            new TlsHandshakeCallbackOptions
                            {
                                HandshakeTimeout = HandshakePatience,
                                OnConnection = _ =>
                                    ValueTask.FromResult(
                                        new System.Net.Security.SslServerAuthenticationOptions
                                        {
                                            ServerCertificateContext = certificate().Context,
                                        }
                                    ),
                            }
                        );
                    }
                });
            });
        return builder;
    }

    /// <summary>Starts listening.</summary>
    /// <exception cref="IOException">The port is taken or not allowed; the message says what to do.</exception>
    public static async Task<Uri> StartAsync(WebApplication web, IPAddress address, int port)
    {
        try
        {
            await web.StartAsync();
            return new Uri(web.Urls.First());
        }
        catch (Exception e) when (e is IOException or SocketException)
        {
            throw new IOException(
                $"Cannot listen on {address}:{port}: {e.GetBaseException().Message}. Stop what uses the port, or choose another by --port; 0 takes a free one.",
                e
            );
        }
    }
}
