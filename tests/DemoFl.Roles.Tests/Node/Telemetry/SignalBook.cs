using System.Collections.Concurrent;
using System.Diagnostics;
using System.Diagnostics.Metrics;

namespace DemoFl.Node.Tests.Telemetry;

/// <summary>Listens to all meters and sources of DemoFl in this process, as a Collector's exporter would, and keeps what they say.</summary>
internal sealed class SignalBook : IDisposable
{
    private readonly MeterListener _meters = new();
    private readonly ActivityListener _spans;

    public SignalBook()
    {
        _meters.InstrumentPublished = (instrument, listener) =>
        {
            if (IsOurs(instrument.Meter.Name))
            {
                Instruments.TryAdd(instrument.Name, instrument);
                listener.EnableMeasurementEvents(instrument);
            }
        };
        _meters.SetMeasurementEventCallback<double>((instrument, value, tags, _) => Measured.Enqueue((instrument.Name, Text($"{value}", tags.ToArray()))));
        _meters.SetMeasurementEventCallback<long>((instrument, value, tags, _) => Measured.Enqueue((instrument.Name, Text($"{value}", tags.ToArray()))));
        _meters.Start();
        _spans = new ActivityListener
        {
            ShouldListenTo = source => IsOurs(source.Name),
            Sample = (ref ActivityCreationOptions<ActivityContext> _) => ActivitySamplingResult.AllDataAndRecorded,
            ActivityStopped = Spans.Enqueue,
        };
        ActivitySource.AddActivityListener(_spans);
    }

    public ConcurrentDictionary<string, Instrument> Instruments { get; } = new();

    public ConcurrentQueue<(string Instrument, string Text)> Measured { get; } = new();

    public ConcurrentQueue<Activity> Spans { get; } = new();

    /// <summary>All that a span says beside its ids.</summary>
    public static string TextOf(Activity span) => Text(
        $"{span.OperationName} {span.StatusDescription} {span.TraceStateString} {string.Join(' ', span.Baggage)} {string.Join(' ', span.Events.Select(e => e.Name))}",
        [.. span.TagObjects]);

    public void Dispose()
    {
        _spans.Dispose();
        _meters.Dispose();
    }

    private static bool IsOurs(string name) => name.StartsWith("DemoFl.", StringComparison.Ordinal);

    private static string Text(string first, KeyValuePair<string, object?>[] tags) => $"{first} {string.Join(' ', tags.Select(t => $"{t.Key}={t.Value}"))}";
}
