using DemoFl.Coordinator.Reports;
using DemoFl.Identity;
using DemoFl.Relay.Access;
using DemoFl.Relay.Hosting;

namespace DemoFl.Relay.Services;

/// <summary>The warnings of <c>demofl status</c>.</summary>
internal sealed class StatusWarnings(
    CurrentRun current,
    ServerMembers members,
    ServerSettings settings,
    Readiness readiness,
    TimeProvider clock
)
{
    private const int MaxExpiries = 50;

    public IEnumerable<Diagnostic> List()
    {
        var now = clock.GetUtcNow();
        var nodes = members.Expiries.Of(name => current.Attendance?.Excludes(name) != true, now);
        foreach (
            var expiry in ServerExpiries().Concat(AuthorityExpiries()).Concat(nodes).Where(expiry => expiry.IsDue(now)).Take(MaxExpiries)
        )
        {
            yield return ServerCodes.CertificateExpires.Of(expiry.Subject, expiry.Warning(now));
        }

        foreach (var warning in current.Servers?.Warnings.Current ?? [])
        {
            yield return warning;
        }

        if (new Audit.AuditArchive(settings.Folder).Warning is { } archive)
        {
            yield return archive;
        }

        if (members.Version > 0 && WithoutSignedRoster() is [_, ..] names)
        {
            yield return ServerCodes.RosterNotFollowed.Of(
                $"removals do not reach nodes that follow no signed roster ({Participation.Listed(names)}); "
                    + "give them the signed --roster, or copy each version over their file."
            );
        }
    }

    private string[] WithoutSignedRoster()
    {
        var standing = current.Presence.All.Where(node => node is { Left: false, Roster: null }).Select(node => node.Name);
        var sessions = current.Run?.Sessions.All ?? [];
        var inRun = sessions.Where(s => s.RosterVersion == 0).Select(s => s.Credentials.Name);
        return [.. standing.Union(inRun).Order(StringComparer.Ordinal)];
    }

    private IEnumerable<CertificateExpiry> AuthorityExpiries()
    {
        if ((settings.Trust as FederationTrust ?? (settings.Trust as RosterTrust)?.Authority) is { } nodes)
        {
            yield return CertificateExpiry.OfAuthority("the server's --federation-key", nodes.AuthorityEnd);
        }

        if (settings.ClientAuthority is { } clients)
        {
            yield return CertificateExpiry.OfAuthority("the server's --tls-client-ca", clients.AuthorityEnd);
        }
    }

    private IEnumerable<CertificateExpiry> ServerExpiries()
    {
        if (current.Servers is not { } cluster)
        {
            return readiness.CertificateEnds is { } end ? [CertificateExpiry.OfServer("the server", end())] : [];
        }

        return from server in cluster.Warnings.Views
            where server.View.CertificateEndsUnixS > 0
            select CertificateExpiry.OfServer(server.Name, DateTimeOffset.FromUnixTimeSeconds(server.View.CertificateEndsUnixS));
    }
}
