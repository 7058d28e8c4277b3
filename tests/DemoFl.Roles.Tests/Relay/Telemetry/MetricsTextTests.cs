using System.Diagnostics.Metrics;
using DemoFl.Relay.Telemetry;

namespace DemoFl.Relay.Tests.Telemetry;

/// <summary>The text format to the letter. The instruments are on a meter of the runtime's name that only these tests use.</summary>
public sealed class MetricsTextTests : IDisposable
{
    private readonly MetricsText _metrics = new();
    private readonly Meter _meter = new("DemoFl.Node");

    public MetricsTextTests() => _metrics.Begin();

    [Fact]
    public void Read_Counter_AddsUpByLabels()
    {
        var counter = _meter.CreateCounter<long>("test.things", "{thing}", "Things,\nand \\ more.");
        counter.Add(2, new KeyValuePair<string, object?>("test.kind", "a \"b\" \\ \n"));
        counter.Add(3, new KeyValuePair<string, object?>("test.kind", "a \"b\" \\ \n"));
        counter.Add(1, new("z", 1), new("a", true));

        Assert.Equal(
            """
            # HELP test_things_total Things,\nand \\ more.
            # TYPE test_things_total counter
            test_things_total{a="True",z="1"} 1
            test_things_total{test_kind="a \"b\" \\ \n"} 5

            """,
            Of("test_things"));
    }

    [Fact]
    public void Read_Histogram_CountsUpToEachBound()
    {
        var times = _meter.CreateHistogram("test.time", "s", "Time.", advice: new InstrumentAdvice<double> { HistogramBucketBoundaries = [0.1, 1] });
        foreach (double value in new[] { 0.05, 0.1, 0.5, 7 })
        {
            times.Record(value, new KeyValuePair<string, object?>("x", "y"));
        }

        Assert.Equal(
            """
            # HELP test_time_seconds Time.
            # TYPE test_time_seconds histogram
            test_time_seconds_bucket{x="y",le="0.1"} 2
            test_time_seconds_bucket{x="y",le="1"} 3
            test_time_seconds_bucket{x="y",le="+Inf"} 4
            test_time_seconds_sum{x="y"} 7.65
            test_time_seconds_count{x="y"} 4

            """,
            Of("test_time"));
    }

    [Fact]
    public void Read_Observed_IsWhatIsTrueNow()
    {
        double value = double.NaN;
        _meter.CreateObservableGauge("test.share", () => value, "1", "Share.");
        _meter.CreateObservableCounter("test.sent", () => 7, "By");
        Assert.EndsWith("test_share_ratio NaN\n", Of("test_share"), StringComparison.Ordinal);
        value = double.PositiveInfinity;
        Assert.EndsWith("test_share_ratio +Inf\n", Of("test_share"), StringComparison.Ordinal);
        Assert.EndsWith("test_sent_bytes_total 7\n", Of("test_sent"), StringComparison.Ordinal);
        Assert.EndsWith("test_sent_bytes_total 7\n", Of("test_sent"), StringComparison.Ordinal);
    }

    [Fact]
    public void Read_AfterAMeterIsGone_KeepsWhatWasCountedAndNotHowThingsStood()
    {
        using (var gone = new Meter("DemoFl.Node"))
        {
            gone.CreateCounter<long>("test.counted").Add(4);
            gone.CreateGauge<long>("test.stood").Record(4);
            Assert.EndsWith(" 4\n", Of("test_stood"), StringComparison.Ordinal);
        }

        Assert.Empty(Of("test_stood"));
        using var next = new Meter("DemoFl.Node");
        next.CreateCounter<long>("test.counted").Add(1);
        Assert.EndsWith("test_counted_total 5\n", Of("test_counted"), StringComparison.Ordinal);
    }

    [Fact]
    public void Read_OfThisProcess_HasTheRuntimeAndNobodyElse()
    {
        using var other = new Meter("Somebody.Else");
        other.CreateCounter<long>("test.foreign").Add(1);
        Assert.Matches("\ndotnet_process_memory_working_set_bytes [1-9][0-9]+\n", _metrics.Read());
        Assert.Empty(Of("test_foreign"));
    }

    public void Dispose()
    {
        _meter.Dispose();
        _metrics.Dispose();
    }

    private string Of(string name) => string.Concat(
        _metrics.Read().Split('\n').Where(l => l.Split(' ', '{') is [var first, ..] words && (first == "#" ? words[2] : first).StartsWith(name, StringComparison.Ordinal))
            .Select(l => l + "\n"));
}
