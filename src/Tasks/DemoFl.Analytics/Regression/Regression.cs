using System.Collections.Immutable;
using DemoFl.Analytics.Studies;

namespace DemoFl.Analytics;

/// <summary>The fitted model of a regression without a formula. Immutable.</summary>
/// <param name="Family">The target's distribution family.</param>
/// <param name="Target">The target's name; for binomial, with the modelled category, such as <c>disease=yes</c>.</param>
/// <param name="Rows">Rows that were used.</param>
/// <param name="Incomplete">Rows excluded because of missing values.</param>
/// <param name="Barred">Categories whose rows were excluded because they are rare even when merged, such as <c>pain=typical</c>.</param>
/// <param name="BarredRows">The approximate number of rows in those categories.</param>
/// <param name="Spared">Complete rows excluded at random to prevent differencing against earlier answers.</param>
/// <param name="Coefficients">The coefficients in the columns' original units, intercept first.</param>
/// <param name="Factors">The reference category of each categorical column.</param>
/// <param name="Unused">Columns dropped because they may be constant in all but a few rows.</param>
/// <param name="Deviance">The residual deviance.</param>
/// <param name="NullDeviance">The deviance of the intercept-only model.</param>
/// <param name="Dispersion">The dispersion parameter; estimated for gaussian, otherwise 1.</param>
/// <param name="Aic">The AIC, without counting the gaussian dispersion as a parameter; minus infinity for a perfect fit.</param>
/// <param name="Rounds">The number of Newton iterations.</param>
internal sealed record Regression(
    RegressionFamily Family,
    string Target,
    long Rows,
    RowCount Incomplete,
    ImmutableArray<string> Barred,
    RowCount BarredRows,
    long Spared,
    ImmutableArray<Coefficient> Coefficients,
    ImmutableArray<RegressionFactor> Factors,
    ImmutableArray<string> Unused,
    double Deviance,
    double NullDeviance,
    double Dispersion,
    double Aic,
    int Rounds
)
{
    /// <summary>The first coefficient's name.</summary>
    public const string Intercept = "(intercept)";

    /// <summary>The residual degrees of freedom.</summary>
    public long Freedom => Rows - Coefficients.Length;

    internal static Regression Of(RegressionScales scales, NewtonFit fit)
    {
        var plan = scales.Plan;
        var screening = scales.Plan.Screening;
        bool isGaussian = plan.Family == RegressionFamily.Gaussian;
        long freedom = scales.Rows - plan.Width;
        double dispersion = isGaussian ? fit.Deviance / freedom : 1;
        var distribution = isGaussian ? new StudentDistribution(freedom) : StudentDistribution.Normal;
        double likelihood = isGaussian
            ? -scales.Rows / 2.0 * (Math.Log(2 * Math.PI * fit.Deviance / scales.Rows) + 1)
            : scales.SaturatedLogLikelihood - (fit.Deviance / 2);
        double aic = (2 * plan.Width) - (2 * likelihood);

        string target = plan.Target.HasLevels ? $"{plan.Target.Name}={plan.Target.Levels[1]}" : plan.Target.Name;
        var barredRows = new RowCount(screening.BarredRows, screening.Barred.Length == 0);
        long spared = screening.Counts[RegressionPlan.Spared];
        var inputs = plan.Terms.SkipLast(1);
        ImmutableArray<Coefficient> coefficients = [.. Enumerable.Range(0, plan.Width).Select(CoefficientOf)];
        ImmutableArray<RegressionFactor> factors = [.. inputs.SelectMany((term, i) => FactorOf(plan, term, i))];
        var withoutColumn = inputs.Where(term => !plan.Columns.Any(column => column.Term == term));
        ImmutableArray<string> unused = [.. withoutColumn.Select(term => term.Name)];
        return new Regression(
            plan.Family,
            target,
            scales.Rows,
            IncompleteRows(scales),
            BarredCategories(plan),
            barredRows,
            spared,
            coefficients,
            factors,
            unused,
            fit.Deviance,
            fit.FirstDeviance,
            dispersion,
            aic,
            fit.Steps
        );

        Coefficient CoefficientOf(int column)
        {
            // The coefficient in original units is a linear combination of the standardised coefficients.
            double[] contrast = new double[plan.Width];
            contrast[column] = column == 0 ? 1 : scales.ScaleOf(column - 1).Factor;
            for (int i = 1; i < contrast.Length && column == 0; i++)
            {
                contrast[i] = -scales.ScaleOf(i - 1).Center * scales.ScaleOf(i - 1).Factor;
            }

            double variance = Dot(contrast, [.. fit.Covariance!.Select(line => Dot(line, contrast))]);
            return Coefficient.Of(
                fit.Columns[column].Name,
                Dot(contrast, fit.Coefficients),
                Math.Sqrt(variance * dispersion),
                distribution
            );
        }
    }

    private static RowCount IncompleteRows(RegressionScales scales)
    {
        var plan = scales.Plan;
        return plan.RevealsIncomplete ? new RowCount(scales.Incomplete, true) : new RowCount(Math.Max(0, plan.IncompleteCount), false);
    }

    private static ImmutableArray<string> BarredCategories(RegressionPlan plan)
    {
        List<string> categories = [];
        foreach (var (term, levels) in plan.Terms.Zip(plan.Screening.Barred))
        {
            categories.AddRange(levels.Select(level => $"{term.Name}={term.Levels[level]}"));
        }

        return [.. categories];
    }

    private static IEnumerable<RegressionFactor> FactorOf(RegressionPlan plan, RegressionTerm term, int index)
    {
        if (!term.HasLevels || plan.LevelsOf(index) is not { Open: [var reference, ..] } levels)
        {
            return [];
        }

        return [new RegressionFactor(term.Name, term.Levels[reference], [.. levels.Others.Select(level => term.Levels[level])])];
    }

    private static double Dot(double[] one, double[] other) => one.Zip(other, (a, b) => a * b).Sum();
}

/// <summary>A coefficient of a regression.</summary>
/// <param name="Name">Its column, such as <c>age</c> or <c>pain=typical</c>.</param>
/// <param name="Value">The estimate; on the log-odds scale for binomial and the log scale for poisson.</param>
/// <param name="Error">Its standard error.</param>
/// <param name="Statistic">The Wald statistic: t for gaussian, otherwise z.</param>
/// <param name="Probability">The two-sided p-value.</param>
/// <param name="Low">The lower bound of the 95 % confidence interval.</param>
/// <param name="High">The upper bound of the 95 % confidence interval.</param>
internal sealed record Coefficient(string Name, double Value, double Error, double Statistic, double Probability, double Low, double High)
{
    /// <summary>An estimate with its Wald test and interval.</summary>
    internal static Coefficient Of(string name, double value, double error, StudentDistribution distribution)
    {
        double margin = distribution.Bound(0.05) * error;
        return new Coefficient(name, value, error, value / error, distribution.Tails(value / error), value - margin, value + margin);
    }
}

/// <summary>The coding of a categorical column.</summary>
/// <param name="Name">The column.</param>
/// <param name="Reference">The reference category, which has no coefficient.</param>
/// <param name="Others">Categories merged into one coefficient because some of them are rare.</param>
internal sealed record RegressionFactor(string Name, string Reference, ImmutableArray<string> Others);
