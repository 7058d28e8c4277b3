using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace DemoFl.Cli.Tests.Errors;

/// <summary>A fake proxy or web server that answers every request with an HTML page and a fixed status.</summary>
internal static class ForeignServer
{
    /// <summary>Serves plaintext HTTP/2 or, given a certificate, only HTTP/1.1 over TLS.</summary>
    public static Task<WebApplication> StartAsync(int status, X509Certificate2? certificate = null) =>
        LocalWeb.StartAsync(
            web =>
                web.Run(context =>
                {
                    context.Response.StatusCode = status;
                    context.Response.ContentType = "text/html";
                    return context.Response.WriteAsync("<h1>Not what you came for</h1>");
                }),
            listen: listen =>
            {
                if (certificate is not null)
                {
                    listen.Protocols = HttpProtocols.Http1;
                    listen.UseHttps(certificate);
                }
            }
        );
}
