using DemoFl.Analytics.Studies;
using DemoFl.Privacy;
using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Evaluations;

/// <summary>The point that the <see cref="CurveAnalysis"/> of one model and one class has reached.</summary>
/// <param name="Model">The model's index.</param>
/// <param name="Label">The class.</param>
/// <param name="Replay">The replay of its sums.</param>
internal sealed record ClassCurve(int Model, int Label, StudyReplay Replay)
{
    /// <summary>Null until the last round, and after a refusal.</summary>
    public RiskGroups? Groups => Findings?.Groups;

    /// <summary>The AUC, and then the measures of calibration; empty as long as there are no <see cref="Groups"/>.</summary>
    public Measure[] Measures => Findings?.Measures ?? [];

    private static ScoredRows Scored => CurveAnalysis.Scored;

    private CurveFindings? Findings => (CurveFindings?)Replay.Findings;

    /// <summary>Replays a curve.</summary>
    /// <param name="state">The evaluation, with its totals.</param>
    /// <param name="model">The model's index.</param>
    /// <param name="label">The class.</param>
    /// <param name="sums">The curve's aggregates; null before its first round. The roll call stands for a study's dry run.</param>
    public static ClassCurve Of(EvaluationState state, int model, int label, double[][]? sums)
    {
        var analysis = new CurveAnalysis(state.Request.MinRows, examples: (long)state.Totals[model][0].Count);
        var stored = StudyState.Of(analysis.Question) with { Parties = state.Parties, Sums = sums ?? [new double[1]] };
        return new ClassCurve(model, label, StudyReplay.Run(stored, analysis));
    }

    /// <summary>A site's words of the next round; none after the last.</summary>
    public long[] Answer(ExampleScores? scores) => Replay.Next?.Answer(RowsOf(scores)) ?? [];

    /// <summary>The curve's aggregates with that round's sum.</summary>
    public double[][] SumsAfter(long[] sum)
    {
        double[][] sums = Replay.State.Sums;
        return Replay.Next is { } round ? [.. sums, round.Decode(sum)] : sums;
    }

    /// <summary>The exact <see cref="Measures"/> of one site. With one class, its AUC and its fits are undefined.</summary>
    public Measure[] At(ExampleScores? scores)
    {
        if (scores is null)
        {
            return Array.ConvertAll(Measures, pooled => new Measure(pooled.Name, double.NaN));
        }

        var rows = RowsOf(scores);
        var area = RocArea.At(rows, Scored);

        // Sums at one site are at hand, so the task has completed.
        var calibration = ScoreMeasures.OfAsync(Summation.At(rows), Scored, Findings!.Bins);
        return [area, .. calibration.GetAwaiter().GetResult()];
    }

    /// <summary>The rows last for one answer, so that a node keeps no column but the scores. No round draws noise.</summary>
    private StudyRows RowsOf(ExampleScores? scores)
    {
        var table = scores?.Table ?? OwnerTable.Of(0, [], salt: 0);
        var rows = new StudyRows(table, table.All, missing: 0, new CountNoise(OwnerBook.Transient().Key));
        rows.Supplier = ValuesOf;
        return rows;

        double[]? ValuesOf(RowExpression variable)
        {
            if (variable.Key == Scored.Score.Key)
            {
                return scores?.LogOddsOf(Label) ?? [];
            }

            if (variable.Key == Scored.Outcome.Value.Key)
            {
                return scores?.IndicatorOf(Label) ?? [];
            }

            return Replay.Study.SiteVariables.ValuesAt(rows, variable);
        }
    }
}
