using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>Maximises one model's likelihood by Newton's method with step halving.</summary>
internal sealed class NewtonFit(RowExpression[] columns, double[] start)
{
    /// <summary>The iteration limit. A fit typically takes 4 to 8, and never converges under perfect separation.</summary>
    public const int MaxSteps = 20;

    /// <summary>The increase in deviance, relative to its first value, that is attributed to rounding.</summary>
    private const double Rounding = 1e-10;

    /// <summary>The column whose coefficient moved most in the last step. Under separation, it is the one that diverges.</summary>
    private int _moving = -1;

    /// <summary>The columns that made the information singular, the dependent one last.</summary>
    private int[] _dependent = [];

    /// <summary>Bounds the Newton decrement, relative to the deviance and, for a near-perfect fit, to its first value.</summary>
    public (double Current, double First) Tolerances { get; init; } = (1e-17, 1e-22);

    /// <summary>The basis that the coefficients refer to, which the first rounds may refine; null for the columns as they are.</summary>
    public ColumnBasis? Basis { get; init; }

    public RowExpression[] Columns => Basis?.Columns ?? columns;

    /// <summary>The point to evaluate next; after convergence, the estimate.</summary>
    public double[] Coefficients { get; set; } = start;

    /// <summary>The last point that reduced the deviance; null before the first step.</summary>
    public double[]? Accepted { get; set; }

    public double Deviance { get; set; }

    public double FirstDeviance { get; set; }

    public int Steps { get; set; }

    /// <summary>The inverse information; null until the fit has converged.</summary>
    public double[][]? Covariance { get; set; }

    /// <summary>The refusal for a fit that has used up its steps.</summary>
    public StudyRefusal Divergence =>
        _moving < 0 ? new($"the fit did not converge in {MaxSteps} rounds") { IsOfConvergence = true } : Diverges(Columns[_moving].Name);

    public static StudyRefusal Collinear(RowExpression column, RowExpression[] others) =>
        new(
            others is []
                ? $"'{column.Name}' does not vary among the rows that are compared; leave it out"
                : $"'{column.Name}' is collinear with {string.Join(", ", others.Select(other => $"'{other.Name}'"))}; leave one of them out"
        );

    /// <summary>A site's values of the columns that the coefficients multiply.</summary>
    public double[][] ValuesAt(StudyRows rows)
    {
        double[][] values = Array.ConvertAll(Columns, column => rows[column]);
        return Basis?.Of(values) ?? values;
    }

    /// <summary>Goes on from the estimate with another likelihood, in the same basis.</summary>
    public void Restart()
    {
        Deviance = double.PositiveInfinity;
        Covariance = null;
        Steps = 0;
    }

    /// <summary>Goes halfway back to the last accepted point; false if there is none.</summary>
    public bool Halve()
    {
        Coefficients = [.. Coefficients.Zip(Accepted ?? Coefficients, (a, b) => (a + b) / 2)];
        return Accepted is not null;
    }

    /// <exception cref="StudyRefusal">The information is singular.</exception>
    public void Step(LikelihoodSums sums)
    {
        if (Accepted is null && Basis?.Refine(sums.Information) == true)
        {
            // Only an intercept starts away from 0, and no basis changes the first column.
            Coefficients = Coefficients[..Columns.Length];
            return;
        }

        Advance(sums);
        RequireRegular();
    }

    /// <summary>Takes a step, and returns what <see cref="Restore"/> needs to repeat it without the sums.</summary>
    public double[] StepAndSave(LikelihoodSums sums)
    {
        Advance(sums);
        double[] iterate = [Deviance, FirstDeviance, _moving, _dependent.Length, .. Coefficients];
        if (_dependent is not [])
        {
            return [.. iterate, .. _dependent.Select(i => (double)i)];
        }

        var covariance = Covariance?.SelectMany(row => row) ?? [];
        return [.. iterate, .. Accepted!, .. covariance];
    }

    /// <exception cref="InvalidDataException">The values are no step of this model.</exception>
    /// <inheritdoc cref="Step" path="/exception"/>
    public void Restore(double[] saved)
    {
        int width = columns.Length;
        if (saved is not [var deviance, var first, var moving, var singular, .. var values] || values.Length < width || !(moving < width))
        {
            throw StudyState.Invalid();
        }

        double[] rest = values[width..];
        Steps++;
        Deviance = deviance;
        FirstDeviance = first;
        _moving = (int)moving;
        Coefficients = values[..width];
        if (singular > 0 && rest.Length > 0 && Array.TrueForAll(rest, column => column >= 0 && column < width))
        {
            _dependent = Array.ConvertAll(rest, column => (int)column);
            RequireRegular();
        }

        Accepted = rest.Length == width || rest.Length == width * (width + 1) ? rest[..width] : throw StudyState.Invalid();
        Covariance = rest.Length == width ? null : [.. rest[width..].Chunk(width)];
    }

    private void RequireRegular()
    {
        if (_dependent is [.. var others, var dependent])
        {
            throw Accepted is null
                ? Collinear(Columns[dependent], Array.ConvertAll(others, i => Columns[i]))
                : Diverges(Columns[dependent].Name);
        }
    }

    private void Advance(LikelihoodSums sums)
    {
        Steps++;
        if (sums.Deviance > Deviance + (Rounding * FirstDeviance) && Halve())
        {
            return;
        }

        var factor = new CholeskyFactor(sums.Information);
        _dependent = factor.Dependent;
        if (_dependent is not [])
        {
            return;
        }

        double[] score = [.. sums.Score];
        double[] change = factor.Solve(score);
        FirstDeviance = Accepted is null ? Math.Abs(sums.Deviance) : FirstDeviance;
        Accepted = Coefficients;
        Deviance = sums.Deviance;
        Coefficients = [.. Coefficients.Zip(change, (a, b) => a + b)];
        _moving = Enumerable.Range(0, Columns.Length).OrderBy(Movement).LastOrDefault(-1);
        double decrement = score.Zip(change, (a, b) => a * b).Sum();
        double tolerance = (Tolerances.Current * Math.Abs(Deviance)) + (Tolerances.First * FirstDeviance);
        if (decrement <= tolerance)
        {
            Covariance = factor.Inverse();
        }

        // The intercept reads no field, and is not the column to name in a refusal.
        double Movement(int i) => Columns[i].Fields.IsEmpty ? 0 : Math.Abs(change[i]);
    }

    private static StudyRefusal Diverges(string column) =>
        new($"the fit does not converge: '{column}' separates the outcome perfectly; drop it or merge rare categories")
        {
            IsOfConvergence = true,
        };
}
