using System.Diagnostics.Metrics;

namespace DemoFl.Node.Tests.Telemetry;

/// <summary>Generates the metrics reference from the instruments of a running federation.</summary>
internal static class MetricsPage
{
    private const string Introduction = """
        # Metrics

        [Monitoring](../operate/monitoring.md) shows how to collect these. In Prometheus, dots become underscores, and the unit and (for
        counters) `total` are appended: `demofl.round.duration` is `demofl_round_duration_seconds`.

        - Servers emit the meter `DemoFl.Relay`. Disk, certificate, traffic and online nodes are always reported, jobs by every server of a
          service, and `demofl.server.*` and `demofl.servers` by every server of a cluster. The rest needs a run that is coordinated there.
        - Nodes and institutions emit the meter `DemoFl.Node`, for all parties of the process together.
        - `demofl.model.*` is measured on the server's held-out data or, without any, by the parties.
        - `demofl.relay.io` omits the direct links between servers or institutions.
        - `demofl.tls.certificate.expiry` exists only with TLS.

        """;

    private const string Outcome = "`demofl.outcome`: committed, aborted, calibrated, evaluated, repeated, unanswered";
    private const string Cause = "`demofl.cause`: disconnected, rejoined, silent, distrusted";

    /// <summary>Instruments do not declare their attributes; <see cref="EmittedTests"/> compares these with measurements.</summary>
    public static readonly Dictionary<string, string> Attributes = new(StringComparer.Ordinal)
    {
        ["demofl.rounds"] = Outcome,
        ["demofl.round.duration"] = Outcome,
        ["demofl.round.phase.duration"] = "`demofl.phase`: upload, reseal, closing, release, commit",
        ["demofl.leaders.lost"] = Cause,
        ["demofl.reorganisation.duration"] = $"{Cause}; `demofl.outcome`: resumed, aborted",
        ["demofl.nodes"] = "`demofl.node.state`: present, keyed",
        ["demofl.relay.io"] = "`demofl.account`: vectors, sums, relay, control, models; `network.io.direction`: receive, transmit",
        ["demofl.relay.mailbox.depth"] = "`demofl.mailbox`: short, bulk",
        ["demofl.jobs"] = "`demofl.job.state`: waiting, running, stalled, succeeded, failed, stopped",
        ["demofl.job.waits"] =
            "`demofl.job`; `demofl.site`; `demofl.cause`: offline, not_joined, refused, approval, "
            + "loading, queued, paused, roster, trainer, node_disk, server_disk",
        ["demofl.servers"] = "`demofl.server.state`: reached, missing",
        ["demofl.node.rounds"] = "`demofl.outcome`: committed, aborted, declined",
        ["demofl.node.step.duration"] = "`demofl.step`: fetch, train, mask, send, sum; `error.type` on failure",
        ["demofl.node.crypto.duration"] = "`demofl.operation`: seal, open, sign",
    };

    public static string Write(IEnumerable<Instrument> instruments)
    {
        var meters = instruments.OrderBy(i => i.Name, StringComparer.Ordinal).GroupBy(i => i.Meter.Name);
        var sections = meters.Select(m =>
            $"\n## {m.Key}\n{GeneratedPage.Table(["Metric", "Type", "Unit", "Attributes", "Meaning"], m.Select(Row))}"
        );
        return Introduction + string.Concat(sections) + GeneratedPage.Footer;
    }

    private static string[] Row(Instrument instrument) =>
        [
            $"`{instrument.Name}`",
            instrument.GetType().Name.Split('`')[0].Replace("Observable", "", StringComparison.Ordinal).ToLowerInvariant(),
            instrument.Unit is null ? "" : $"`{instrument.Unit}`",
            Attributes.GetValueOrDefault(instrument.Name, ""),
            instrument.Description ?? "",
        ];
}
