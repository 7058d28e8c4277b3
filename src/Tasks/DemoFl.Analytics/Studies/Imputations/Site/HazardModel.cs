using DemoFl.Tables.Expressions;
using MathNet.Numerics.Distributions;
using MathNet.Numerics.LinearAlgebra;

namespace DemoFl.Analytics.Studies;

/// <summary>A Cox model with a predictor for each period. Its baseline hazards are drawn at the site, and stay there.</summary>
internal sealed class HazardModel : SiteModel
{
    private readonly Period[] _periods;

    /// <param name="model">The model.</param>
    /// <param name="rows">The site's rows.</param>
    /// <param name="cox">Has the strata and the offsets.</param>
    /// <param name="outcomes">The events of each period.</param>
    /// <param name="periodOf">See <see cref="DesignMatrix.PeriodOf"/>.</param>
    public HazardModel(ChainModel model, ChainRows rows, CoxAnalysis cox, SurvivalOutcome[] outcomes, Func<RowExpression, int?> periodOf)
        : base(model, rows, rows.Ones, cox.SumOffsets(rows.Filled), outcomes.Length)
    {
        _periods = [.. outcomes.Select(PeriodOf)];

        Period PeriodOf(SurvivalOutcome outcome, int index)
        {
            bool[] holds = [false, .. model.Features.Select(feature => (periodOf(feature.Values) ?? index) == index)];
            var strata = outcome.RiskSetsOf(rows.Filled, cox.Strata);
            var all = strata.Select(stratum => (stratum.Rows ?? [.. Enumerable.Range(0, rows.Count)], stratum.Sets));
            return new Period(holds, outcome.ValuesOf(rows.Filled).Events, [.. all]);
        }
    }

    public override double LogLikelihoodOf(int row, double[] predictors)
    {
        double sum = 0;
        for (int index = 0; index < _periods.Length; index++)
        {
            var period = _periods[index];
            double logRisk = Math.Min(predictors[index] - period.Shift, RowFit.LargestLog);
            sum += (period.Events[row] * logRisk) - (period.Hazards[row] * Math.Exp(logRisk));
        }

        return sum;
    }

    protected override double[][] EquationsOf(double[] coefficients) =>
        Array.ConvertAll(_periods, period => coefficients.Zip(period.Holds, (value, holds) => holds ? value : 0).ToArray());

    /// <summary>Each step of a baseline has a gamma posterior around its estimate (Kalbfleisch, JRSS B 40, 1978).</summary>
    protected override void DrawLatent(ModelDraw draw)
    {
        foreach (var (period, predictor) in _periods.Zip(Predictors))
        {
            period.Shift = ColumnMath.Max(predictor);
            double[] risks = EfronLikelihood.RisksOf([.. predictor], Rows.Ones);
            foreach (var (stratum, sets) in period.Strata)
            {
                double[] hazards = DrawHazards(sets, PartOf(risks, stratum));
                for (int i = 0; i < hazards.Length; i++)
                {
                    period.Hazards[stratum[i]] = hazards[i];
                }
            }
        }
    }

    protected override double AddSums(DesignColumn[] columns, double[] trials, Vector<double> score, Matrix<double> information)
    {
        var sums = new LikelihoodSums(Model.Width);
        double[] zeros = new double[Rows.Count];
        foreach (var (period, predictor) in _periods.Zip(Predictors))
        {
            double[][] own = [.. Columns.Zip(period.Holds, (column, holds) => holds ? column : zeros)];
            double[] risks = EfronLikelihood.RisksOf(predictor, Rows.Ones);
            foreach (var (stratum, sets) in period.Strata)
            {
                double[] Part(double[] values) => PartOf(values, stratum);
                var likelihood = new EfronLikelihood(sets, Part(Rows.Ones), Part(predictor), Part(risks), Array.ConvertAll(own, Part));
                LikelihoodSums.AddTo(sums.Values, 1, likelihood.Sums().Values);
            }
        }

        AddBlock(sums, one: 0, other: 0, score, information);
        return _periods.Sum(period => ColumnMath.Sum(period.Events));
    }

    private static double[] PartOf(double[] values, int[] stratum) =>
        stratum.Length == values.Length ? values : ColumnMath.Gather(values, stratum);

    /// <summary>Each row's cumulative baseline hazard, with Efron's allowance for the events that are tied with its own.</summary>
    private double[] DrawHazards(RiskSets sets, double[] risks)
    {
        var (ties, _) = EfronTie.AllOf(sets, risks, Rows.Ones);
        double[] steps = new double[ties.Length];
        double[] corrections = new double[ties.Length];
        for (int set = 0; set < ties.Length; set++)
        {
            double events = sets.EventsAt(set);
            double hazard = Gamma.Sample(Rows.Random, events, events) / ties[set].Risk;
            steps[set] = hazard * ties[set].Q;
            corrections[set] = hazard * ties[set].QF;
        }

        return sets.SumsAtRisk(steps, corrections);
    }

    /// <param name="Holds">Whether each coefficient holds in the period. The baseline takes the place of the intercept.</param>
    /// <param name="Events">1 for each row with an event in the period.</param>
    /// <param name="Strata">The rows and risk sets of each stratum.</param>
    private sealed record Period(bool[] Holds, double[] Events, (int[] Rows, RiskSets Sets)[] Strata)
    {
        /// <summary>Each row's cumulative hazard in the period if its predictor were <see cref="Shift"/>.</summary>
        public double[] Hazards { get; } = new double[Events.Length];

        public double Shift { get; set; }
    }
}
