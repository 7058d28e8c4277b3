using System.Globalization;
using DemoFl.Identity;
using DemoFl.Node.Connections;
using DemoFl.Wire;
using Grpc.Core;
using Grpc.Health.V1;

namespace DemoFl.Lab.Doctor;

/// <summary>Checks the route to a federation's servers: proxy, TLS, and this machine's clock against theirs.</summary>
internal static class ServerChecks
{
    private const string ClockFix = "synchronise both clocks, for example by `timedatectl set-ntp true`; certificates depend on them.";

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    /// <summary>A new certificate is backdated by five minutes, so a larger difference can make it invalid.</summary>
    private static readonly TimeSpan NotableSkew = TimeSpan.FromMinutes(1),
        HarmfulSkew = TimeSpan.FromMinutes(5);

    /// <summary>Probes all servers at once.</summary>
    /// <param name="servers">The connections, which the caller disposes.</param>
    /// <param name="needsOne">Whether it is a failure if no server answers. Otherwise a server that is down is only a warning.</param>
    /// <param name="cancellation">Aborts the probes.</param>
    public static async Task<Finding[]> RunAsync(IReadOnlyList<ServerConnection> servers, bool needsOne, CancellationToken cancellation)
    {
        var probes = await Task.WhenAll(servers.Select(server => ProbeAsync(server, cancellation)));
        var down = needsOne && probes.All(probe => probe.IsDown) ? Verdict.Fail : Verdict.Warn;
        List<Finding> findings = [];
        foreach (var (isDown, ofServer) in probes)
        {
            foreach (var finding in ofServer)
            {
                bool reportsOutage = isDown && finding.Fix is not null;
                findings.Add(reportsOutage ? finding with { Verdict = down } : finding);
            }
        }

        return [.. findings];
    }

    /// <summary>Warns if a server has a newer roster, which it withholds from a member that was removed.</summary>
    public static async Task<Finding[]> CompareAsync(
        SignedRoster own,
        IEnumerable<ServerConnection> servers,
        CancellationToken cancellation
    )
    {
        const string Fix = "a member gets the newest version when it connects; if it does not, ask the organiser whether it was removed.";
        ulong newest = (await Task.WhenAll(servers.Select(VersionAsync))).Append(0ul).Max();
        return newest > (ulong)own.Version ? [Finding.Warn("roster", $"the servers have version {newest}, not {own.Version}.", Fix)] : [];

        async Task<ulong> VersionAsync(ServerConnection server)
        {
            var options = new CallOptions(deadline: DateTime.UtcNow + Patience, cancellationToken: cancellation);
            try
            {
                return (await new V1.Rosters.RostersClient(new GuardedInvoker(server.Control)).PublishAsync(new(), options)).Version;
            }
            catch (RpcException) when (!cancellation.IsCancellationRequested)
            {
                // Its probe has said why it does not answer.
                return 0;
            }
        }
    }

    /// <summary>Compares this machine's time with a server's.</summary>
    public static Finding Clock(Uri server, TimeSpan ahead)
    {
        string detail = $"{ahead.Duration().TotalSeconds:0} s {(ahead < TimeSpan.Zero ? "behind" : "ahead of")} {server.Authority}.";
        return ahead.Duration() < NotableSkew
            ? Finding.Ok("clock", $"agrees with {server.Authority}")
            : new Finding("clock", ahead.Duration() < HarmfulSkew ? Verdict.Warn : Verdict.Fail, detail, ClockFix);
    }

    private static async Task<(bool IsDown, Finding[] Findings)> ProbeAsync(ServerConnection connection, CancellationToken cancellation)
    {
        const string ProxyFix = "correct the key proxy or HTTPS_PROXY, or ask the proxy's operator to allow this server.";
        var server = connection.Address;
        if (connection.Proxy.ErrorFor(server) is { } error)
        {
            return (false, [Finding.Fail("proxy", error, ProxyFix)]);
        }

        var route = Finding.Ok("proxy", $"{connection.Proxy.AddressFor(server) ?? "none"} for {server.Authority}");
        try
        {
            var options = new CallOptions(deadline: DateTime.UtcNow + Patience, cancellationToken: cancellation);
            using var call = new Health.HealthClient(new GuardedInvoker(connection.Control)).CheckAsync(new HealthCheckRequest(), options);
            await call;
            var tls =
                server.Scheme == Uri.UriSchemeHttps
                    ? Finding.Ok("tls", $"{server.Authority} answers with a trusted certificate")
                    : Finding.Warn("tls", $"{server.Authority} answers without TLS.", "give the server a certificate, and use https://.");
            var headers = await call.ResponseHeadersAsync;
            if (!DateTimeOffset.TryParse(headers.GetValue("date"), CultureInfo.InvariantCulture, out var time))
            {
                return (false, [route, tls]);
            }

            return (false, [route, tls, Clock(server, DateTimeOffset.UtcNow - time)]);
        }
        catch (RpcException e) when (!cancellation.IsCancellationRequested)
        {
            var explained = ServerContact.Explained(e, server, connection);
            return (connection.ProxyFailureOf(e), explained.ExitCode) switch
            {
                ({ } proxy, _) => (!proxy.IsFinal, [Finding.Fail("proxy", $"{proxy.Reason}.", proxy.Advice)]),
                (_, ExitCode.Unreachable) => (
                    true,
                    [route, Finding.Fail("server", explained.Message, "start the server, and open its port in the firewalls on the way.")]
                ),
                (_, ExitCode.NotNow) => (false, [route, Finding.Fail("tls", explained.Message, $"renew the certificate, or {ClockFix}")]),
                _ => (false, [route, Finding.Fail("tls", explained.Message, "install the newest kit here and on that server.")]),
            };
        }
    }
}
