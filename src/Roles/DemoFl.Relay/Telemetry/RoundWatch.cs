using DemoFl.Protocol;
using DemoFl.Wire.Tracing;

namespace DemoFl.Relay.Telemetry;

/// <summary>The open round as time passes in it: its phases and its reorganisation, measured, and as spans of its trace.</summary>
internal sealed class RoundWatch(RunId run, RelayMeter meter, TimeProvider clock)
{
    public const string Committed = "committed";

    public const string Aborted = "aborted";

    private RoundTrace? _trace;
    private Stretch _whole;
    private (string Name, Stretch Time) _phase;
    private (string Cause, Stretch Time)? _reorganisation;

    public void Open(Round round, RoundStage stage)
    {
        _trace = new RoundTrace(run, round);
        _whole = new Stretch(clock);
        _phase = (PhaseOf(stage), _whole);
    }

    /// <summary>Some stages are one phase to who looks on.</summary>
    public void Enter(RoundStage stage)
    {
        if (PhaseOf(stage) is var next && next != _phase.Name)
        {
            EndPhase(failed: false);
            _phase = (next, new Stretch(clock));
        }
    }

    /// <summary>A slot is filled anew; another try at it changes nothing.</summary>
    public void Reorganise(string cause) => _reorganisation ??= (cause, new Stretch(clock));

    public void Resume() => EndReorganisation("resumed");

    public void End(string outcome, int? selected = null, int? intersection = null)
    {
        if (_trace is not { } trace)
        {
            return;
        }

        bool failed = outcome == Aborted;
        EndReorganisation(Aborted);
        EndPhase(failed);
        var (took, tag) = (_whole.Elapsed, new KeyValuePair<string, object?>("demofl.outcome", outcome));
        meter.Rounds.Add(1, tag);
        meter.RoundTime.Record(took.TotalSeconds, tag);
        trace.Add(RelaySource.Spans, new RoundSpan("round", _whole.Began, took)
        {
            Id = trace.Whole, Failed = failed,
            Tags =
            [
                new("demofl.run", run.ToString()), new("demofl.round", (long)trace.Round.Value), tag, new("demofl.round.selected", selected),
                new("demofl.round.intersection", intersection),
            ],
        });
        _trace = null;
    }

    private static string PhaseOf(RoundStage stage) => stage switch
    {
        RoundStage.Uploading => "upload",
        RoundStage.Resealing => "reseal",
        RoundStage.Releasing => "release",
        RoundStage.Committing => "commit",
        _ => "closing",
    };

    private void EndPhase(bool failed)
    {
        var took = _phase.Time.Elapsed;
        meter.PhaseTime.Record(took.TotalSeconds, new KeyValuePair<string, object?>("demofl.phase", _phase.Name));
        Add(new RoundSpan(_phase.Name, _phase.Time.Began, took) { Failed = failed });
    }

    private void EndReorganisation(string outcome)
    {
        if (_reorganisation is not var (cause, time))
        {
            return;
        }

        var took = time.Elapsed;
        KeyValuePair<string, object?>[] tags = [new("demofl.cause", cause), new("demofl.outcome", outcome)];
        meter.ReorganisationTime.Record(took.TotalSeconds, tags);
        Add(new RoundSpan("reorganise", time.Began, took) { Tags = tags, Failed = outcome == Aborted });
        _reorganisation = null;
    }

    private void Add(RoundSpan span)
    {
        if (_trace is { } trace)
        {
            trace.Add(RelaySource.Spans, span with { Parent = trace.Whole });
        }
    }
}
