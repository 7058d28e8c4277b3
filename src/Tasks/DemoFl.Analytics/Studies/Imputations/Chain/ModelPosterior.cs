using MathNet.Numerics.Distributions;
using MathNet.Numerics.LinearAlgebra;
using MathNet.Numerics.LinearAlgebra.Factorization;

namespace DemoFl.Analytics.Studies;

/// <summary>One imputation's sums of a model.</summary>
/// <param name="Likelihood">The score and information. The deviance's place has the rows' total weight in the information.</param>
/// <param name="Groups">The number of groups with an intercept.</param>
/// <param name="GroupSquares">The squares of those intercepts, if they are random.</param>
/// <param name="Further">
/// The rows in each segment of a scale, and any sums of <see cref="NormalResiduals"/>; or else those of an <see cref="Overdispersion"/>.
/// </param>
internal sealed record ChainSums(LikelihoodSums Likelihood, double Groups, double GroupSquares, double[] Further)
{
    public double[] Values => [Groups, GroupSquares, .. Likelihood.Values, .. Further];

    public static int LengthOf(ChainModel model)
    {
        int ofResiduals = model.Response is null ? 0 : NormalResiduals.LengthOf(model);
        int further = model.HasDispersion ? Overdispersion.Sums : model.Segments + ofResiduals;
        return 2 + LikelihoodSums.LengthOf(model.Width) + further;
    }

    public static ChainSums In(double[] values, ChainModel model)
    {
        int end = 2 + LikelihoodSums.LengthOf(model.Width);
        return new ChainSums(new LikelihoodSums(model.Width, values[2..end]), values[0], values[1], values[end..]);
    }
}

/// <summary>At the coordinator: the normal approximation of a model's posterior, given one imputation's values.</summary>
internal sealed class ModelPosterior
{
    private const int MaxSteps = 30;

    /// <summary>The decrement at which the rises of a scale count as estimated.</summary>
    private const double Tolerance = 0.1;

    /// <summary>The prior of a group variance counts as one further group with this square, which keeps a chain off 0.</summary>
    private const double PriorSquare = 0.02;

    private readonly ChainModel _model;
    private readonly ChainSums _sums;
    private readonly Vector<double> _mode;
    private readonly Cholesky<double> _factor;

    /// <param name="model">The model.</param>
    /// <param name="start">The coefficients at which the sums were taken.</param>
    /// <param name="sums">The sums.</param>
    /// <exception cref="ArgumentException">The information is not positive definite.</exception>
    public ModelPosterior(ChainModel model, double[] start, ChainSums sums)
    {
        _model = model;
        _sums = sums;
        var first = CreateVector.DenseOfArray(start);
        var priors = CreateMatrix.DenseOfDiagonalArray(model.Priors);
        var information = CreateMatrix.DenseOfRowArrays(sums.Likelihood.Information) + priors;
        var score = CreateVector.Dense(sums.Likelihood.Score.ToArray()) - (priors * first);
        (_mode, _factor, Decrement) = StepFrom(first, score, information);

        // The sums of a normal score hold for all coefficients, so its fit can go on without another round.
        double decrement = Decrement;
        for (int step = 1; model.Scale is not null && step < MaxSteps && decrement > Tolerance; step++)
        {
            (_mode, _factor, decrement) = StepFrom(_mode, score - (information * (_mode - first)), information);
        }
    }

    /// <summary>The squared length of the first Newton step, in standard errors.</summary>
    public double Decrement { get; }

    /// <summary>Whether the model is the analysis model, and its residuals are not normal.</summary>
    public bool IsRejected => _model.Response is not null && NormalResiduals.AreRejected(_sums.Further[_model.Segments..], Rows);

    /// <summary>Those of a model with a scale.</summary>
    private double Rows => _sums.Further[.._model.Segments].Sum();

    private int FirstRise => _model.Width - _model.Segments;

    public ModelDraw Draw(Random random)
    {
        var noise = CreateVector.Random<double>(_model.Width, new Normal(random));
        var drawn = _mode + _factor.Solve(_factor.Factor * noise);
        for (int rise = FirstRise; rise < drawn.Count; rise++)
        {
            drawn[rise] = Math.Max(drawn[rise], _mode[rise] / 4);
        }

        var draw = ModelDraw.FirstOf(_model) with { Drawn = [.. drawn], Mode = [.. _mode] };
        if (_model.Groups == GroupEffects.Random)
        {
            draw = draw with { GroupVariance = (_sums.GroupSquares + PriorSquare) / ChiSquared.Sample(random, _sums.Groups + 1) };
        }

        if (_model.HasDispersion)
        {
            draw = draw with { Dispersion = Overdispersion.Draw(_sums.Further, random) };
        }

        return draw;
    }

    /// <summary>A Newton step. The density of a number has the rise of its score as a factor, whose terms are added here.</summary>
    private (Vector<double> Next, Cholesky<double> Factor, double Decrement) StepFrom(
        Vector<double> point,
        Vector<double> score,
        Matrix<double> information
    )
    {
        score = score.Clone();
        information = information.Clone();
        for (int rise = FirstRise; rise < point.Count; rise++)
        {
            double rows = _sums.Further[rise - FirstRise] * ResidualShare();
            score[rise] += rows / point[rise];
            information[rise, rise] += rows / (point[rise] * point[rise]);
        }

        var factor = information.Cholesky();
        var change = factor.Solve(score);
        double decrement = score * change;

        // A step moves a linear predictor by about 1 at most, and takes at most half of a rise.
        double excess = _model.Scale is null ? Math.Sqrt(decrement / Math.Max(1, _sums.Likelihood.Deviance)) : 0;
        for (int rise = FirstRise; rise < point.Count; rise++)
        {
            excess = Math.Max(excess, -2 * change[rise] / point[rise]);
        }

        return (point + (change / Math.Max(1, excess)), factor, decrement);
    }

    /// <summary>The residual degrees of freedom, as a share of the rows.</summary>
    private double ResidualShare()
    {
        double fitted = _model.Stride + (_model.Groups == GroupEffects.Fixed ? _sums.Groups : 0);
        return Math.Max(0.1, 1 - (fitted / Rows));
    }
}
