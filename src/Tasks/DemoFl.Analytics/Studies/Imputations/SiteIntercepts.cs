using MathNet.Numerics.LinearAlgebra;

namespace DemoFl.Analytics.Studies;

/// <summary>
/// One model of one imputation at a site: the common coefficients, and the site's random intercepts, which never leave it. A site without
/// the column has no score and no information, so its intercepts are drawn from their prior.
/// </summary>
internal sealed class SiteIntercepts(ChainTarget target)
{
    /// <summary>The longest Newton step of a logistic model's coefficient.</summary>
    public const double MaxChange = 2;

    private Vector<double> _common = CreateVector.Dense<double>(target.Width);
    private Vector<double> _own = CreateVector.Dense<double>(target.Equations);
    private double _sigma = 1;

    /// <summary>Of the last sums: the intercepts' covariance, their Newton step, and its derivatives by the common coefficients.</summary>
    private (Matrix<double> Covariance, Vector<double> Change, Matrix<double> Slopes)? _given;

    /// <summary>Whether <see cref="Eliminate"/> has been called since the last step.</summary>
    public bool CanStep => _given is not null;

    public double Sigma => _sigma;

    /// <summary>The squares of the intercepts, relative to the residual variance.</summary>
    public double Squares => _sigma > 0 ? _own * _own / (_sigma * _sigma) : 0;

    /// <summary>Each equation's coefficients at this site.</summary>
    public double[][] Equations
    {
        get
        {
            double[][] equations = [.. _common.Chunk(1 + target.Predictors.Length)];
            foreach (var (index, equation) in equations.Index())
            {
                equation[0] += _own[index];
            }

            return equations;
        }
    }

    /// <summary>
    /// The sums for the common coefficients alone, by the Schur complement. In place of the deviance, a linear model has its penalised sum
    /// of squares after the intercepts' step, and a logistic one the decrement of that step.
    /// </summary>
    /// <param name="score">The score at <see cref="Equations"/>.</param>
    /// <param name="information">The information there.</param>
    /// <param name="squares">A linear model's sum of squared residuals.</param>
    /// <param name="variance">The prior variance of an intercept.</param>
    public LikelihoodSums Eliminate(Vector<double> score, Matrix<double> information, double squares, double variance)
    {
        int stride = 1 + target.Predictors.Length;
        var selection = CreateMatrix.Dense(target.Equations, target.Width, (own, common) => common == own * stride ? 1.0 : 0);
        var mixed = selection * information;
        var prior = CreateMatrix.DenseDiagonal(target.Equations, 1 / variance);
        var covariance = (mixed.TransposeAndMultiply(selection) + prior).Inverse();
        var ownScore = (selection * score) - (_own / variance);
        var change = covariance * ownScore;
        _given = (covariance, change, covariance * mixed);

        double decrement = ownScore * change;
        double first = target.IsLinear ? squares + (_own * _own / variance) - decrement : decrement;
        var remaining = information - mixed.TransposeThisAndMultiply(covariance * mixed);
        var triangle = remaining.EnumerateRows().SelectMany((row, i) => row.Take(i + 1));
        return new LikelihoodSums(target.Width, [first, .. score - (change * mixed), .. triangle]);
    }

    /// <summary>Takes new common coefficients, and the intercepts that fit them or, given random numbers, a draw.</summary>
    public void Step(double[] common, double sigma, Func<double>? normal)
    {
        var (covariance, change, slopes) = _given!.Value;
        var next = CreateVector.Dense(common);
        change -= slopes * (next - _common);
        _own += target.IsLinear ? change : change.Map(value => Math.Clamp(value, -MaxChange, MaxChange));
        if (normal is not null)
        {
            _own += sigma * (covariance.Cholesky().Factor * CreateVector.Dense(target.Equations, _ => normal()));
        }

        _common = next;
        _sigma = sigma;
        _given = null;
    }
}
