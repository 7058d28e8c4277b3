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
    private const string MetricsEndpoint = "OTEL_EXPORTER_OTLP_METRICS_ENDPOINT";
    private const string SpansEndpoint = "OTEL_EXPORTER_OTLP_TRACES_ENDPOINT";

    private IHost? _host;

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
        _host?.StopAsync().GetAwaiter().GetResult();
        _host?.Dispose();
        _host = null;
    }

    private static bool IsSet(string own) => new[] { AnyEndpoint, own }.Any(name => !string.IsNullOrEmpty(Environment.GetEnvironmentVariable(name)));

    /// <summary>All that names the library is here, so that it is not loaded where nothing is sent.</summary>
    private void Begin(string service, string instance)
    {
        // The environment is read last, and so has the last word.
        var resource = ResourceBuilder.CreateEmpty().AddTelemetrySdk()
            .AddService(service, serviceVersion: Assembly.GetExecutingAssembly().GetName().Version?.ToString(3), serviceInstanceId: instance)
            .AddEnvironmentVariableDetector();

        // Meters and activity sources are process-wide, and a process has no web host or several. So the providers get their own host.
        var builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings { ContentRootPath = AppContext.BaseDirectory });
        builder.Configuration.AddEnvironmentVariables();
        builder.Services.AddSingleton<IHostLifetime>(new CommandLifetime());
        var telemetry = builder.Services.AddOpenTelemetry();
        if (IsSet(MetricsEndpoint))
        {
            telemetry.WithMetrics(metrics => metrics.SetResourceBuilder(resource).AddMeter([.. MetricsText.Meters]).AddOtlpExporter());
        }

        if (IsSet(SpansEndpoint))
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
