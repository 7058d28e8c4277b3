using System.Reflection;
using DemoFl.Relay.Telemetry;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using OpenTelemetry.Metrics;
using OpenTelemetry.Resources;
using OpenTelemetry.Trace;

namespace DemoFl.Hosting.Telemetry;

/// <summary>
/// Sends this process's metrics and spans to a Collector, as OpenTelemetry's own environment variables say. Without an endpoint among them nothing is sent, and
/// nobody listens. Disposing sends what is left.
/// </summary>
internal sealed class OtlpExport : IDisposable
{
    private const string AnyEndpoint = "OTEL_EXPORTER_OTLP_ENDPOINT";
    private const string MetricsSignal = "METRICS";
    private const string TracesSignal = "TRACES";

    private IHost? _host;

    /// <param name="service">What this process is, unless the environment names it.</param>
    /// <param name="instance">Which of them.</param>
    public OtlpExport(string service, string instance)
    {
        if (Exports(MetricsSignal) || Exports(TracesSignal))
        {
            Begin(service, instance);
        }
    }

    public void Dispose()
    {
        _host?.StopAsync().GetAwaiter().GetResult();
        _host?.Dispose();
        _host = null;
    }

    /// <summary>Whether a signal has an endpoint, and its list of exporters, which the .NET SDK ignores, is unset or has otlp.</summary>
    public static bool Exports(string signal, Func<string, string?> variable)
    {
        string[] exporters = (variable($"OTEL_{signal}_EXPORTER") ?? "").Split(',', StringSplitOptions.TrimEntries);
        return !string.IsNullOrEmpty(variable(AnyEndpoint) + variable($"OTEL_EXPORTER_OTLP_{signal}_ENDPOINT"))
            && (exporters is [""] || exporters.Contains("otlp", StringComparer.OrdinalIgnoreCase));
    }

    private static bool Exports(string signal) => Exports(signal, Environment.GetEnvironmentVariable);

    /// <summary>All that names the library is here, so that it is not loaded where nothing is sent.</summary>
    private void Begin(string service, string instance)
    {
        // The environment is read last, and so has the last word.
        var resource = ResourceBuilder
            .CreateEmpty()
            .AddTelemetrySdk()
            .AddService(
                service,
                serviceVersion: Assembly.GetExecutingAssembly().GetName().Version?.ToString(3),
                serviceInstanceId: instance
            )
            .AddEnvironmentVariableDetector();

        // Meters and activity sources are process-wide, and a process has no web host or several. So the providers get their own host.
        var builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings { ContentRootPath = AppContext.BaseDirectory });
        builder.Configuration.AddEnvironmentVariables();
        builder.Services.AddSingleton<IHostLifetime>(new CommandLifetime());
        var telemetry = builder.Services.AddOpenTelemetry();
        if (Exports(MetricsSignal))
        {
            telemetry.WithMetrics(metrics => metrics.SetResourceBuilder(resource).AddMeter([.. MetricsText.Meters]).AddOtlpExporter());
        }

        if (Exports(TracesSignal))
        {
            telemetry.WithTracing(tracing => tracing.SetResourceBuilder(resource).AddSource([.. MetricsText.Meters]).AddOtlpExporter());
        }

        _host = builder.Build();
        _host.Start();
    }

    /// <summary>Leaves Ctrl-C and SIGTERM to the command. The default lifetime would intercept them.</summary>
    private sealed class CommandLifetime : IHostLifetime
    {
        public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
