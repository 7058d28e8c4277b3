using MathNet.Numerics.LinearAlgebra;
using MathNet.Numerics.Statistics;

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

    public static RiskEstimate Of(RiskEstimate[] all)
    {
        var (mean, between) = all.Select(own => own.Value).MeanVariance();
        return new RiskEstimate(mean, Math.Sqrt(all.Average(own => own.Error * own.Error) + (FactorFor(all.Length) * between)));
    }

    public double FreedomOf(int coefficient)
    {
        double share = Math.Max(LeastShare, MissingShareOf(coefficient));
        double ofImputations = (_count - 1) / (share * share);
        double ofObserved = (_completeFreedom + 1) / (_completeFreedom + 3) * _completeFreedom * (1 - share);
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
        double freedom = k == 1 ? FreedomOf(indices[0]) : Math.Min(JointFreedom(k, increase), _completeFreedom);
        var test = Inference.OfSquares(term, 1 / (1 + (k * statistic / freedom)), k, freedom);
        return [term, statistic, (double)k, freedom, test.P];

        Matrix<double> PartOf(Matrix<double> whole)
        {
            return CreateMatrix.Dense(k, k, (i, j) => whole[indices[i], indices[j]]);
        }
    }

    /// <summary>The degrees of freedom of Li, Raghunathan and Rubin (1991), from the relative increase in variance.</summary>
    private double JointFreedom(int k, double increase)
    {
        double t = k * (_count - 1);
        if (t <= 4)
        {
            return t * FactorFor(k) * Math.Pow(1 + (1 / increase), 2) / 2;
        }

        double inflation = 1 + ((1 - (2 / t)) / increase);
        return 4 + ((t - 4) * inflation * inflation);
    }
}
