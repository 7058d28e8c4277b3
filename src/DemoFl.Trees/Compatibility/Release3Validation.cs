using DemoFl.Learning;

namespace DemoFl.Trees;

/// <summary>Validation with <see cref="TableMethod.Release3"/>: a whole <see cref="MeasureTally"/> in each boosting round.</summary>
internal static class Release3Validation
{
    /// <summary>One party's validation counts for the current model.</summary>
    public static long[] Measure(TreeProgress progress, IEnumerable<(float[] Margins, float Target)> rows)
    {
        var objective = progress.Task.Objective;
        return MeasureTally
            .Of(
                objective.Outputs,
                rows.Select(row =>
                    (
                        objective.Outputs == 2 ? (ReadOnlyMemory<float>)new[] { 0, row.Margins[0] }
                        : objective.IsRegression ? TreeLoss.Predict(objective, row.Margins)
                        : row.Margins,
                        row.Target
                    )
                ),
                UnitOf(progress)
            )
            .ToIntegers();
    }

    /// <summary>Computes the metrics from aggregated counts.</summary>
    public static TreeQuality Of(TreeProgress progress, ReadOnlySpan<long> sum)
    {
        try
        {
            return MeasureTally.FromIntegers(progress.Task.Objective.Outputs, sum, UnitOf(progress)) switch
            {
                { Count: 0 } => new TreeQuality(progress.Round, double.PositiveInfinity, double.NaN, double.NaN),
                ClassTally classes => new TreeQuality(progress.Round, classes.LogLoss, classes.Accuracy, classes.Auc),
                var numbers => new TreeQuality(progress.Round, ((NumberTally)numbers).Rmse, double.NaN, ((NumberTally)numbers).R2),
            };
        }
        catch (ArgumentException e)
        {
            throw new UnusableSumException($"the parties' validation counts are inconsistent ({e.Message})");
        }
    }

    private static double UnitOf(TreeProgress progress) => progress.Task.Objective.IsRegression ? progress.TargetUnit : 1;
}
