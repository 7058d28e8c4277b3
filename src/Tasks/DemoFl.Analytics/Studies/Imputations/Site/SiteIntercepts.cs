using MathNet.Numerics.Distributions;
using MathNet.Numerics.LinearAlgebra;

namespace DemoFl.Analytics.Studies;

/// <summary>
/// One model of one imputation at a site: the common coefficients, and the site's random intercepts, which never leave it. A site without
/// the column has no score and no information at first, so its intercepts are drawn from their prior.
/// </summary>
internal sealed class SiteIntercepts(ChainModel model)
{
    /// <summary>The longest Newton step of an intercept, unless the model is of a normal score.</summary>
    private const double MaxChange = 2;

    /// <summary>Picks the intercepts out of all coefficients.</summary>
    private readonly Matrix<double> _selection = CreateMatrix.Dense(model.Equations, model.Width, (own, common) =>
        common == own * model.Stride ? 1.0 : 0
    );

    private Vector<double> _common = CreateVector.Dense(model.Start);
    private Vector<double> _own = CreateVector.Dense<double>(model.Equations);

    /// <summary>Of the last sums: the intercepts' covariance, their Newton step, and its derivatives by the common coefficients.</summary>
    private (Matrix<double> Covariance, Vector<double> Change, Matrix<double> Slopes)? _given;

    /// <summary>The squares of the intercepts that were last drawn.</summary>
    public double Squares { get; private set; }

    /// <summary>The estimated coefficients with the site's intercepts, at which it takes its sums.</summary>
    public Vector<double> Mode => _common + (_own * _selection);

    /// <summary>The sums for the common coefficients alone, by the Schur complement.</summary>
    /// <param name="score">The score at <see cref="Mode"/>.</param>
    /// <param name="information">The information there.</param>
    /// <param name="variance">The prior variance of an intercept.</param>
    public LikelihoodSums Eliminate(Vector<double> score, Matrix<double> information, double variance)
    {
        var mixed = _selection * information;
        var prior = CreateMatrix.DenseDiagonal(model.Equations, 1 / variance);
        var covariance = (mixed.TransposeAndMultiply(_selection) + prior).Inverse();
        var change = covariance * ((_selection * score) - (_own / variance));
        _given = (covariance, change, covariance * mixed);

        var remaining = information - mixed.TransposeThisAndMultiply(covariance * mixed);
        var triangle = remaining.EnumerateRows().SelectMany((row, i) => row.Take(i + 1));
        return new LikelihoodSums(model.Width, [0, .. score - (change * mixed), .. triangle]);
    }

    /// <summary>Moves <see cref="Mode"/> to the new estimate, and returns the drawn coefficients with a draw of the intercepts.</summary>
    public Vector<double> Step(ModelDraw draw, Random random)
    {
        var mode = CreateVector.Dense(draw.Mode);
        var drawn = CreateVector.Dense(draw.Drawn);
        if (_given is not var (covariance, change, slopes))
        {
            return drawn;
        }

        change -= slopes * (mode - _common);
        _own += model.Scale is null ? change.Map(value => Math.Clamp(value, -MaxChange, MaxChange)) : change;
        _common = mode;

        var root = ((covariance + covariance.Transpose()) / 2).Cholesky().Factor;
        var own = _own - (slopes * (drawn - mode)) + (root * CreateVector.Random<double>(model.Equations, new Normal(random)));
        Squares = own * own;
        return drawn + (own * _selection);
    }
}
