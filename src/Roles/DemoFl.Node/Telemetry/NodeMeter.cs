using System.Diagnostics;
using System.Diagnostics.Metrics;

namespace DemoFl.Node.Telemetry;

/// <summary>
/// The instruments of all nodes of this process, and where their spans come from, under one name. Values that an attribute can have are few and known;
/// docs/reference/metrics.md lists them.
/// </summary>
internal static class NodeMeter
{
    private const string Name = "DemoFl.Node";

    private static readonly Meter Meter = new(Name);

    public static readonly ActivitySource Spans = new(Name);

    public static readonly Counter<long> Rounds = Meter.CreateCounter<long>("demofl.node.rounds", "{round}", "Rounds as nodes saw them, by outcome.");

    public static readonly Counter<long> Slots = Meter.CreateCounter<long>("demofl.node.slots", "{slot}", "Leader's slots that nodes took.");

    public static readonly Histogram<double> StepTime = Meter.CreateHistogram(
        "demofl.node.step.duration", "s", "What nodes do in a round: fetching the model, training, masking, sending, summing.",
        advice: new InstrumentAdvice<double> { HistogramBucketBoundaries = [0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 60, 120, 300, 900, 3600] });

    public static readonly Histogram<double> CryptoTime = Meter.CreateHistogram(
        "demofl.node.crypto.duration", "s", "Sealing, opening and signing one message.",
        advice: new InstrumentAdvice<double> { HistogramBucketBoundaries = [0.00001, 0.000025, 0.00005, 0.0001, 0.00025, 0.0005, 0.001, 0.0025, 0.005, 0.01, 0.1] });
}
