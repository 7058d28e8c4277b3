using System.Diagnostics.Metrics;
using System.Globalization;
using System.Text;

namespace DemoFl.Relay.Telemetry;

/// <summary>All series of one metric. Thread-safe.</summary>
internal sealed class MetricFamily(string name, Instrument instrument)
{
    /// <summary>OpenTelemetry's own, for histograms that come without.</summary>
    private static readonly double[] DefaultBounds = [0, 5, 10, 25, 50, 75, 100, 250, 500, 750, 1000, 2500, 5000, 7500, 10000];

    private readonly Lock _gate = new();
    private readonly SortedDictionary<string, double> _values = new(StringComparer.Ordinal);
    private readonly SortedDictionary<string, Buckets> _buckets = new(StringComparer.Ordinal);
    private readonly MetricKind _kind = MetricKinds.Of(instrument);
    private readonly bool _adds = MetricKinds.Adds(instrument);
    private readonly string _help = (instrument.Description ?? "").Replace("\\", "\\\\", StringComparison.Ordinal).Replace("\n", "\\n", StringComparison.Ordinal);
    private readonly double[] _bounds = instrument is Histogram<double> { Advice.HistogramBucketBoundaries: { } bounds } ? [.. bounds] : DefaultBounds;

    public string Name => name;

    public bool IsObservable { get; } = instrument.IsObservable;

    public void Take(double value, ReadOnlySpan<KeyValuePair<string, object?>> tags)
    {
        string labels = Labels(tags);
        lock (_gate)
        {
            if (_kind != MetricKind.Histogram)
            {
                _values[labels] = _adds ? _values.GetValueOrDefault(labels) + value : value;
                return;
            }

            if (!_buckets.TryGetValue(labels, out var buckets))
            {
                _buckets[labels] = buckets = new Buckets(_bounds);
            }

            buckets.Take(value);
        }
    }

    /// <summary>Its meter is gone. What was counted stays counted; how things stood does not go on standing so.</summary>
    public void Retire()
    {
        lock (_gate)
        {
            if (_kind == MetricKind.Gauge)
            {
                _values.Clear();
            }
        }
    }

    public void Write(StringBuilder text)
    {
        lock (_gate)
        {
            if (_values.Count + _buckets.Count == 0)
            {
                return;
            }

            text.Append(CultureInfo.InvariantCulture, $"# HELP {name} {_help}\n# TYPE {name} {Word(_kind)}\n");
            foreach (var (labels, value) in _values)
            {
                Line(text, "", labels, value);
            }

            foreach (var (labels, buckets) in _buckets)
            {
                foreach (var (bound, count) in buckets.Cumulative())
                {
                    Line(text, "_bucket", $"{labels}{(labels.Length > 0 ? "," : "")}le=\"{Number(bound)}\"", count);
                }

                Line(text, "_sum", labels, buckets.Sum);
                Line(text, "_count", labels, buckets.Count);
            }
        }
    }

    private static string Word(MetricKind kind) => kind switch
    {
        MetricKind.Counter => "counter",
        MetricKind.Gauge => "gauge",
        _ => "histogram",
    };

    private static string Labels(ReadOnlySpan<KeyValuePair<string, object?>> tags)
    {
        var labels = new string[tags.Length];
        for (int i = 0; i < tags.Length; i++)
        {
            labels[i] = $"{MetricName.Plain(tags[i].Key)}=\"{Escaped(Convert.ToString(tags[i].Value, CultureInfo.InvariantCulture) ?? "")}\"";
        }

        Array.Sort(labels, StringComparer.Ordinal);
        return string.Join(',', labels);
    }

    private static string Escaped(string value) => value.Replace("\\", "\\\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal)
        .Replace("\n", "\\n", StringComparison.Ordinal);

    private static string Number(double value) => double.IsPositiveInfinity(value) ? "+Inf" : double.IsNegativeInfinity(value) ? "-Inf"
        : value.ToString("R", CultureInfo.InvariantCulture);

    private void Line(StringBuilder text, string suffix, string labels, double value)
    {
        string where = labels.Length > 0 ? $"{{{labels}}}" : "";
        text.Append(CultureInfo.InvariantCulture, $"{name}{suffix}{where} {Number(value)}\n");
    }

    /// <summary>How many values were at most as high as each bound.</summary>
    private sealed class Buckets(double[] bounds)
    {
        private readonly long[] _counts = new long[bounds.Length + 1];

        public double Sum { get; private set; }

        public long Count { get; private set; }

        public void Take(double value)
        {
            int at = Array.BinarySearch(bounds, value);
            _counts[at < 0 ? ~at : at]++;
            (Sum, Count) = (Sum + value, Count + 1);
        }

        public IEnumerable<(double Bound, long Count)> Cumulative()
        {
            long sum = 0;
            for (int i = 0; i < _counts.Length; i++)
            {
                sum += _counts[i];
                yield return (i < bounds.Length ? bounds[i] : double.PositiveInfinity, sum);
            }
        }
    }
}
