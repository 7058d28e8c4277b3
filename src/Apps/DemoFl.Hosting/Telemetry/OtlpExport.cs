using System.Reflection;
using DemoFl.Relay.Telemetry;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using OpenTelemetry.Exporter;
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
    private const string Prefix = "OTEL_EXPORTER_OTLP_";
    private const string AnyEndpoint = "OTEL_EXPORTER_OTLP_ENDPOINT";
    private const string EndpointSetting = "ENDPOINT";
    private const string MetricsSignal = "METRICS";
    private const string TracesSignal = "TRACES";

    private readonly List<IHost> _hosts = [];

    /// <param name="service">What this process is, unless the environment names it.</param>
    /// <param name="instance">Which of them.</param>
    public OtlpExport(string service, string instance)
    {
        if (Exports(MetricsSignal))
        {
            Begin(MetricsSignal, service, instance);
        }

        if (Exports(TracesSignal))
        {
            Begin(TracesSignal, service, instance);
        }
    }

    public static bool IsConfigured => Exports(MetricsSignal) || Exports(TracesSignal);

    public void Dispose()
    {
        foreach (var host in _hosts)
        {
            host.StopAsync().GetAwaiter().GetResult();
            host.Dispose();
        }

        _hosts.Clear();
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
    private void Begin(string signal, string service, string instance)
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

        // An exporter for one signal reads only the general variables, so the signal's own replace them in this host.
        var own = new ConfigurationBuilder().AddEnvironmentVariables($"{Prefix}{signal}_").Build();
        var given = own.AsEnumerable().Where(variable => !string.IsNullOrEmpty(variable.Value));
        builder.Configuration.AddInMemoryCollection(given.ToDictionary(variable => Prefix + variable.Key, variable => variable.Value));
        builder.Services.AddSingleton<IHostLifetime>(new Relay.Hosting.BareHost.PassiveLifetime());
        var telemetry = builder.Services.AddOpenTelemetry();
        if (signal == MetricsSignal)
        {
            telemetry.WithMetrics(metrics =>
                metrics.SetResourceBuilder(resource).AddMeter([.. MetricsText.Meters]).AddOtlpExporter(Address));
        }
        else
        {
            telemetry.WithTracing(tracing =>
                tracing.SetResourceBuilder(resource).AddSource([.. MetricsText.Meters]).AddOtlpExporter(Address));
        }

        var host = builder.Build();
        _hosts.Add(host);
        host.Start();

        // A signal's own endpoint is used as it is, without the path that the general one gets.
        void Address(OtlpExporterOptions options)
        {
            if (Uri.TryCreate(own[EndpointSetting], UriKind.Absolute, out var endpoint))
            {
                options.Endpoint = endpoint;
            }
        }
    }
}
