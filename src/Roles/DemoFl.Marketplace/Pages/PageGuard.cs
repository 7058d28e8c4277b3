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
        var request = http.Request;
        if (IPAddress.IsLoopback(listening) && !IsLoopback(request.Host.Host))
        {
            return false;
        }

        bool onlyReads = HttpMethods.IsGet(request.Method) || HttpMethods.IsHead(request.Method);
        string origin = request.Headers.Origin.ToString();
        return onlyReads || origin.Length == 0 || IsSameOrigin(origin, request.Host);
    }

    public static bool IsLoopback(string host) =>
        host == "localhost" || (IPAddress.TryParse(host.Trim('[', ']'), out var named) && IPAddress.IsLoopback(named));

    private static bool IsSameOrigin(string origin, HostString host) =>
        Uri.TryCreate(origin, UriKind.Absolute, out var from) && from.Authority == (host.Value ?? "");
}
