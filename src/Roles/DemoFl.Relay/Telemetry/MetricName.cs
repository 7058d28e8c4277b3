using System.Diagnostics.Metrics;

namespace DemoFl.Relay.Telemetry;

/// <summary>The name of an instrument in Prometheus, by OpenTelemetry's rules: words joined by underscores, the unit, and <c>total</c> for what only grows.</summary>
internal static class MetricName
{
    public static string Of(Instrument instrument)
    {
        string name = Plain(instrument.Name);
        var kind = MetricKinds.Of(instrument);
        string unit = instrument.Unit switch
        {
            null or "" or ['{', ..] => "",
            "s" => "seconds",
            "By" => "bytes",
            "1" => kind == MetricKind.Gauge ? "ratio" : "",
            { } other => Plain(other),
        };
        if (unit.Length > 0 && !name.EndsWith($"_{unit}", StringComparison.Ordinal))
        {
            name += $"_{unit}";
        }

        return kind == MetricKind.Counter ? $"{name}_total" : name;
    }

    /// <summary>Letters, digits and underscores. Names here begin with a letter.</summary>
    public static string Plain(string text) => string.Concat(text.Select(c => char.IsAsciiLetterOrDigit(c) ? c : '_'));
}
