using DemoFl.Analytics.Studies;
using DemoFl.Tables.Expressions;
using MathNet.Numerics.LinearAlgebra;

namespace DemoFl.Analytics.BySite;

/// <summary>
/// A pooled model, fitted again to one site's rows without any message. As in R, a covariate may be constant there or separate the
/// outcome, which leaves the other coefficients estimable.
/// </summary>
/// <param name="model">The pooled model.</param>
/// <param name="rows">The site's rows.</param>
internal sealed class OwnFit(FittedModel model, StudyRows rows)
{
    /// <summary>A coefficient that separates the outcome grows by about 1 in each step, until the deviance stops changing.</summary>
    private const int MaxSteps = 50;

    /// <summary>A column whose residual has a smaller share of its norm is determined by the preceding ones.</summary>
    private const double Aliased = 1e-9;

    private readonly ModelAnalysis _analysis = (ModelAnalysis)model.Study.Analysis;

    /// <summary>The rows of each stratum; empty if the model has none.</summary>
    private readonly int[][] _strata = model.Study.Analysis.Strata?.Of(rows).Rows ?? [];

    /// <summary>Fits the model, and estimates the term that has these columns.</summary>
    public OwnEstimates Run(RowExpression[] contrasts)
    {
        // The term comes last, so it loses a column if covariates determine it or its reference is absent. The others would then
        // estimate something else.
        var present = Array.FindAll(contrasts, column => Array.Exists(rows[column], value => value != 0));
        var termKeys = contrasts.Select(column => column.Key);
        var covariates = model.Design.Columns.ExceptBy(termKeys, column => column.Key);
        var columns = Independent([.. covariates, .. present]);
        bool hasComparison = present is not [] && HasTerm(columns) && model.IsInformative(rows, [.. Enumerable.Range(0, rows.Count)]);
        var found = new OwnEstimates(hasComparison, columns.Length, CountComparedRows());
        if (!hasComparison || Converge(columns) is not var (fit, weights))
        {
            return found;
        }

        found = found with { IsDominated = weights.AreDominated(model.Study.MinRows) };
        long freedom = rows.Count - fit.Columns.Length - _strata.Length;
        if (!HasTerm(fit.Columns) || freedom < 1)
        {
            return found;
        }

        var residuals = model.IsRobust ? model.SumsOf(rows, fit, ofResiduals: true) : null;
        return found with
        {
            Coefficients = Estimate(fit, freedom, residuals),
            IsDominated = found.IsDominated || (residuals is not null && residuals.Weights.AreDominated(model.Study.MinRows)),
        };

        bool HasTerm(RowExpression[] kept) => present.All(column => kept.Any(other => other.Key == column.Key));
    }

    private int CountComparedRows() =>
        _strata.Length > 1 ? _strata.Where(stratum => model.IsInformative(rows, stratum)).Sum(stratum => stratum.Length - 1) : rows.Count;

    /// <summary>The columns that neither the strata nor the preceding columns determine, by Gram-Schmidt on the rows.</summary>
    private RowExpression[] Independent(RowExpression[] columns)
    {
        List<Vector<double>> basis = [];
        List<RowExpression> kept = [];
        foreach (var column in columns)
        {
            double[] values = rows[column];
            var residual = CreateVector.DenseOfArray(values);
            double norm = residual.L2Norm();
            foreach (int[] stratum in _strata)
            {
                double mean = stratum.Average(row => values[row]);
                bool informs = model.Freedom is not null || model.IsInformative(rows, stratum);
                Array.ForEach(stratum, row => residual[row] = informs ? values[row] - mean : 0);
            }

            foreach (var direction in basis)
            {
                residual -= direction * direction.DotProduct(residual);
            }

            if (residual.L2Norm() > Aliased * norm)
            {
                basis.Add(residual.Normalize(2));
                kept.Add(column);
            }
        }

        return [.. kept];
    }

