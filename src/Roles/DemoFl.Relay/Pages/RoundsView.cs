using DemoFl.Coordinator.Reports;
using DemoFl.Learning;
using DemoFl.Protocol;

namespace DemoFl.Relay.Pages;

/// <summary>The last rounds: how long each of their stages took, who was in, how they ended, how good the model was. Pure.</summary>
internal sealed class RoundsView(Ledger<ulong, RoundRow> rows)
{
    /// <summary>Rounds that are kept.</summary>
    public const int MaxRounds = 240;

    /// <summary>The stage in which a slot is filled anew: the round's own stages rest.</summary>
    private const string Reorganising = nameof(Reorganising);

    /// <summary>Nobody is late before that, in milliseconds.</summary>
    private const long LeastPatience = 2000;

    private ulong _open;

    public void On(CoordinatorEvent happened, long at)
    {
        switch (happened)
        {
            case CoordinatorEvent.RoundStarted m:
                Open(m.Spec.Round, m.Spec.Label(), m.Spec.Participants.Length, RoundStage.Uploading, at);
                break;
            case CoordinatorEvent.RoundTakenUp m:
                Open(m.Round, nameof(TrainingStage.Training), 0, RoundStage.Releasing, at);
                break;
            case CoordinatorEvent.StageReached m:
                rows.Change(m.Round.Value, r => Enter(r, m.Stage.ToString(), at) with { Intersection = m.Stage > RoundStage.Intersecting ? m.Parties : null });
                break;
            case CoordinatorEvent.Reorganising m:
                rows.Change(m.Round.Value, r => Enter(r, Reorganising, at));
                break;
            case CoordinatorEvent.Replaced m:
                rows.Change(m.Round.Value, r => Resume(r, new ReplacementRow(m.Slot.Index, m.Holder.ToString(), m.Took.TotalSeconds), at));
                break;
            case CoordinatorEvent.Committed m:
                rows.Change(m.Round.Value, r => Enter(r, nameof(RoundStage.Ended), at) with { State = "committed", Selected = m.Selected, Intersection = m.Intersection });
                break;
            case CoordinatorEvent.Calibrated m:
                rows.Change(m.Round.Value, r => Enter(r, nameof(RoundStage.Ended), at) with { State = "calibrated" });
                break;
            case CoordinatorEvent.Evaluated { IsInTraining: false } m:
                var (loss, accuracy) = Judgement.OfParties(m.Totals);
                rows.Change(m.Round.Value, r => Enter(r, nameof(RoundStage.Ended), at) with
                {
                    State = "evaluated", Intersection = m.Parties,
                    Figures = MetricText.Of("validation ", loss, accuracy, MetricText.Measured(m.Totals.Metrics)),
                });
                break;
            case CoordinatorEvent.Aborted m:
                rows.Change(m.Round.Value, r => Enter(r, nameof(RoundStage.Ended), at) with { State = "aborted", Reason = m.Reason });
                break;
        }
    }

    public void On(RoundReport report) => rows.Change(report.Round.Value, r => r with
    {
        Loss = Known(report.Loss), Accuracy = Known(report.Accuracy), TrainingLoss = Known(report.TrainingLoss),
        TrainingAccuracy = Known(Judgement.ShareOf(report.TrainingAccuracy)),
        Figures = report.HasPartyFigures ? MetricText.OfRound(report) : null,
        Up = report.Traffic.Up, Down = report.Traffic.Down, Plot = report.Plot, IsDrawn = report.Drawing is null ? null : true,
    });

    /// <summary>The open round stands so, or there is none.</summary>
    public void Look(RoundStanding? open) => rows.Change(_open, r => open is null ? r : r with
    {
        In = open.In, Resealed = open.Resealed,
        LateAfter = open.HalfIn is { } half ? r.Stages[0].At + Math.Max((long)(2 * half.TotalMilliseconds), LeastPatience) : null,
    });

    private static double? Known(double value) => double.IsFinite(value) ? value : null;

    private void Open(Round round, string kind, int parties, RoundStage stage, long at)
    {
        _open = round.Value;
        rows.Put(_open, new RoundRow(_open, "open", kind, parties, [new StageRow(stage.ToString(), at)], []));
        if (_open >= MaxRounds)
        {
            rows.Remove(_open - MaxRounds);
        }
    }

    /// <summary>The round goes on where it was; when that was behind the uploads, resealing comes first, and is reported as a stage.</summary>
    private static RoundRow Resume(RoundRow round, ReplacementRow replacement, long at)
    {
        string before = round.Stages.Last(s => s.Name != Reorganising).Name;
        return Enter(round, before, at) with { Replacements = round.Replacements.Add(replacement) };
    }

    /// <summary>A stage that took no time is none.</summary>
    private static RoundRow Enter(RoundRow round, string stage, long at) => round with
    {
        Stages = (round.Stages.Length > 1 && round.Stages[^1].At == at ? round.Stages.RemoveAt(round.Stages.Length - 1) : round.Stages).Add(new StageRow(stage, at)),
    };
}
