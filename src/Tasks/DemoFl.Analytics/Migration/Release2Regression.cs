using DemoFl.Analytics.Output;
using DemoFl.Analytics.Studies;
using DemoFl.Rounds;

namespace DemoFl.Analytics.Migration;

/// <summary>The last state of a regression of release 2: its counts, its moments, and the fit of the standardised columns.</summary>
internal sealed record Release2Regression(
    string Schema,
    int[] Inputs,
    RegressionFamily Family,
    int Least,
    string[] Parties,
    long[] Sizes,
    bool IsRecount,
    int[][] Barred,
    long BarredRows,
    long[] Scales,
    int Steps,
    double[] Coefficients,
    double Deviance,
    double NullDeviance,
    double[][] Covariance
)
{
    /// <exception cref="InvalidDataException">The state is inconsistent.</exception>
    public FinishedQuery Read()
    {
        var question = new StudyQuestion(TargetRegression.Name, Schema, true, Least)
        {
            Inputs = string.Join(',', Inputs),
            Family = $"{Family}".ToLowerInvariant(),
        };

        // The counts have noise, unlike at level audited, and flags for empty categories, unlike at level strict.
        var screening = new Screening(Protection.WithoutLevel, Parties.Length)
        {
            Counts = Sizes,
            IsRecount = IsRecount,
            Barred = Barred,
            BarredRows = BarredRows,
        };
        var plan = new RegressionPlan(question, screening);
        var moments = new RegressionScales.Moments(plan);
        if (!plan.IsCounted || Scales.Length != moments.Words || Coefficients.Length != plan.Width || Covariance.Length != plan.Width)
        {
            throw RegressionPlan.Invalid();
        }

        var scales = new RegressionScales(plan, moments.Decode(Scales));
        var fit = scales.Begin();
        fit.Coefficients = Coefficients;
        fit.Steps = Steps;
        fit.Deviance = Deviance;
        fit.FirstDeviance = NullDeviance;
        fit.Covariance = Covariance;
        var result = RegressionResult.Of(Regression.Of(scales, fit), plan, Protection.Audited, Parties.Length);
        return new FinishedQuery($"{scales.Rows} rows used", FinishedQuery.Relabel(result));
    }
}
