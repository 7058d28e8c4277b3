using DemoFl.Analytics.Studies;
using DemoFl.Learning;
using DemoFl.Tables.Expressions;
using MathNet.Numerics.LinearAlgebra;

namespace DemoFl.Analytics.BySite;

/// <summary>
/// A pooled model, fitted again to one site's rows without any message. As in R, a covariate may be constant there or separate the
/// outcome, which leaves the other coefficients estimable.
/// </summary>
internal sealed class OwnFit
{
    /// <summary>A coefficient that separates the outcome grows by about 1 in each step, until the deviance stops changing.</summary>
    private const int MaxSteps = 50;

    /// <summary>A column whose residual has a smaller share of its norm is determined by the preceding ones.</summary>
    private const double Aliased = 1e-9;

    private readonly FittedModel _model;
    private readonly ModelAnalysis _analysis;
    private readonly StudyRows _rows;
    private readonly int[][] _strata;
    private readonly Dictionary<string, Coefficient> _estimates = [];

    /// <param name="model">The pooled model.</param>
    /// <param name="rows">The site's rows.</param>
    /// <param name="contrasts">The columns of the term to estimate.</param>
    public OwnFit(FittedModel model, StudyRows rows, RowExpression[] contrasts)
    {
        _model = model;
        _analysis = (ModelAnalysis)model.Study.Analysis;
        _rows = rows;
        _strata = _analysis.Strata?.Of(rows).Rows ?? [];

        // The term comes last, so it loses a column if covariates determine it or its reference is absent. The others would then
        // estimate something else.
        var present = Array.FindAll(contrasts, column => Array.Exists(rows[column], value => value != 0));
        var columns = Independent([.. model.Design.Columns.ExceptBy(contrasts.Select(c => c.Key), c => c.Key), .. present]);
        Width = columns.Length;
        HasComparison = present is not [] && HasTerm(columns) && model.IsInformative(rows, [.. Enumerable.Range(0, rows.Count)]);
        if (HasComparison && Converge(columns) is { } fit && HasTerm(fit.Columns))
        {
            Estimate(fit);
        }

        bool HasTerm(RowExpression[] kept) => present.All(column => kept.Any(other => other.Key == column.Key));
    }

    /// <summary>False if the site's outcome or term does not vary, so that it has no estimate whatever its other values are.</summary>
    public bool HasComparison { get; }

    /// <summary>The number of coefficients.</summary>
    public int Width { get; }

    /// <summary>The rows that inform them. Each stratum spends one on its intercept.</summary>
    public int ComparedRows =>
        _strata.Length > 1
            ? _strata.Where(stratum => _model.IsInformative(_rows, stratum)).Sum(stratum => stratum.Length - 1)
            : _rows.Count;

    public bool IsDominated { get; private set; }

    /// <summary>Its values are NaN if the site cannot estimate it.</summary>
    public Coefficient EstimateOf(RowExpression column) =>
        _estimates.GetValueOrDefault(column.Key)
        ?? new(column.Name, double.NaN, double.NaN, double.NaN, double.NaN, double.NaN, double.NaN);

    /// <summary>The columns that neither the strata nor the preceding columns determine, by Gram-Schmidt on the rows.</summary>
    private RowExpression[] Independent(RowExpression[] columns)
    {
        List<Vector<double>> basis = [];
        List<RowExpression> kept = [];
        foreach (var column in columns)
        {
            double[] values = _rows[column];
            var residual = CreateVector.DenseOfArray(values);
            double norm = residual.L2Norm();
            foreach (int[] stratum in _strata)
            {
                double mean = stratum.Average(row => values[row]);
                bool informs = _model.Freedom is not null || _model.IsInformative(_rows, stratum);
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

    /// <summary>Null if the fit has no maximum.</summary>
    private NewtonFit? Converge(RowExpression[] columns)
    {
        double[] start = [.. columns.Select((_, i) => i == 0 && _model.Design.HasIntercept ? _model.FirstIntercept : 0)];
        var fit = new NewtonFit(columns, start) { Basis = new ColumnBasis(columns, _ => true), Tolerances = (1e-10, 1e-22) };
        try
        {
            for (int step = 0; step < MaxSteps && fit.Columns is not []; step++)
            {
                // One step more brings the covariance to the estimate.
                bool isLast = fit.Covariance is not null;
                var sums = _model.SumsOf(_rows, fit, ofResiduals: false);
                if (!Array.TrueForAll(sums.Values, double.IsFinite))
                {
                    fit.Halve();
                    continue;
                }

                fit.Step(sums);
                if (isLast)
                {
                    IsDominated = sums.Weights.AreDominated(_model.Study.MinRows);
                    return fit;
                }
            }
        }
        catch (StudyRefusal)
        {
            // The information is singular.
        }

        return null;
    }

    private void Estimate(NewtonFit fit)
    {
        long freedom = _rows.Count - fit.Columns.Length - _strata.Length;
        if (freedom < 1)
        {
            return;
        }

        var distribution = _model.Freedom is null ? StudentDistribution.Normal : new StudentDistribution(freedom);
        double[][] covariance = fit.Basis!.Original(CovarianceOf(fit, freedom).ToRowArrays());
        double[] estimates = fit.Basis.Original(fit.Coefficients);
        double[] before = fit.Basis.Original(fit.Accepted!);
        foreach (var (i, column) in fit.Columns.Index())
        {
            double error = Math.Sqrt(covariance[i][i]);
            double lastStep = Math.Abs(estimates[i] - before[i]);
            bool isInfinite = lastStep > 1e-3 * Math.Abs(estimates[i]) && lastStep > 1e-7 * error;
            if (!isInfinite && double.IsNormal(error))
            {
                _estimates[column.Key] = Coefficient.Of(column.Name, estimates[i], error, distribution);
            }
        }
    }

    private Matrix<double> CovarianceOf(NewtonFit fit, long freedom)
    {
        var inverse = CreateMatrix.DenseOfRowArrays(fit.Covariance!);
        if (!_model.IsRobust)
        {
            return _model.Freedom is null ? inverse : inverse * (fit.Deviance / freedom);
        }

        var residuals = _model.SumsOf(_rows, fit, ofResiduals: true);
        IsDominated |= residuals.Weights.AreDominated(_model.Study.MinRows);
        double factor = _model.Formula.Groups.Cluster is { } cluster ? _analysis.FactorFor(_rows[cluster].Distinct().Count()) : 1;
        return inverse * CreateMatrix.DenseOfRowArrays(residuals.Information) * inverse * factor;
    }
}
