using DemoFl.Relay.Audit;
using DemoFl.Relay.Peers;
using DemoFl.V1;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace DemoFl.Relay.Access;

/// <summary>Identifies the user of a request on either port by its bearer token (RFC 6750). Thread-safe.</summary>
internal sealed class Authenticator(ServerSettings settings, TokenStore tokens, ServerMembers members, AuditLog audit, TimeProvider clock)
{
    public const string OutOfSync =
        "This server is out of sync with its cluster and cannot check named tokens. Try another server, or the admin token.";

    private const string Scheme = "Bearer ";

    /// <summary>The user, or null if the token is missing, unknown, expired or revoked.</summary>
    /// <param name="http">The request.</param>
    /// <param name="isOutOfSync">Whether the token was rejected because this server may have missed a change of the tokens.</param>
    public Caller? Identify(HttpContext http, out bool isOutOfSync)
    {
        isOutOfSync = false;
        string header = http.Request.Headers.Authorization.ToString();
        if (settings.AdminToken is null || !header.StartsWith(Scheme, StringComparison.OrdinalIgnoreCase))
        {
            return null;
        }

        string peer = http.Features.GetRequiredFeature<PeerConnection>().Peer;
        string path = http.Request.Path.Value ?? "";
        if (settings.AdminToken.IsShownBy(header))
        {
            return new Caller(Caller.Admin, AccessRole.Administrator, peer, path, audit);
        }

        isOutOfSync = !tokens.IsCurrent;
        if (isOutOfSync)
        {
            return null;
        }

        string shown = header[Scheme.Length..];
        if (members.FindPerson(shown) is var (name, role, removed))
        {
            return new Caller(name, role, peer, path, audit) { Revoked = removed };
        }

        if (tokens.Find(shown) is not var (token, revoked) || HasExpired(token))
        {
            return null;
        }

        return new Caller(token.Name, token.Role, peer, path, audit) { Revoked = revoked, HasExpired = () => HasExpired(token) };
    }

    /// <summary>Whether a request has another server's admin token, which is valid here only once the cluster has committed it.</summary>
    public bool ShowsAnnouncedToken(HttpContext http)
    {
        string header = http.Request.Headers.Authorization.ToString();
        return header.StartsWith(Scheme, StringComparison.OrdinalIgnoreCase)
            && tokens.IsAnnounced(TokenRules.HashOf(header[Scheme.Length..]));
    }

    private bool HasExpired(AccessToken token) =>
        token.ExpiresUnixMs > 0 && token.ExpiresUnixMs <= clock.GetUtcNow().ToUnixTimeMilliseconds();
}
