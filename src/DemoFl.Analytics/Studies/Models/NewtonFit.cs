using DemoFl.Learning;
using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>Maximises one model's likelihood by Newton's method with step halving.</summary>
internal sealed class NewtonFit(RowExpression[] columns, double[] start)
{
    /// <summary>Bounds the Newton decrement, relative to the deviance and, for a near-perfect fit, to its first value.</summary>
    private const double Tolerance = 1e-17,
        FirstTolerance = 1e-22;

    /// <summary>The increase in deviance, relative to its first value, that is attributed to rounding.</summary>
    private const double Rounding = 1e-10;

    private double[]? _accepted;
    private double _firstDeviance;

    public RowExpression[] Columns => columns;

    /// <summary>The point to evaluate next; after convergence, the estimate.</summary>
    public double[] Coefficients { get; private set; } = start;

    public double Deviance { get; private set; }

    /// <summary>The inverse information; null until the fit has converged.</summary>
    public double[][]? Covariance { get; private set; }

    /// <summary>The column whose coefficient moved most in the last step. Under separation, it is the one that diverges.</summary>
    public string Moving { get; private set; } = "";

    /// <summary>Goes halfway back to the last accepted point; false if there is none.</summary>
    public bool Halve()
    {
        Coefficients = [.. Coefficients.Zip(_accepted ?? Coefficients, (a, b) => (a + b) / 2)];
        return _accepted is not null;
    }

    /// <exception cref="StudyRefusal">The information is singular.</exception>
    public void Step(LikelihoodSums sums)
    {
        if (sums.Deviance > Deviance + (Rounding * _firstDeviance) && Halve())
        {
            return;
        }

        var factor = new CholeskyFactor(sums.Information);
        if (factor.Dependent is [.. var others, var dependent])
        {
            string name = columns[dependent].Name;
            throw _accepted is not null ? Diverges(name)
            : others is [] ? new StudyRefusal($"'{name}' does not vary among the rows that are compared; leave it out")
            : new StudyRefusal(
                $"'{name}' is collinear with {string.Join(", ", others.Select(i => $"'{columns[i].Name}'"))}; leave one of them out"
            );
        }

        double[] score = [.. sums.Score],
            change = factor.Solve(score);
        _firstDeviance = _accepted is null ? Math.Abs(sums.Deviance) : _firstDeviance;
        (_accepted, Deviance) = (Coefficients, sums.Deviance);
        Coefficients = [.. Coefficients.Zip(change, (a, b) => a + b)];
        Moving = columns.Zip(change).OrderBy(c => c.First.Fields.IsEmpty ? 0 : Math.Abs(c.Second)).LastOrDefault().First?.Name ?? "";
        if (score.Zip(change, (a, b) => a * b).Sum() <= (Tolerance * Math.Abs(Deviance)) + (FirstTolerance * _firstDeviance))
        {
            Covariance = factor.Inverse();
        }
    }

    public static StudyRefusal Diverges(string column) =>
        new($"the fit does not converge: '{column}' separates the outcome perfectly; drop it or merge rare categories");
}
