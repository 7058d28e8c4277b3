namespace DemoFl.Cli.Tests.Telemetry;

/// <summary>A test that runs Debian's Prometheus; skipped, with the reason, where it is missing.</summary>
[AttributeUsage(AttributeTargets.Method)]
public sealed class PrometheusFactAttribute : FactAttribute
{
    public PrometheusFactAttribute() =>
        Skip = File.Exists("/usr/bin/prometheus") && File.Exists("/usr/bin/promtool") ? null : "Needs Prometheus: run scripts/test-deps --prometheus.";
}
