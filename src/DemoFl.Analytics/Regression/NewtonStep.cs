namespace DemoFl.Learning;

/// <summary>
/// The coordinator's Newton update b + (X'WX)⁻¹X'(y - μ). With a canonical link this is iteratively reweighted least squares (McCullagh and
/// Nelder, Generalized Linear Models, 2.5).
/// </summary>
internal sealed class NewtonStep
{
    /// <summary>The iteration limit. A fit typically takes 4 to 8, and never converges under perfect separation.</summary>
    public const int Most = 20;

    /// <summary>
    /// Convergence tolerances for the decrease in deviance: relative to the deviance and, for a near-perfect fit, to the null deviance.
    /// </summary>
    private const double Tolerance = 1e-14,
        NullTolerance = 1e-20;

    /// <summary>The increase in deviance, relative to the null deviance, that is attributed to rounding.</summary>
    private const double Rounding = 1e-10;

    private readonly RegressionPlan _plan;
    private readonly RegressionState _state;
    private readonly double[] _sums;

    private NewtonStep(RegressionPlan plan, long[] answer) =>
        (_plan, _state, _sums) = (
            plan,
            plan.State,
            [.. answer.Chunk(ExactSum.Words).Select(words => ExactSum.Ratio(ExactSum.Read(words), ExactSum.Whole(1)))]
        );

    /// <summary>The state after a step.</summary>
    public static RegressionState After(RegressionPlan plan, long[] answer) => new NewtonStep(plan, answer).Next();

    private RegressionState Next()
    {
        int width = _plan.Width;
        double deviance = _sums[0];
        var state = _state with { Steps = _state.Steps + 1, NullDeviance = _state.Steps == 0 ? deviance : _state.NullDeviance };
        if (_state.Before.Length > 0 && deviance > _state.Deviance + (Rounding * state.NullDeviance))
        {
            // The deviance rose: halve the step.
            return WithinLimit(
                state with
                {
                    Coefficients = [.. _state.Before.Zip(_state.Coefficients, (before, after) => (before + after) / 2)],
                },
                change: null
            );
        }

        double[][] information =
        [
            .. Enumerable.Range(0, width).Select(line => _sums.AsSpan(1 + width + (line * (line + 1) / 2), line + 1).ToArray()),
        ];
        var factor = new CholeskyFactor(information);
        if (factor.Dependent is [.. var dependencies, var dependent])
        {
            return Refused(state, _state.Steps == 0 ? Collinear(dependent, dependencies) : Separated(dependent));
        }

        double[] gradient = _sums[1..(1 + width)],
            change = factor.Solve(gradient);
        double decrement = gradient.Zip(change, (one, other) => one * other).Sum();
        state = state with
        {
            Before = _state.Coefficients,
            Deviance = deviance,
            Coefficients = [.. _state.Coefficients.Zip(change, (before, more) => before + more)],
        };
        return decrement <= (Tolerance * deviance) + (NullTolerance * state.NullDeviance)
            ? state with
            {
                Stage = RegressionStage.Done,
                Before = [],
                Covariance = factor.Inverse(),
            }
            : WithinLimit(state, change);
    }

    private static RegressionState Refused(RegressionState state, string refusal) =>
        state with
        {
            Stage = RegressionStage.Done,
            Refusal = refusal,
        };

    private RegressionState WithinLimit(RegressionState state, double[]? change) =>
        state.Steps < Most
            ? state
            : Refused(
                state,
                change is null ? $"the fit did not converge in {Most} rounds" : Separated(Array.IndexOf(change, change.MaxBy(Math.Abs)))
            );

    private string Collinear(int column, int[] dependencies)
    {
        string[] others = [.. dependencies.Where(m => m > 0).Select(m => $"'{NameOf(m)}'")];
        return others.Length == 0
            ? $"'{NameOf(column)}' is constant in the rows used; leave it out"
            : $"'{NameOf(column)}' is collinear with {string.Join(", ", others)}; leave one of them out";
    }

    private string Separated(int column) =>
        $"the fit does not converge: '{_plan.Target.Name}' is perfectly separated, mainly by '{NameOf(column)}'; drop that column or merge rare categories";

    private string NameOf(int column) => column == 0 ? Regression.Intercept : _plan.Columns[column - 1].Name;
}
