using DemoFl.Protocol;

namespace DemoFl.Relay.Telemetry;

/// <summary>Turns what happens in a run into measurements and spans, and passes it on. One call at a time, as its observer.</summary>
internal sealed class RunSignals : IRunObserver
{
    private readonly RelayMeter _meter;
    private readonly RoundWatch _round;
    private readonly IRunObserver _observer;
    private LossCause _loss;

    public RunSignals(RunId run, RelayMeter meter, TimeProvider clock, IRunObserver observer)
    {
        (_meter, _round, _observer) = (meter, new RoundWatch(run, meter, clock), observer);

        // Who looks for increases must have seen what they began from.
        _meter.Rounds.Add(0, Tag("outcome", RoundWatch.Committed));
        _meter.Rounds.Add(0, Tag("outcome", RoundWatch.Aborted));
        _meter.DropOuts.Add(0);
        _meter.Elections.Add(0);
        foreach (var cause in Enum.GetValues<LossCause>())
        {
            _meter.LeadersLost.Add(0, Tag("cause", Word(cause)));
        }
    }

    /// <summary>Whether to leave out the job's figures and its numbers of parties. The server's load is still measured.</summary>
    public bool IsRestricted { get; init; }

    public void On(CoordinatorEvent happened)
    {
        Measure(happened);
        _observer.On(happened);
    }

    public void On(RoundReport report)
    {
        if (!IsRestricted)
        {
            Measure(report);
        }

        _observer.On(report);
    }

    private void Measure(RoundReport report)
    {
        var (loss, accuracy) = double.IsNaN(report.Loss) ? (report.TrainingLoss, report.TrainingAccuracy) : (report.Loss, report.Accuracy);
        _meter.ClipRate.Record(report.ClippedShare);
        if (!double.IsNaN(loss))
        {
            _meter.Loss.Record(loss);
        }

        if (!double.IsNaN(accuracy))
        {
            _meter.Accuracy.Record(Judgement.ShareOf(accuracy));
        }
    }

    private void Measure(CoordinatorEvent happened)
    {
        switch (happened)
        {
            case CoordinatorEvent.ElectionStarted:
                _meter.Elections.Add(1);
                break;
            case CoordinatorEvent.LeadersSeated m:
                _meter.ElectionTime.Record(m.Took.TotalSeconds);
                break;
            case CoordinatorEvent.KeysReady m:
                _meter.KeyTime.Record(m.Took.TotalSeconds);
                break;
            case CoordinatorEvent.RoundStarted m when IsRestricted:
                _round.Open(m.Spec.Round, RoundStage.Uploading);
                break;
            case CoordinatorEvent.RoundStarted m:
                _meter.Selected.Record(m.Spec.Participants.Length);
                _meter.Minimum.Record(m.Spec.KMin);
                _round.Open(m.Spec.Round, RoundStage.Uploading);
                break;
            case CoordinatorEvent.RoundTakenUp m:
                _round.Open(m.Round, RoundStage.Releasing);
                break;
            case CoordinatorEvent.StageReached m:
                _round.Enter(m.Stage);
                break;
            case CoordinatorEvent.LeaderLost m:
                _loss = m.Cause;
                _meter.LeadersLost.Add(1, Tag("cause", Word(m.Cause)));
                break;
            case CoordinatorEvent.Reorganising:
                _round.Reorganise(Word(_loss));
                break;
            case CoordinatorEvent.Resumed:
                _round.Resume();
                break;
            case CoordinatorEvent.Committed when IsRestricted:
                _round.End(RoundWatch.Committed);
                break;
            case CoordinatorEvent.Committed m:
                _meter.Intersection.Record(m.Intersection);
                _meter.DropOuts.Add(m.Selected - m.Intersection);
                _round.End(RoundWatch.Committed, m.Selected, m.Intersection);
                break;
            case CoordinatorEvent.Calibrated:
                _round.End("calibrated");
                break;
            case CoordinatorEvent.Evaluated { IsInTraining: false }:
                _round.End("evaluated");
                break;
            case CoordinatorEvent.Aborted { IsOverflow: true }:
                _round.End("repeated");
                break;
            case CoordinatorEvent.Aborted { EndsCall: true }:
                _round.End("unanswered");
                break;
            case CoordinatorEvent.Aborted:
                _round.End(RoundWatch.Aborted);
                break;
        }
    }

    private static KeyValuePair<string, object?> Tag(string key, string value) => new($"demofl.{key}", value);

    private static string Word(LossCause cause) => cause switch
    {
        LossCause.Disconnected => "disconnected",
        LossCause.Rejoined => "rejoined",
        LossCause.Silent => "silent",
        _ => "distrusted",
    };
}
