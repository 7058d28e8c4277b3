using System.Diagnostics.Metrics;
using DemoFl.Coordinator;

namespace DemoFl.Relay.Telemetry;

/// <summary>
/// Metrics of a run coordinated here, on the meter <see cref="Name"/>. Disposed with the run, which removes its observable instruments.
/// Attributes have a small, fixed set of values. Thread-safe.
/// </summary>
internal sealed class RelayMeter(Meter meter) : IDisposable
{
    /// <summary>The name of the meter and of the source of spans.</summary>
    public const string Name = "DemoFl.Relay";

    private static readonly InstrumentAdvice<double> Seconds = new()
    {
        HistogramBucketBoundaries = [0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 60, 120, 300, 900, 3600],
    };

    private static readonly InstrumentAdvice<double> RoundTrips = new()
    {
        HistogramBucketBoundaries = [0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5],
    };

    public Counter<long> Rounds { get; } = meter.CreateCounter<long>("demofl.rounds", "{round}", "Rounds that ended, by outcome.");

    public Histogram<double> RoundTime { get; } =
        meter.CreateHistogram("demofl.round.duration", "s", "Duration of a round, from opening to end.", advice: Seconds);

    public Histogram<double> PhaseTime { get; } =
        meter.CreateHistogram("demofl.round.phase.duration", "s", "Duration of each phase of a round at the coordinator.", advice: Seconds);

    public Gauge<long> Selected { get; } =
        meter.CreateGauge<long>("demofl.round.selected", "{party}", "Parties selected for the newest round.");

    public Gauge<long> Intersection { get; } =
        meter.CreateGauge<long>("demofl.round.intersection", "{party}", "Parties in the latest committed sum (the set B).");

    public Gauge<long> Minimum { get; } =
        meter.CreateGauge<long>("demofl.round.minimum", "{party}", "Minimum number of parties per sum (k-min).");

    public Counter<long> DropOuts { get; } =
        meter.CreateCounter<long>(
            "demofl.round.dropouts",
            "{party}",
            "Dropouts: parties selected for a committed round but missing from its sum."
        );

    public Counter<long> Elections { get; } = meter.CreateCounter<long>("demofl.elections", "{election}", "Leader elections started.");

    public Histogram<double> ElectionTime { get; } =
        meter.CreateHistogram("demofl.election.duration", "s", "Duration of a leader election between rounds.", advice: Seconds);

    public Histogram<double> KeyTime { get; } =
        meter.CreateHistogram(
            "demofl.key_agreement.duration",
            "s",
            "Duration of key agreement between the nodes and a new leader set.",
            advice: Seconds
        );

    public Counter<long> LeadersLost { get; } =
        meter.CreateCounter<long>("demofl.leaders.lost", "{leader}", "Leaders that were lost, by cause.");

    public Histogram<double> ReorganisationTime { get; } =
        meter.CreateHistogram(
            "demofl.reorganisation.duration",
            "s",
            "Time from losing a leader in mid-round until the round resumes or ends.",
            advice: Seconds
        );

    public Histogram<double> BeatTime { get; } =
        meter.CreateHistogram("demofl.heartbeat.duration", "s", "Round-trip time of a heartbeat to a leader.", advice: RoundTrips);

    public Gauge<double> ClipRate { get; } =
        meter.CreateGauge<double>("demofl.clip.rate", "1", "Fraction of coordinates that were clipped in the newest committed round.");

    public Gauge<double> Loss { get; } = meter.CreateGauge<double>("demofl.model.loss", null, "Loss of the latest evaluated model.");

    public Gauge<double> Accuracy { get; } =
        meter.CreateGauge<double>("demofl.model.accuracy", "1", "Accuracy of the latest evaluated model.");

    /// <summary>Registers the observable instruments, which are read at each collection.</summary>
    public void Watch(CoordinatedRun run)
    {
        meter.CreateObservableGauge(
            "demofl.nodes",
            () =>
                new[]
                {
                    Of<long>(run.Loop.Status.NodesPresent, "demofl.node.state", "present"),
                    Of<long>(run.Loop.Status.NodesKeyed, "demofl.node.state", "keyed"),
                },
            "{node}",
            "Nodes by state: present (connected) or keyed (connected, with keys for all leaders)."
        );
        meter.CreateObservableGauge(
            "demofl.relay.mailbox.depth",
            () =>
            {
                var (brief, bulk) = run.Sessions.DeepestMailbox;
                return new[] { Of<long>(brief, "demofl.mailbox", "short"), Of<long>(bulk, "demofl.mailbox", "bulk") };
            },
            "{message}",
            "Messages queued in the fullest node mailbox."
        );
    }

    public void Dispose() => meter.Dispose();

    private static Measurement<T> Of<T>(T value, string key, string state)
        where T : struct => new(value, new KeyValuePair<string, object?>(key, state));
}
