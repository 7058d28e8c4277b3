using System.Reflection;
using DemoFl.Relay.Telemetry;
using OpenTelemetry;
using OpenTelemetry.Metrics;
using OpenTelemetry.Resources;
using OpenTelemetry.Trace;

namespace DemoFl.Cli.Telemetry;

/// <summary>
/// Sends this process's metrics and spans to a Collector, as OpenTelemetry's own environment variables say. Without an endpoint among them nothing is sent, and
/// nobody listens. Disposing sends what is left.
/// </summary>
internal sealed class OtlpExport : IDisposable
{
    private const string AnyEndpoint = "OTEL_EXPORTER_OTLP_ENDPOINT";
    private const string MetricsEndpoint = "OTEL_EXPORTER_OTLP_METRICS_ENDPOINT";
    private const string SpansEndpoint = "OTEL_EXPORTER_OTLP_TRACES_ENDPOINT";

    private readonly Stack<IDisposable> _providers = [];

    /// <param name="service">What this process is, unless the environment names it.</param>
    /// <param name="instance">Which of them.</param>
    public OtlpExport(string service, string instance)
    {
        if (IsSet(MetricsEndpoint) || IsSet(SpansEndpoint))
        {
            Begin(service, instance);
        }
    }

    public void Dispose()
    {
        while (_providers.TryPop(out var provider))
        {
            provider.Dispose();
        }
    }

    private static bool IsSet(string own) => new[] { AnyEndpoint, own }.Any(name => !string.IsNullOrEmpty(Environment.GetEnvironmentVariable(name)));

    /// <summary>All that names the library is here, so that it is not loaded where nothing is sent.</summary>
    private void Begin(string service, string instance)
    {
        // The environment is read last, and so has the last word.
        var resource = ResourceBuilder.CreateEmpty().AddTelemetrySdk()
            .AddService(service, serviceVersion: Assembly.GetExecutingAssembly().GetName().Version?.ToString(3), serviceInstanceId: instance)
            .AddEnvironmentVariableDetector();
        if (IsSet(MetricsEndpoint))
        {
            _providers.Push(Sdk.CreateMeterProviderBuilder().SetResourceBuilder(resource).AddMeter([.. MetricsText.Meters]).AddOtlpExporter().Build());
        }

        if (IsSet(SpansEndpoint))
        {
            _providers.Push(Sdk.CreateTracerProviderBuilder().SetResourceBuilder(resource).AddSource([.. MetricsText.Meters]).AddOtlpExporter().Build());
        }
    }
}
