using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>
/// The columns in which a model is solved. Cross products square a design's condition number, so nearly dependent columns, such as a year
/// and its square, are replaced by their residuals on the preceding ones, which centres them too. Repeating that on the new cross products
/// is as accurate as a QR decomposition of the rows (Fukaya et al., "Shifted Cholesky QR", SIAM J. Sci. Comput. 42, 2020).
/// </summary>
/// <param name="columns">The design's columns.</param>
/// <param name="mayDrop">Whether a column that the others determine is dropped, as in R. Otherwise the question is refused.</param>
internal sealed class ColumnBasis(RowExpression[] columns, Predicate<RowExpression> mayDrop)
{
    /// <summary>Residuals whose squares are at least this share of their column's need no other basis.</summary>
    private const double WellConditioned = 1e-5;

    /// <summary>A smaller share cannot be read from cross products. It takes another pass.</summary>
    private const double Unresolved = 1e-12;

    /// <summary>A column whose squared residual is below this share of its original squares is determined by the preceding ones.</summary>
    private const double Aliased = 1e-18;

    private const int MaxPasses = 8;

    /// <summary>The unit lower triangular matrix that turns a row into the basis; null for the identity.</summary>
    private double[][]? _transform;

    private double[] _squares = [];
    private int _passes;

    /// <summary>The strata within which rows are compared, for messages; null for none.</summary>
    public string? Within { get; init; }

    /// <summary>The design's columns that have not been dropped.</summary>
    public RowExpression[] Columns { get; private set; } = columns;

    /// <summary>Improves the basis, given the information in the current one; false if that is good enough.</summary>
    /// <exception cref="StudyRefusal">A column that must stay is determined by the preceding ones.</exception>
    public bool Refine(double[][] information)
    {
        int[] all = [.. Enumerable.Range(0, Columns.Length)];
        _squares = _transform is null ? Array.ConvertAll(all, i => information[i][i]) : _squares;
        var (transform, residuals) = Orthogonalise(information);
        int[] aliased = Array.FindAll(all, i => residuals[i] <= Aliased * _squares[i]);
        _passes++;
        if (_passes > MaxPasses || (aliased is [] && Array.TrueForAll(all, IsWellConditioned)))
        {
            return false;
        }

        bool strataLeaveNothing = Within is not null && aliased.Length == all.Length;
        foreach (int i in aliased.Where(i => strataLeaveNothing || !mayDrop(Columns[i])))
        {
            double negligible = 1e-4 * Norm(i);
            var others = all[..i].Where(j => Math.Abs(transform[i][j]) * Norm(j) > negligible);
            throw Within is not null && !others.Any()
                ? new StudyRefusal(
                    $"'{Columns[i].Name}' is constant within each {Within}, and only rows of the same {Within} are compared, so its effect "
                        + "cannot be told from theirs; a regression without strata can estimate it, confounded by site"
                )
                : NewtonFit.Collinear(Columns[i], [.. others.Select(j => Columns[j])]);
        }

        Columns = [.. all.Except(aliased).Select(i => Columns[i])];
        _transform = aliased is [] ? transform : null;
        return true;

        bool IsWellConditioned(int i) => residuals[i] > WellConditioned * information[i][i];

        double Norm(int i) => Math.Sqrt(_squares[i]);
    }

    /// <summary>A site's values of the basis columns, given those of <see cref="Columns"/>.</summary>
    public double[][] Of(double[][] values) =>
        _transform is null ? values : Array.ConvertAll(_transform, weights => Combine(values, weights));

    /// <summary>Turns coefficients of the basis into those of <see cref="Columns"/>.</summary>
    public double[] Original(double[] coefficients) => _transform is null ? coefficients : Combine(_transform, coefficients);

    /// <summary>The same for their covariance.</summary>
    public double[][] Original(double[][] covariance)
    {
        double[][] half = Array.ConvertAll(covariance, Original);
        return [.. half.Select((_, i) => Original(Array.ConvertAll(half, row => row[i])))];
    }

    /// <summary>Turns a score in the basis into that of <see cref="Columns"/>.</summary>
    public double[] OriginalScore(double[] score)
    {
        double[] original = [.. score];
        for (int i = 0; i < original.Length && _transform is not null; i++)
        {
            original[i] -= _transform[i].Take(i).Zip(original, (weight, value) => weight * value).Sum();
        }

        return original;
    }

    private static double[] UnitVector(int width, int axis)
    {
        double[] vector = new double[width];
        vector[axis] = 1;
        return vector;
    }

    private static double[] Combine(double[][] vectors, double[] weights)
    {
        double[] sum = new double[vectors[0].Length];
        foreach (var (vector, weight) in vectors.Zip(weights).Where(term => term.Second != 0))
        {
            LikelihoodSums.AddTo(sum, weight, vector);
        }

        return sum;
    }

    /// <summary>Gram-Schmidt by the factorisation L D L': the next transform, and each column's squared residual.</summary>
    private (double[][] Transform, double[] Residuals) Orthogonalise(double[][] information)
    {
        int width = Columns.Length;
        var transform = new double[width][];
        var lower = new double[width][];
        var residuals = new double[width];
        for (int i = 0; i < width; i++)
        {
            transform[i] = _transform is null ? UnitVector(width, i) : [.. _transform[i]];
            lower[i] = new double[i];
            residuals[i] = information[i][i];
            for (int j = 0; j < i; j++)
            {
                double product = information[i][j];
                for (int k = 0; k < j; k++)
                {
                    product -= lower[i][k] * lower[j][k] * residuals[k];
                }

                lower[i][j] = residuals[j] > 0 ? product / residuals[j] : 0;
                residuals[i] -= lower[i][j] * product;
                LikelihoodSums.AddTo(transform[i], -lower[i][j], transform[j]);
            }

            residuals[i] = Math.Max(residuals[i], Unresolved * information[i][i]);
        }

        return (transform, residuals);
    }
}
