using MathNet.Numerics.LinearAlgebra;

namespace DemoFl.Analytics.Studies;

/// <summary>A generalised linear model of an outcome that is not normal.</summary>
internal abstract class GlmModel(ChainModel model, ChainRows rows, GlmResponse response)
    : SiteModel(model, rows, response.Trials, response.Offsets, predictors: 1)
{
    protected double[] Outcome { get; } = response.Outcome;

    public sealed override double LogLikelihoodOf(int row, double[] predictors) => Trials[row] * LogOf(Outcome[row], predictors[0]);

    /// <summary>The log-likelihood of one trial.</summary>
    protected abstract double LogOf(double outcome, double predictor);

    /// <summary>Its score and its expected information, both by the predictor.</summary>
    protected abstract (double Score, double Information) DerivativesOf(double outcome, double predictor);

    protected sealed override double AddSums(DesignColumn[] columns, double[] trials, Vector<double> score, Matrix<double> information)
    {
        double[] weights = new double[trials.Length];
        double[] residuals = new double[trials.Length];
        for (int row = 0; row < weights.Length; row++)
        {
            var own = DerivativesOf(Outcome[row], Predictors[0][row]);
            residuals[row] = trials[row] * own.Score;
            weights[row] = trials[row] * own.Information;
        }

        AddBlock(ProductsOf(columns, weights, residuals), one: 0, other: 0, score, information);
        return ColumnMath.Sum(weights);
    }
}

/// <summary>A binary outcome or a proportion, with the logit link.</summary>
internal sealed class LogisticModel(ChainModel model, ChainRows rows, GlmResponse response) : GlmModel(model, rows, response)
{
    protected override double LogOf(double outcome, double predictor) =>
        (outcome * predictor) - Math.Max(predictor, 0) - Math.Log(1 + Math.Exp(-Math.Abs(predictor)));

    protected override (double Score, double Information) DerivativesOf(double outcome, double predictor)
    {
        double risk = 1 / (1 + Math.Exp(-predictor));
        return (outcome - risk, risk * (1 - risk));
    }
}

/// <summary>The same with the log link. A drawn value can give any predictor, so a high risk bends smoothly towards 1.</summary>
internal sealed class RiskModel(ChainModel model, ChainRows rows, GlmResponse response) : GlmModel(model, rows, response)
{
    /// <summary>The risk up to which the link is the logarithm.</summary>
    private const double Bend = 0.95;

    private const double OddsAtBend = Bend / (1 - Bend);

    private static readonly double LogOfBend = Math.Log(Bend);

    protected override double LogOf(double outcome, double predictor)
    {
        double logOfRest = LogOfRest(predictor);
        double logOfRisk = predictor <= LogOfBend ? predictor : Math.Log(1 - Math.Exp(logOfRest));
        return (outcome * logOfRisk) + ((1 - outcome) * logOfRest);
    }

    protected override (double Score, double Information) DerivativesOf(double outcome, double predictor)
    {
        double rest = Math.Exp(LogOfRest(predictor));
        double risk = predictor <= LogOfBend ? Math.Exp(predictor) : 1 - rest;

        // The derivative of the log odds by the predictor.
        double slope = predictor <= LogOfBend ? 1 / rest : OddsAtBend / risk;
        return (slope * (outcome - risk), slope * slope * risk * rest);
    }

    /// <summary>The logarithm of 1 less the risk.</summary>
    private static double LogOfRest(double predictor) =>
        Math.Log(1 - Math.Exp(Math.Min(predictor, LogOfBend))) - (OddsAtBend * Math.Max(0, predictor - LogOfBend));
}

/// <summary>A count, which may be overdispersed.</summary>
internal sealed class CountModel(ChainModel model, ChainRows rows, GlmResponse response) : GlmModel(model, rows, response)
{
    private Overdispersion _dispersion;

    protected override void DrawLatent(ModelDraw draw) => _dispersion = draw.Dispersion;

    protected override double LogOf(double outcome, double predictor) => _dispersion.LogLikelihoodOf(outcome, MeanAt(predictor));

    protected override (double Score, double Information) DerivativesOf(double outcome, double predictor)
    {
        double mean = MeanAt(predictor);
        double inflation = 1 + _dispersion.ExcessAt(mean);
        return ((outcome - mean) / inflation, mean / inflation);
    }

    protected override double[] FurtherSums(double[] trials) =>
        Model.HasDispersion ? _dispersion.SumsOf(Outcome, Array.ConvertAll(Predictors[0], MeanAt)) : [];

    private static double MeanAt(double predictor) => Math.Exp(Math.Clamp(predictor, -RowFit.LargestLog, RowFit.LargestLog));
}
