using System.Net;
using DemoFl.Relay.Access;
using DemoFl.Relay.Audit;
using DemoFl.Relay.Peers;
using DemoFl.V1;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace DemoFl.Relay.Pages;

/// <summary>Authorises the HTTP port. Viewing results needs a token from another machine; downloading always does. Thread-safe.</summary>
internal sealed class PageAccess(ServerSettings settings, Authenticator users, AuditLog audit)
{
    private static readonly string[] ProxyHeaders = ["Forwarded", "X-Forwarded-For", "X-Real-IP", "Via"];

    /// <summary>Whether a request is from this machine. The headers reveal a reverse proxy on this machine, and DNS rebinding.</summary>
    public static bool IsLocal(HttpContext http)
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

    /// <summary>The user; null without a valid token.</summary>
    public Caller? CallerOf(HttpContext http) => users.Identify(http, out _);

    public bool MayView(HttpContext http) => IsOpenTo(http) || CallerOf(http) is not null;

    /// <summary>The audited refusal of a request, or null. A token that is sent must be valid, even where none is needed.</summary>
    public (int Status, string Line)? Refusal(HttpContext http, AccessRole needed, out Caller? caller)
    {
        caller = users.Identify(http, out bool isOutOfSync);
        bool hasToken =
            settings.AdminToken is not null
            && http.Request.Headers.Authorization.ToString().StartsWith("Bearer ", StringComparison.OrdinalIgnoreCase);
        if (caller is null ? needed == AccessRole.Viewer && !hasToken && IsOpenTo(http) : caller.Role >= needed)
        {
            return null;
        }

        if (isOutOfSync)
        {
            return (StatusCodes.Status503ServiceUnavailable, Authenticator.OutOfSync);
        }

        string line = caller?.Lacks(needed) ?? "The access token is missing, wrong, expired or revoked.";
        var connection = http.Features.GetRequiredFeature<PeerConnection>();
        audit.Record(new AuditEvent(AuditKind.MessageRefused, connection.Peer, null, http.Request.Path.Value!, line), connection.Address);
        http.Response.Headers.WWWAuthenticate = "Bearer";
        return (caller is null ? StatusCodes.Status401Unauthorized : StatusCodes.Status403Forbidden, line);
    }

    /// <summary>A server without an admin token has no tokens to ask for.</summary>
    private bool IsOpenTo(HttpContext http) => settings.AdminToken is null || (IsLocal(http) && !settings.HttpRequiresToken);
}
