using DemoFl.Learning;
using MathNet.Numerics.LinearAlgebra;

namespace DemoFl.Analytics.Studies;

/// <summary>
/// The score test of effects that change with a function g of time, as in R's <c>cox.zph</c> (Grambsch and Therneau, Biometrika 81, 1994).
/// It needs the score and information with each event's terms multiplied by g, and the information with g².
/// </summary>
internal static class ProportionalHazards
{
    /// <param name="model">The fitted model.</param>
    /// <param name="transform">identity or log. R's default needs the pooled curve at every event time, which is not revealed.</param>
    /// <param name="outcome">The times.</param>
    /// <param name="sumsOf">A site's sums for a function of time.</param>
    public static async Task<FittedModel> AddAsync(
        FittedModel model,
        string transform,
        SurvivalOutcome outcome,
        Func<StudyRows, Func<double, double>, LikelihoodSums> sumsOf
    )
    {
        var fit = model.Fit;
        int width = model.Fit.Columns.Length;
        double G(double time)
        {
            if (transform != "log")
            {
                return time;
            }

            return time > 0
                ? Math.Log(time)
                : throw new NoAnswerException($"'{outcome.Time.Name}' has events at 0, which has no logarithm; set ph-test to identity");
        }

        double GSquared(double time) => G(time) * G(time);

        double[] SumsAtSite(StudyRows rows) => [.. sumsOf(rows, G).Values, .. sumsOf(rows, GSquared).Values];

        int length = LikelihoodSums.LengthOf(width);
        double[] sums = await model.Study.Sums.SumAsync(2 * length, SumsAtSite);
        var once = new LikelihoodSums(width, sums[..length]);
        var twice = new LikelihoodSums(width, sums[length..]);
        var mixed = CreateMatrix.DenseOfRowArrays(once.Information);
        var efficient = CreateMatrix.DenseOfRowArrays(twice.Information) - (mixed * CreateMatrix.DenseOfRowArrays(fit.Covariance!) * mixed);
        double[][] half = Array.ConvertAll(efficient.ToRowArrays(), fit.Basis!.OriginalScore);
        var transposed = half.Select((_, i) => Array.ConvertAll(half, row => row[i]));
        double[][] variance = [.. transposed.Select(fit.Basis.OriginalScore)];
        double[] score = fit.Basis.OriginalScore([.. once.Score]);
        var tests = model
            .Design.Terms.Append((Term: "all terms", Columns: fit.Columns))
            .Select(term => FittedModel.QuadraticTest(term.Term, score, variance, model.IndicesOf(term.Columns)));
        string scale = transform == "log" ? "the logarithm of time" : "time";
        var table = new ResultTable(
            "proportional-hazards",
            $"Tests of proportional hazards, against {scale}",
            ["term", "chi-squared", "df", "p"],
            [.. tests.Select(test => test.Cells)]
        );
        return model with
        {
            FurtherTests = [.. model.FurtherTests, table],
            Methods = [.. model.Methods, $"Proportional hazards were checked by score tests against {scale}"],
        };
    }
}
