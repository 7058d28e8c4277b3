using MathNet.Numerics.LinearAlgebra;

namespace DemoFl.Analytics.Studies;

/// <summary>
/// A Cox model's risks, averaged over all rows with some covariates set, and their differences. Each row has its own stratum's baseline.
/// Errors come from the rows' influences (Ozenne et al., Biometrical Journal 62, 2020). One round sums their parts, and the coordinator
/// stores only the estimates and errors, because the parts would give the sites each other's baselines.
/// </summary>
/// <param name="cox">The method.</param>
/// <param name="model">Its fit.</param>
/// <param name="outcome">The times and events.</param>
/// <param name="times">The steps of the curves.</param>
internal sealed class StandardisedRisks(CoxAnalysis cox, FittedModel model, SurvivalOutcome outcome, double[] times)
{
    /// <summary>The most steps of a curve, apart from the analyst's times.</summary>
    public const int MaxSteps = 40;

    /// <summary>
    /// A curve ends once this share of the rows lies in strata whose follow-up has ended, or once a smaller share survives. What then
    /// survives is mostly the site with the lowest hazard.
    /// </summary>
    private const double SmallShare = 0.01;

    private readonly CovariateSetting[] _settings = cox.Settings;
    private readonly int _width = model.Fit.Columns.Length;

    /// <summary>Each setting alone, and then each with its reference.</summary>
    private (int Setting, int? Less)[] Estimands => field ??= RiskEstimates.EstimandsOf(_settings);

    /// <summary>The weights and their squares, the weighted scores, the scores' products, and the weight beyond follow-up.</summary>
    private int CommonLength => 1 + LikelihoodSums.LengthOf(_width) + times.Length;

    public static long MaxValuesOf(int settings, int times, int width) =>
        LikelihoodSums.LengthOf(width) + 1 + ((MaxSteps + times) * (1 + (2L * settings * LengthOfEstimand(width))));

    public async Task<RiskEstimates> RunAsync()
    {
        int values = CommonLength + (times.Length * Estimands.Length * LengthOfEstimand(_width));
        double[] stored = await model.Study.Sums.AskAsync(new StudyRound.Reals(values, SumsAt) { Redact = Estimates });
        if (stored is [])
        {
            throw new StudyRefusal(
                "a value in at leaves a term undefined, or is a category without rows; list the others, as in stage = c('I', 'II')"
            );
        }

        var estimates = stored.Chunk(2).Select(pair => pair[1] < 0 ? null : new RiskEstimate(pair[0], pair[1]));
        var byTime = estimates.Chunk(Estimands.Length);
        return stored.Length == 2 * times.Length * Estimands.Length ? new(cox, times, [.. byTime]) : throw StudyState.Invalid();
    }

    /// <summary>The total and its gradient; the influences' squares, and their products with the weights and with the scores.</summary>
    private static int LengthOfEstimand(int width) => 3 + (2 * width);

    private double[]? SumsAt(StudyRows rows)
    {
        var site = cox.RisksAt(model, rows, outcome);
        var set = Array.ConvertAll(_settings, setting => cox.CovariatesAt(model, setting.ApplyTo(rows), site.Shift));
        var products = new LikelihoodSums(_width) { Deviance = ColumnMath.Dot(site.Weights, site.Weights) };
        double[] score = new double[_width];
        for (int row = 0; row < rows.Count; row++)
        {
            for (int i = 0; i < _width; i++)
            {
                score[i] = site.Scores[i][row];
            }

            products.AddOuter(1, score);
            LikelihoodSums.AddTo(products.Score, site.Weights[row], score);
        }

        List<double> sums = [ColumnMath.Sum(site.Weights), .. products.Values, .. times.Select(site.WeightBeyondFollowUp)];
        foreach (double time in times)
        {
            rows.Cancellation.ThrowIfCancellationRequested();
            var totals = site.TotalsAt(time, set);
            foreach (var (setting, less) in Estimands)
            {
                var total = less is null ? totals[setting] : totals[setting].Less(totals[less.Value]);
                var factors = site.Scores.Prepend(site.Weights).Prepend(total.Influences);
                sums.AddRange([total.Value, .. total.Gradient, .. factors.Select(factor => ColumnMath.Dot(total.Influences, factor))]);
            }
        }

        return sums.TrueForAll(double.IsFinite) ? [.. sums] : null;
    }

    /// <summary>By time and estimand: the estimate and its error, or a negative error if it is not shown.</summary>
    private double[] Estimates(double[] sums)
    {
        double weight = sums[0];
        var common = new LikelihoodSums(_width, sums[1..(CommonLength - times.Length)]);
        var inverse = CreateMatrix.DenseOfRowArrays(model.Fit.Covariance!);
        var scoreProducts = CreateMatrix.DenseOfRowArrays(common.Information);
        var weightedScores = CreateVector.Dense(common.Score.ToArray());
        List<double> stored = [];
        foreach (var (step, parts) in sums[CommonLength..].Chunk(LengthOfEstimand(_width)).Chunk(Estimands.Length).Index())
        {
            bool isFollowed = sums[CommonLength - times.Length + step] < SmallShare * weight;
            foreach (var ((setting, less), own) in Estimands.Zip(parts))
            {
                bool hasSurvivors = Math.Max(parts[setting][0], parts[less ?? setting][0]) <= (1 - SmallShare) * weight;
                stored.AddRange(isFollowed && hasSurvivors ? EstimateOf(own) : [0, -1]);
            }
        }

        return [.. stored];

        // A row's whole influence is its own, less its weight times the mean, plus its score times these factors.
        double[] EstimateOf(double[] own)
        {
            double mean = own[0] / weight;
            var factors = inverse * CreateVector.Dense(own[1..(1 + _width)]);
            double centredSquares = own[1 + _width] - (2 * mean * own[2 + _width]) + (mean * mean * common.Deviance);
            var withScores = CreateVector.Dense(own[(3 + _width)..]) - (mean * weightedScores);
            double squares = centredSquares + (2 * (factors * withScores)) + (factors * scoreProducts * factors);
            return [mean, Math.Sqrt(Math.Max(0, squares)) / weight];
        }
    }
}