    /// <summary>The fit, and the rows' weights in its last step; null if it has no maximum.</summary>
    private (NewtonFit Fit, RowWeights Weights)? Converge(RowExpression[] columns)
    {
        double[] start = [.. columns.Select((_, i) => i == 0 && model.Design.HasIntercept ? model.FirstIntercept : 0)];
        var fit = new NewtonFit(columns, start) { Basis = new ColumnBasis(columns, _ => true), Tolerances = (1e-10, 1e-22) };
        try
        {
            for (int step = 0; step < MaxSteps && fit.Columns is not []; step++)
            {
                // One step more brings the covariance to the estimate.
                bool isLast = fit.Covariance is not null;
                var sums = model.SumsOf(rows, fit, ofResiduals: false);
                if (!Array.TrueForAll(sums.Values, double.IsFinite))
                {
                    fit.Halve();
                    continue;
                }

                fit.Step(sums);
                if (isLast)
                {
                    return (fit, sums.Weights);
                }
            }
        }
        catch (StudyRefusal)
        {
            // The information is singular.
        }

        return null;
    }

    private Dictionary<string, Coefficient> Estimate(NewtonFit fit, long freedom, LikelihoodSums? residuals)
    {
        Dictionary<string, Coefficient> coefficients = [];
        var distribution = model.Freedom is null ? StudentDistribution.Normal : new StudentDistribution(freedom);
        double[][] covariance = fit.Basis!.Original(CovarianceOf(fit, freedom, residuals).ToRowArrays());
        double[] estimates = fit.Basis.Original(fit.Coefficients);
        double[] before = fit.Basis.Original(fit.Accepted!);
        foreach (var (i, column) in fit.Columns.Index())
        {
            double error = Math.Sqrt(covariance[i][i]);
            double lastStep = Math.Abs(estimates[i] - before[i]);
            bool isInfinite = lastStep > 1e-3 * Math.Abs(estimates[i]) && lastStep > 1e-7 * error;
            if (!isInfinite && double.IsNormal(error))
            {
                coefficients[column.Key] = Coefficient.Of(column.Name, estimates[i], error, distribution);
            }
        }

        return coefficients;
    }

    /// <summary>The sandwich estimator if the sums of residuals are given, and otherwise the model-based covariance.</summary>
    private Matrix<double> CovarianceOf(NewtonFit fit, long freedom, LikelihoodSums? residuals)
    {
        var inverse = CreateMatrix.DenseOfRowArrays(fit.Covariance!);
        if (residuals is null)
        {
            return model.Freedom is null ? inverse : inverse * (fit.Deviance / freedom);
        }

        double factor = model.Formula.Groups.Cluster is { } cluster ? _analysis.FactorFor(rows[cluster].Distinct().Count()) : 1;
        return inverse * CreateMatrix.DenseOfRowArrays(residuals.Information) * inverse * factor;
    }
}

/// <summary>The result of an <see cref="OwnFit"/>.</summary>
/// <param name="HasComparison">False if the site's outcome or term does not vary, so that no other values would give an estimate.</param>
/// <param name="Width">The number of coefficients.</param>
/// <param name="ComparedRows">The rows that inform them. Each stratum spends one on its intercept.</param>
internal sealed record OwnEstimates(bool HasComparison, int Width, int ComparedRows)
{
    /// <summary>Whether one person has most of the weight in the fit, or in its robust errors.</summary>
    public bool IsDominated { get; init; }

    /// <summary>The finite estimates, by their column's key.</summary>
    public Dictionary<string, Coefficient> Coefficients { get; init; } = [];

    /// <summary>Its values are NaN if the site cannot estimate it.</summary>
    public Coefficient EstimateOf(RowExpression column) =>
        Coefficients.GetValueOrDefault(column.Key)
        ?? new(column.Name, double.NaN, double.NaN, double.NaN, double.NaN, double.NaN, double.NaN);
}
