using System.Net;
using Microsoft.AspNetCore.Http;

namespace DemoFl.Marketplace.Pages;

/// <summary>Protects the pages against cross-site request forgery and DNS rebinding.</summary>
internal static class PageGuard
{
    /// <param name="http">A request.</param>
    /// <param name="listening">The listening address.</param>
    public static bool IsAllowed(HttpContext http, IPAddress listening)
    {
        // DNS rebinding: a foreign host name that resolves to loopback would make its site same-origin with these pages.
        bool isOurs = !IPAddress.IsLoopback(listening) || IsLoopback(http.Request.Host.Host);
        string origin = http.Request.Headers.Origin.ToString();
        return isOurs
            && (
                HttpMethods.IsGet(http.Request.Method)
                || HttpMethods.IsHead(http.Request.Method)
                || origin.Length == 0
                || (
                    Uri.TryCreate(origin, UriKind.Absolute, out var from)
                    && from.Authority == new HostString(http.Request.Host.Value ?? "").Value
                )
            );
    }

    public static bool IsLoopback(string host) =>
        host == "localhost" || (IPAddress.TryParse(host.Trim('[', ']'), out var named) && IPAddress.IsLoopback(named));
}
