using MathNet.Numerics.LinearAlgebra;

namespace DemoFl.Analytics.Studies;

/// <summary>Rubin's rules, with the degrees of freedom of Barnard and Rubin (Biometrika 86, 1999), as in R's <c>mice::pool</c>.</summary>
internal sealed class RubinPool
{
    /// <summary>The least share of missing variance in the degrees of freedom, as in R.</summary>
    private const double LeastShare = 1e-4;

    private readonly int _count;
    private readonly double _completeFreedom;
    private readonly Matrix<double> _within;

    /// <summary>The covariance between imputations, with the factor for their finite number.</summary>
    private readonly Matrix<double> _between;

    /// <param name="estimates">By imputation.</param>
    /// <param name="covariances">By imputation.</param>
    /// <param name="completeFreedom">The residual degrees of freedom of a fit without missing values.</param>
    public RubinPool(double[][] estimates, IEnumerable<Matrix<double>> covariances, double completeFreedom)
    {
        _count = estimates.Length;
        _completeFreedom = completeFreedom;
        var mean = CreateMatrix.DenseOfRowArrays(estimates).ColumnSums() / _count;
        var deviations = CreateMatrix.DenseOfRowVectors(estimates.Select(own => CreateVector.Dense(own) - mean));
        Estimates = [.. mean];
        _within = covariances.Aggregate((sum, own) => sum + own) / _count;
        _between = deviations.TransposeThisAndMultiply(deviations) * (FactorFor(_count) / (_count - 1));
    }

    public double[] Estimates { get; }

    public double[][] Covariance => (_within + _between).ToRowArrays();

    private double AdjustedFreedom => (_completeFreedom + 1) / (_completeFreedom + 3) * _completeFreedom;

    public static RiskEstimate Of(RiskEstimate[] all, double completeFreedom)
    {
        var variances = all.Select(own => CreateMatrix.Dense(1, 1, own.Error * own.Error));
        var pool = new RubinPool([.. all.Select(own => own.Value).Chunk(1)], variances, completeFreedom);
        double error = Math.Sqrt(pool.Covariance[0][0]);
        return new RiskEstimate(pool.Estimates[0], error) { Freedom = error > 0 ? pool.FreedomOf(0) : double.PositiveInfinity };
    }

    public double FreedomOf(int coefficient)
    {
        double share = Math.Max(LeastShare, MissingShareOf(coefficient));
        double ofImputations = (_count - 1) / (share * share);
        double ofObserved = AdjustedFreedom * (1 - share);
        return ofImputations * ofObserved / (ofImputations + ofObserved);
    }

    /// <summary>The fraction of missing information.</summary>
    public double MissingInformationOf(int coefficient)
    {
        double share = MissingShareOf(coefficient);
        return share + (2 * (1 - share) / (FreedomOf(coefficient) + 3));
    }

    /// <summary>Tests whether some coefficients are 0, by D1 of Li, Raghunathan and Rubin (JASA 86, 1991). One has its own t test.</summary>
    public ResultTable TestsOf(IEnumerable<(string Term, int[] Indices)> terms)
    {
        var rows = terms.Where(term => term.Indices is not []).Select(term => RowOf(term.Term, term.Indices));
        return new("tests", "Pooled Wald tests", ["term", "F", "df", "residual df", "p"], [.. rows]);
    }

    private static double FactorFor(int imputations) => 1 + (1.0 / imputations);

    private double MissingShareOf(int i) => _between[i, i] / (_within[i, i] + _between[i, i]);

    private object?[] RowOf(string term, int[] indices)
    {
        int k = indices.Length;
        var inverse = PartOf(_within).Inverse();
        var estimates = CreateVector.Dense(Array.ConvertAll(indices, i => Estimates[i]));
        double increase = (PartOf(_between) * inverse).Trace() / k;
        double statistic = estimates * inverse * estimates / (k * (1 + increase));
        double freedom = k == 1 ? FreedomOf(indices[0]) : JointFreedom(k, increase);
        var test = Inference.OfSquares(term, 1 / (1 + (k * statistic / freedom)), k, freedom);
        return [term, statistic, (double)k, freedom, test.P];

        Matrix<double> PartOf(Matrix<double> whole)
        {
            return CreateMatrix.Dense(k, k, (i, j) => whole[indices[i], indices[j]]);
        }
    }

    /// <summary>
    /// The degrees of freedom of Reiter (Biometrika 94, 2007), as in R's <c>mice::D1</c>, from the relative increase in variance. Where
    /// they are undefined, because the imputations or the rows are very few, they are those of Li, Raghunathan and Rubin.
    /// </summary>
    private double JointFreedom(int k, double increase)
    {
        double t = k * (_count - 1);
        if (t <= 4)
        {
            return Math.Min(_completeFreedom, t * FactorFor(k) * Math.Pow(1 + (1 / increase), 2) / 2);
        }

        double a = increase * t / (t - 2);
        double lessTwo = AdjustedFreedom - (2 * (1 + a));
        double lessFour = AdjustedFreedom - (4 * (1 + a));
        if (lessFour <= 0)
        {
            return Math.Min(_completeFreedom, 4 + ((t - 4) * Math.Pow(1 + (1 / a), 2)));
        }

        double[] terms =
        [
            lessTwo / ((1 + a) * (1 + a) * lessFour),
            8 * lessTwo / ((1 + a) * lessFour * lessFour),
            4 / ((1 + a) * lessFour),
            4 / (lessFour * lessTwo),
            16 * lessTwo / Math.Pow(lessFour, 3),
            8 / (lessFour * lessFour),
        ];
        double inverse = (1 / lessFour) + (a * a * terms.Sum() / (t - 4));
        return 4 + (1 / inverse);
    }
}
