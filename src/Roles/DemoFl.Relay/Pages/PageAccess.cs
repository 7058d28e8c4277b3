using DemoFl.Relay.Access;
using DemoFl.Relay.Audit;
using DemoFl.Relay.Peers;
using DemoFl.V1;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace DemoFl.Relay.Pages;

/// <summary>Authorises the HTTP port. Only the server's own user views results without a token; downloads need one. Thread-safe.</summary>
internal sealed class PageAccess(ServerSettings settings, Authenticator users, AuditLog audit)
{
    private const string NoTokens =
        "This server has no tokens, and shows results only to its own user on its machine. "
        + "Its operator can give --admin-token-file, or --http-trusted if only trusted users reach the port.";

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

        string missing = settings.AdminToken is null ? NoTokens : "The access token is missing, wrong, expired or revoked.";
        string line = caller?.Lacks(needed) ?? missing;
        var connection = http.Features.GetRequiredFeature<PeerConnection>();
        audit.Record(new AuditEvent(AuditKind.MessageRefused, connection.Peer, null, http.Request.Path.Value!, line), connection.Address);
        http.Response.Headers.WWWAuthenticate = "Bearer";
        return (caller is null ? StatusCodes.Status401Unauthorized : StatusCodes.Status403Forbidden, line);
    }

    private bool IsOpenTo(HttpContext http)
    {
        if (settings.AdminToken is null && (settings.IsHttpTrusted || settings.IsLocalRun))
        {
            return true;
        }

        return !settings.HttpRequiresToken && LocalCaller.IsOwnUser(http, settings);
    }
}
