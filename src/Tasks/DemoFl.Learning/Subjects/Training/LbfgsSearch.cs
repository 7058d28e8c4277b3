using System.Collections.Immutable;

namespace DemoFl.Learning;

/// <summary>
/// L-BFGS with backtracking for a convex objective, advanced by one evaluation at a time (Nocedal and Wright, Numerical Optimization,
/// Algorithm 7.4). Immutable.
/// </summary>
/// <param name="Accepted">The last accepted evaluation.</param>
/// <param name="Pairs">Steps s and gradient changes y, oldest first.</param>
/// <param name="Trial">The point to evaluate next.</param>
/// <param name="Rejections">The trials rejected since <paramref name="Accepted"/>.</param>
internal sealed record LbfgsSearch(
    LbfgsSearch.Point Accepted,
    ImmutableArray<(double[] S, double[] Y)> Pairs,
    double[] Trial,
    int Rejections
)
{
    /// <summary>A round costs far more than a pair, so more are kept than the usual 10, within about 256 MB.</summary>
    private const int MaxPairs = 50,
        MaxPairValues = 1 << 24;

    /// <summary>More rejections in a row mean that the objective has changed unnoticed, so the trial is accepted anyway.</summary>
    private const int MaxRejections = 10;

    /// <summary>Starts with a step of steepest descent.</summary>
    public static LbfgsSearch Begin(Point first) => From(first, []);

    /// <summary>Continues with the evaluation of <see cref="Trial"/>.</summary>
    public LbfgsSearch Next(Point trial)
    {
        // Sums over different rows are not comparable, but their curvature is similar.
        if (trial.Rows != Accepted.Rows || Rejections == MaxRejections)
        {
            return From(trial, Pairs);
        }

        double[] s = Add(trial.Weights, -1, Accepted.Weights),
            y = Add(trial.Gradient, -1, Accepted.Gradient);
        double curvature = Dot(s, y);
        var pairs = curvature > 0 ? [.. Pairs.TakeLast(Math.Min(MaxPairs - 1, MaxPairValues / s.Length)), (s, y)] : Pairs;

        // A negative slope proves a decrease even where rounding hides it in the values.
        if (trial.Value < Accepted.Value || Dot(trial.Gradient, s) <= 0)
        {
            return From(trial, pairs);
        }

        // The minimum of the parabola through both values with the slope at the accepted point.
        double descent = -Dot(Accepted.Gradient, s);
        double fraction = descent > 0 ? descent / (2 * (trial.Value - Accepted.Value + descent)) : 0;
        return new LbfgsSearch(Accepted, pairs, Add(Accepted.Weights, Math.Max(0.01, fraction), s), Rejections + 1);
    }

    /// <summary>The two-loop recursion.</summary>
    private static LbfgsSearch From(Point point, ImmutableArray<(double[] S, double[] Y)> pairs)
    {
        double[] q = point.Gradient,
            alphas = new double[pairs.Length];
        for (int i = pairs.Length - 1; i >= 0; i--)
        {
            alphas[i] = Dot(pairs[i].S, q) / Dot(pairs[i].S, pairs[i].Y);
            q = Add(q, -alphas[i], pairs[i].Y);
        }

        double scale = InitialScale(q, pairs);
        q = Array.ConvertAll(q, value => scale * value);
        foreach (var ((s, y), alpha) in pairs.Zip(alphas))
        {
            q = Add(q, alpha - (Dot(y, q) / Dot(s, y)), s);
        }

        return new LbfgsSearch(point, pairs, Add(point.Weights, -1, q), 0);
    }

    /// <summary>The initial inverse Hessian, as a multiple of the identity. Without pairs, it limits the step's length to 1.</summary>
    private static double InitialScale(double[] direction, ImmutableArray<(double[] S, double[] Y)> pairs)
    {
        if (pairs is [.., var last])
        {
            return Dot(last.S, last.Y) / Dot(last.Y, last.Y);
        }

        double length = Math.Sqrt(Dot(direction, direction));
        return 1 / Math.Max(1, length);
    }

    private static double Dot(double[] a, double[] b) => a.Zip(b, (x, y) => x * y).Sum();

    private static double[] Add(double[] a, double factor, double[] b)
    {
        double[] sum = new double[Math.Min(a.Length, b.Length)];
        for (int i = 0; i < sum.Length; i++)
        {
            sum[i] = a[i] + (factor * b[i]);
        }

        return sum;
    }

    /// <summary>The objective's value and gradient at some weights, as means over a number of rows.</summary>
    internal sealed record Point(double[] Weights, double Value, double[] Gradient, ulong Rows);
}
