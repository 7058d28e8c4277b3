using System.Diagnostics.Metrics;

namespace DemoFl.Relay.Telemetry;

/// <summary>Tells from an instrument's type what Prometheus takes it for.</summary>
internal static class MetricKinds
{
    public static MetricKind Of(Instrument instrument) => Generic(instrument) is var type && type == typeof(Histogram<>) ? MetricKind.Histogram
        : type == typeof(Counter<>) || type == typeof(ObservableCounter<>) ? MetricKind.Counter
        : MetricKind.Gauge;

    /// <summary>Whether a measurement comes on top of those before it; else it takes their place.</summary>
    public static bool Adds(Instrument instrument) => Generic(instrument) is var type && (type == typeof(Counter<>) || type == typeof(UpDownCounter<>));

    private static Type Generic(Instrument instrument) => instrument.GetType().GetGenericTypeDefinition();
}

/// <summary>What Prometheus takes a metric for.</summary>
internal enum MetricKind
{
    Counter,
    Gauge,
    Histogram,
}
