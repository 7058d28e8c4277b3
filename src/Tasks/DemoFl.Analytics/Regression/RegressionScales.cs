using DemoFl.Analytics.Studies;
using DemoFl.Rounds;
using DemoFl.Tables;
using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics;

/// <summary>
/// The design matrix with standardised columns, which keep X'WX well conditioned in any units. Results do not depend on the scales, because
/// coefficients are converted back to the original units.
/// </summary>
/// <param name="plan">The columns.</param>
/// <param name="moments">The aggregate of a round of <see cref="Moments"/>.</param>
internal sealed class RegressionScales(RegressionPlan plan, double[] moments)
{
    /// <summary>A standard deviation below this fraction of the mean is the rounding error of a constant column.</summary>
    private const double MinRelativeStdDev = 1e-12;

    /// <summary>The sites without rows share a word with the incomplete rows.</summary>
    private const long EmptySite = 1L << 36;

    public RegressionPlan Plan => plan;

    /// <summary>The number of rows n.</summary>
    public long Rows => (long)moments[0];

    /// <summary>The exact number of incomplete rows, if the plan reveals it.</summary>
    public long Incomplete => (long)moments[1] % EmptySite;

    /// <summary>The number of sites without rows.</summary>
    public long EmptySites => (long)moments[1] / EmptySite;

    /// <summary>The log-likelihood of the saturated model.</summary>
    public double SaturatedLogLikelihood => moments[^1];

    /// <summary>The reason to refuse the cross products, or null.</summary>
    public string? Refusal => plan.RefusalFor(Rows, $"{Rows}");

    /// <summary>The value subtracted from a column, and the multiplier after that; 0 for a constant column.</summary>
    public (double Center, double Factor) ScaleOf(int column)
    {
        if (plan.Columns[column].Term.HasLevels)
        {
            return (0, 1);
        }

        int at = 2 + (2 * plan.Numbers.IndexOf(column));
        double mean = moments[at];
        double deviation = moments[at + 1];
        bool varies = deviation > MinRelativeStdDev * Math.Abs(mean);
        return (mean, varies ? 1 / deviation : 0);
    }

    /// <summary>Starts Newton's method at the intercept-only model.</summary>
    public NewtonFit Begin() =>
        new(
            [
                RowExpression.One with
                {
                    Name = Regression.Intercept,
                },
                .. plan.Columns.Select((column, i) => ExpressionOf(column, $"column {i}", ScaleOf(i))),
            ],
            [RowFit.EffectsOf(plan.Family, moments[^3]), .. new double[plan.Columns.Length]]
        )
        {
            Tolerances = (1e-14, 1e-20),
        };

    /// <summary>A site's sums. Columns are not cached: indicators can outgrow the table.</summary>
    public LikelihoodSums SumsOf(StudyRows rows, NewtonFit fit) =>
        new GlmRows(plan.Family, rows.ValuesOf(plan.Target.Field), Array.ConvertAll(fit.Columns, rows.ColumnOf))
        {
            Persons = rows.Persons,
        }.SumsAt(fit.Coefficients, rows.Cancellation);

    /// <summary>The columns in their own units, for the linear test, which precedes the moments.</summary>
    public static IEnumerable<RowExpression> Unscaled(RegressionPlan plan) =>
        plan.Columns.Select((column, i) => ExpressionOf(column, $"unscaled column {i}", (0, 1)));

    private static RowExpression ExpressionOf(RegressionColumn column, string key, (double, double) scale)
    {
        var (term, levels, name) = column;
        var (center, factor) = scale;
        Func<double[], double> evaluate = term.HasLevels
            ? row => levels.Contains((int)term.ValueOf(row[term.Field])) ? 1 : 0
            : row => (row[term.Field] - center) * factor;
        return new RowExpression(term.HasLevels ? FieldType.YesNo : FieldType.Number, evaluate)
        {
            Name = name,
            Key = key,
            Fields = [term.Field],
        };
    }

    /// <summary>
    /// The first exact sums: the rows used, the incomplete rows, the mean and standard deviation of each numeric column and of the target,
    /// and the saturated log-likelihood.
    /// </summary>
    public sealed record Moments(RegressionPlan Plan) : StudyRound(5 + (2 * Plan.Numbers.Length), IsExact: true)
    {
        /// <summary>With fewer sites that have rows, the question is refused, and only the counts are stored.</summary>
        public int MinSites { get; init; }

        public override int Words => 2 + ((Plan.Numbers.Length + 1) * ColumnMoments.Words) + ExactSum.Words;

        public override long[] Answer(StudyRows rows)
        {
            long[] answer = [rows.Count, Plan.RevealsIncomplete ? rows.Missing : 0, .. new long[Words - 2]];
            answer[1] += rows.Count == 0 ? EmptySite : 0;
            foreach (var (index, term) in Plan.Numbers.Select(column => Plan.Columns[column].Term).Append(Plan.Target).Index())
            {
                // ValuesOf would keep a second copy of every input, which the later rounds do not read.
                double[] values = ColumnMath.Gather(rows.Table[term.Field], rows.Used);
                ColumnMoments.Write(values, answer.AsSpan(2 + (index * ColumnMoments.Words)));
            }

            var likelihood = default(ExactSum);
            Array.ForEach(rows.ValuesOf(Plan.Target.Field), y => likelihood.Add(RowFit.SaturatedLogLikelihood(Plan.Family, y)));
            likelihood.Write(answer.AsSpan(^ExactSum.Words));
            return answer;
        }

        public override double[] Decode(long[] sum)
        {
            if (Plan.Screening.Sites - (sum[1] / EmptySite) < MinSites)
            {
                return [sum[0], sum[1], .. new double[Values - 2]];
            }

            var columns = sum[2..^ExactSum.Words].Chunk(ColumnMoments.Words).Select(words => ColumnMoments.Read(words));
            double[] scales = [.. columns.SelectMany(column => new[] { column.Mean, column.Deviation })];
            double likelihood = RealOf(sum[^ExactSum.Words..]);
            return [sum[0], sum[1], .. scales, likelihood];
        }
    }
}
