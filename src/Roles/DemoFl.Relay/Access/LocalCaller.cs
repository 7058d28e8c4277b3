using System.Net;
using DemoFl.Relay.Peers;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace DemoFl.Relay.Access;

/// <summary>Recognises the callers who read without a token: those of the server's own user, who could read its folder anyway.</summary>
internal static class LocalCaller
{
    private static readonly string[] ProxyHeaders = ["Forwarded", "X-Forwarded-For", "X-Real-IP", "Via"];

    /// <summary>On a system that does not say whose a connection is, a server that has tokens asks everybody for one.</summary>
    public static bool IsOwnUser(HttpContext http, ServerSettings settings) =>
        IsDirect(http) && (http.Features.GetRequiredFeature<PeerConnection>().IsOfOwnUser ?? settings.AdminToken is null);

    /// <summary>Whether a request is from this machine. The headers reveal a reverse proxy on this machine, and DNS rebinding.</summary>
    public static bool IsDirect(HttpContext http)
    {
        if (http.Connection.RemoteIpAddress is not { } peer || !IPAddress.IsLoopback(peer))
        {
            return false;
        }

        if (ProxyHeaders.Any(http.Request.Headers.ContainsKey))
        {
            return false;
        }

        string host = http.Request.Host.Host;
        if (IPAddress.TryParse(host, out var address))
        {
            return IPAddress.IsLoopback(address);
        }

        return host.Equals("localhost", StringComparison.OrdinalIgnoreCase);
    }
}
