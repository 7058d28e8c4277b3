namespace DemoFl.Analytics.Studies;

/// <summary>The rows that measures are computed on: those of all sites by rounds, or one site's own, without any message.</summary>
/// <param name="SumAsync">Sums a number of values.</param>
/// <param name="IterateAsync">Takes Newton steps. A fit that diverges is left unfinished, or throws a <see cref="StudyRefusal"/>.</param>
internal sealed record Summation(
    Func<int, Func<StudyRows, double[]>, Task<double[]>> SumAsync,
    Func<NewtonFit[], Func<StudyRows, NewtonFit, LikelihoodSums>, Task> IterateAsync
)
{
    /// <summary>Exact sums hold no larger value.</summary>
    private const double Largest = 1e30;

    public static Summation Pooled(Study study) =>
        new((values, sum) => SumPooledAsync(study, values, sum), (fits, sumsOf) => NewtonRounds.IterateAsync(study, fits, sumsOf));

    public static Summation At(StudyRows rows) =>
        new(
            (_, sum) => Task.FromResult(sum(rows)),
            (fits, sumsOf) =>
            {
                foreach (var fit in fits)
                {
                    while (fit is { Covariance: null, Steps: < NewtonFit.MaxSteps })
                    {
                        fit.Step(sumsOf(rows, fit));
                    }
                }

                return Task.CompletedTask;
            }
        );

    private static async Task<double[]> SumPooledAsync(Study study, int values, Func<StudyRows, double[]> sum)
    {
        double[]? pooled = await study.Sums.TrySumAsync(values, rows =>
        {
            double[] own = sum(rows);
            return own.All(value => Math.Abs(value) < Largest) ? own : null;
        });
        return pooled ?? throw new StudyRefusal("the predictions are too large to sum; check the score and its score-type");
    }
}
