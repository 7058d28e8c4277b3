using System.Collections.Concurrent;
using System.Diagnostics;
using DemoFl.Wire.Tracing;

namespace DemoFl.Measurements.Figures.RoundTime;

/// <summary>
/// Phase timings of the parties' rounds, from in-process traces and the training start that each trainer reports. Thread-safe.
/// </summary>
/// <remarks>
/// A span takes its start from the wall clock and its duration from the monotonic clock, so consecutive steps can seem to overlap. Only
/// the duration is used here, and a step ends when its span is reported.
/// </remarks>
internal sealed class PhaseClock : IDisposable
{
    private readonly Stopwatch _time = Stopwatch.StartNew();
    private readonly ConcurrentQueue<TimedSpan> _spans = [];
    private readonly ConcurrentDictionary<(ActivityTraceId Round, string Node), TimeSpan> _trainingBegan = [];
    private readonly ActivityListener _listener;

    public PhaseClock()
    {
        _listener = new ActivityListener
        {
            ShouldListenTo = source => source.Name.StartsWith("DemoFl.", StringComparison.Ordinal),
            Sample = (ref ActivityCreationOptions<ActivityContext> _) => ActivitySamplingResult.AllData,
            ActivityStopped = span => _spans.Enqueue(new TimedSpan(span, _time.Elapsed)),
        };
        ActivitySource.AddActivityListener(_listener);
    }

    /// <summary>A party's training begins.</summary>
    public void Begin(string node, RoundSpec spec) => _trainingBegan[(new RoundTrace(spec.Run, spec.Round).Id, node)] = _time.Elapsed;

    /// <summary>
    /// Seconds per party and round, excluding the first: download, waiting for a core, training, preparing the update, upload, waiting for
    /// others, and commit.
    /// </summary>
    public IReadOnlyList<double[]> Phases()
    {
        var traces = _spans.GroupBy(span => span.Activity.TraceId);
        var withTraining = traces.Where(trace => _trainingBegan.Keys.Any(began => began.Round == trace.Key));
        var rounds = withTraining.OrderBy(round => round.Min(span => span.Start));
        return [.. rounds.Skip(1).SelectMany(PhasesOf)];
    }

    public void Dispose() => _listener.Dispose();

    private IEnumerable<double[]> PhasesOf(IGrouping<ActivityTraceId, TimedSpan> round)
    {
        var lastSent = round.Where(s => s.Name == "send").Max(s => s.End);

        // An upload may be acknowledged after the round has ended.
        var committed = round.Where(s => s.Name == "round").Select(s => s.End).Append(lastSent).Max();
        foreach (var node in round.Where(s => s.Name == "node").Select(s => s.Activity))
        {
            TimedSpan StepOf(string name) => round.First(s => s.Name == name && s.Activity.ParentSpanId == node.SpanId);

            var fetch = StepOf("fetch");
            var train = StepOf("train");
            var send = StepOf("send");
            var began = _trainingBegan[(round.Key, (string)node.GetTagItem("demofl.node.name")!)];
            TimeSpan[] edges = [fetch.Start, fetch.End, began, train.End, send.Start, send.End, lastSent, committed];
            yield return [.. edges.Zip(edges.Skip(1), (from, to) => (to - from).TotalSeconds)];
        }
    }

    private sealed record TimedSpan(Activity Activity, TimeSpan End)
    {
        public string Name => Activity.OperationName;

        public TimeSpan Start => End - Activity.Duration;
    }
}
