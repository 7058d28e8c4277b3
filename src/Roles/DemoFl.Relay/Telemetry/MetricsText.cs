using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using System.Text;

namespace DemoFl.Relay.Telemetry;

/// <summary>
/// What the meters of this process measure, in Prometheus' text format: DemoFl's own and the runtime's. Names, units and suffixes are those that OpenTelemetry
/// gives them for Prometheus, so that it does not matter whether they come from here or through a Collector. Listens from <see cref="Begin"/> on. Thread-safe.
/// </summary>
/// <remarks>OpenTelemetry's Prometheus exporter has no stable release.</remarks>
internal sealed class MetricsText : IDisposable
{
    /// <summary>The format's own media type; it is UTF-8.</summary>
    public const string ContentType = "text/plain; version=0.0.4";

    /// <summary>The meters that are listened to; those of DemoFl are sources of spans as well.</summary>
    public static IReadOnlyList<string> Meters { get; } = [RelayMeter.Name, "DemoFl.Node", "System.Runtime"];

    private readonly ConcurrentDictionary<string, MetricFamily> _families = new(StringComparer.Ordinal);
    private readonly Lock _reading = new();
    private readonly MeterListener _listener = new();

    /// <summary>Takes what is measured from now on.</summary>
    public void Begin()
    {
        _listener.InstrumentPublished = (instrument, listener) =>
        {
            if (Meters.Contains(instrument.Meter.Name))
            {
                listener.EnableMeasurementEvents(instrument, _families.GetOrAdd(MetricName.Of(instrument), name => new MetricFamily(name, instrument)));
            }
        };

        // The state is null for a meter that is disposed during a scrape, as when a job ends.
        _listener.MeasurementsCompleted = (_, family) => (family as MetricFamily)?.Retire();
        _listener.SetMeasurementEventCallback<double>((_, value, tags, family) => (family as MetricFamily)?.Take(value, tags));
        _listener.SetMeasurementEventCallback<long>((_, value, tags, family) => (family as MetricFamily)?.Take(value, tags));
        _listener.SetMeasurementEventCallback<int>((_, value, tags, family) => (family as MetricFamily)?.Take(value, tags));
        _listener.Start();
    }

    /// <summary>Everything as it is now.</summary>
    public string Read()
    {
        lock (_reading)
        {
            var text = new StringBuilder();

            // An observable gauge that reports nothing must not keep its last value.
            foreach (var family in _families.Values.Where(f => f.IsObservable))
            {
                family.Retire();
            }

            _listener.RecordObservableInstruments();
            foreach (var family in _families.Values.OrderBy(f => f.Name, StringComparer.Ordinal))
            {
                family.Write(text);
            }

            return text.ToString();
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _listener.Dispose();
}
