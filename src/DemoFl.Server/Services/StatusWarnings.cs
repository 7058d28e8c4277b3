using DemoFl.Identity;
using DemoFl.Relay.Access;
using DemoFl.Relay.Hosting;

namespace DemoFl.Relay.Services;

/// <summary>The warnings of <c>demofl status</c>.</summary>
internal sealed class StatusWarnings(CurrentRun current, ServerMembers members, Readiness readiness, TimeProvider clock)
{
    private const int MaxExpiries = 50;

    public IEnumerable<string> List()
    {
        var now = clock.GetUtcNow();
        var nodes = members.Expiries.Of(name => current.Attendance?.Excludes(name) != true, now);
        foreach (var expiry in ServerExpiries().Concat(nodes).Where(expiry => expiry.IsDue(now)).Take(MaxExpiries))
        {
            yield return expiry.Warning(now);
        }
    }

    private IEnumerable<CertificateExpiry> ServerExpiries()
    {
        if (current.Servers is not { } cluster)
        {
            return readiness.CertificateEnds is { } end ? [CertificateExpiry.OfServer("the server", end())] : [];
        }

        return from server in cluster.Views
            where server.View.CertificateEndsUnixS > 0
            select CertificateExpiry.OfServer(server.Name, DateTimeOffset.FromUnixTimeSeconds(server.View.CertificateEndsUnixS));
    }
}
