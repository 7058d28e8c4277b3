using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>A figure of a validation, with its standard error and 95 % interval where it has them.</summary>
internal sealed record Measure(string Name, double Value, double Error = double.NaN)
{
    public static readonly string[] Columns = ["measure", "estimate", "std. error", "low", "high"];

    public double Low { get; init; } = Value - (Inference.Z * Error);

    public double High { get; init; } = Value + (Inference.Z * Error);

    public object?[] Cells => [Name, Value, Error, Low, High];

    public string Interval => double.IsNaN(Low) ? "" : $"{ResultTable.TextOf(Low)} to {ResultTable.TextOf(High)}";

    /// <summary>A probability, whose interval is symmetric in its log odds and so stays between 0 and 1.</summary>
    public static Measure OfShare(string name, double value, double error)
    {
        double odds = value / (1 - value);
        double factor = Math.Exp(Inference.Z * error / (value * (1 - value)));
        double low = 1 / (1 + (factor / odds));
        double high = 1 / (1 + (1 / (factor * odds)));
        return new Measure(name, value, error) { Low = low, High = high };
    }
}

/// <summary>The measures that are plain sums or fits (Steyerberg, Clinical Prediction Models, chapter 15).</summary>
internal static class ScoreMeasures
{
    public const string Slope = "calibration slope";

    public static async Task<Measure[]> OfAsync(Summation over, ScoredRows scored, ScoreBins bins)
    {
        Measure[] ranking = scored.Outcome.Times is null ? [] : [await Concordance.OfAsync(over, scored)];
        if (!scored.IsCalibrated)
        {
            return ranking;
        }

        if (ranking is [])
        {
            return await OfPredictionsAsync(over, scored, bins);
        }

        return [.. ranking, await HazardSlopeAsync(over, scored, bins)];
    }

    /// <summary>A site's sums of a Cox model within the outcome's strata. The predictor is overwritten.</summary>
    public static LikelihoodSums CoxSums(StudyRows rows, ValidatedOutcome outcome, double[] predictor, double[][] columns)
    {
        var sums = new LikelihoodSums(columns.Length);
        double[] weights = rows[RowExpression.One];
        double[] risks = EfronLikelihood.RisksOf(predictor, weights);
        foreach (var (_, likelihood) in outcome.Times!.Likelihoods(rows, outcome.Strata, weights, predictor, risks, columns))
        {
            LikelihoodSums.AddTo(sums.Values, 1, likelihood.Sums().Values);
        }

        sums.Weights = RowWeights.Of(risks, rows.Persons) with { Rows = (int)rows[outcome.Value].Sum() };
        return sums;
    }

    private static async Task<Measure> HazardSlopeAsync(Summation over, ScoredRows scored, ScoreBins bins)
    {
        var fit = new NewtonFit([scored.Score], [0]);
        await TryFitAsync(over, [fit], (rows, _) =>
        {
            double[] z = Standardised(rows, scored, bins);
            return CoxSums(rows, scored.Outcome, Array.ConvertAll(z, value => value * fit.Coefficients[0]), [z]);
        });
        return LastOf(Slope, fit, bins.Deviation);
    }

    private static async Task<Measure[]> OfPredictionsAsync(Summation over, ScoredRows scored, ScoreBins bins)
    {
        var outcome = scored.Outcome;
        var family = scored.Outcome.Regression;
        double[] sums = await over.SumAsync(5, rows =>
        {
            double[] observed = outcome.ValuesOf(rows);
            double[] predicted = scored.PredictionsAt(rows);
            double[] errors = [.. observed.Zip(predicted, (y, p) => y - p)];
            double squaredErrors = errors.Sum(error => error * error);
            double absoluteErrors = outcome.IsBinary ? 0 : errors.Sum(Math.Abs);
            return [rows.Count, observed.Sum(), predicted.Sum(), squaredErrors, absoluteErrors];
        });
        double n = sums[0];
        double mean = sums[1] / sums[0];
        double expected = sums[2] / sums[0];
        double squares = sums[3];
        var slope = new NewtonFit([RowExpression.One, scored.Score], [RowFit.EffectsOf(family, mean), 0]);
        var level = new NewtonFit([RowExpression.One], [RowFit.EffectsOf(family, mean) - RowFit.EffectsOf(family, expected)]);
        await TryFitAsync(over, outcome.IsBinary ? [level, slope] : [slope], (rows, fit) =>
        {
            double[] z = Standardised(rows, scored, bins);
            var constant = DesignColumn.Of(rows[RowExpression.One]);
            double[] observed = outcome.ValuesOf(rows);
            DesignColumn[] columns = fit == slope ? [constant, DesignColumn.Of(z)] : [constant];
            double[]? offsets = fit == slope ? null : rows[scored.Score];
            var model = new GlmRows(family, observed, columns, Offsets: offsets) { Persons = rows.Persons };
            return model.SumsAt(fit.Coefficients, rows.Cancellation);
        });
        var calibration = LastOf(Slope, slope, bins.Deviation, family == RegressionFamily.Gaussian ? slope.Deviance / (n - 2) : 1);
        var ratio = new Measure("observed / expected", mean / expected);
        if (outcome.IsBinary)
        {
            return [new("Brier score", squares / n), calibration, LastOf("calibration intercept", level, 1), ratio];
        }

        double[] aboutMean = await over.SumAsync(1, rows => [outcome.ValuesOf(rows).Sum(SquaredDeviation)]);
        double spread = aboutMean[0];
        return
        [
            new("RMSE", Math.Sqrt(squares / n)),
            new("MAE", sums[4] / n),
            new("mean error", mean - expected),
            new("R-squared", 1 - (squares / spread)),
            calibration,
            .. family == RegressionFamily.Poisson ? [ratio] : (Measure[])[],
        ];

        double SquaredDeviation(double y) => (y - mean) * (y - mean);
    }

    private static double[] Standardised(StudyRows rows, ScoredRows scored, ScoreBins bins) =>
        Array.ConvertAll(rows[scored.Score], score => (score - bins.Mean) / bins.Deviation);

    private static async Task TryFitAsync(Summation over, NewtonFit[] fits, Func<StudyRows, NewtonFit, LikelihoodSums> sumsOf)
    {
        try
        {
            await over.IterateAsync(fits, sumsOf);
        }
        catch (StudyRefusal)
        {
            // A fit without an estimate has no covariance, and its measure is undefined. The others stand.
        }
    }

    /// <summary>A fit's last coefficient, for a column that was divided by a scale.</summary>
    private static Measure LastOf(string name, NewtonFit fit, double scale, double dispersion = 1)
    {
        if (fit.Covariance is not [.., [.., var variance]])
        {
            return new Measure(name, double.NaN);
        }

        double error = Math.Sqrt(dispersion * variance);
        return new Measure(name, fit.Coefficients[^1] / scale, error / scale);
    }
}
