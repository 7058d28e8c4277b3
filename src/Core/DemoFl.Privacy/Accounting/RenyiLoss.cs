namespace DemoFl.Privacy;

/// <summary>
/// A Rényi DP accountant (Mironov 2017), as in most other tools; slightly looser than <see cref="PrivacyLoss"/>. Its bound holds unchanged
/// for <see cref="DiscreteGaussian"/> noise (Canonne, Kamath, Steinke 2020, theorem 4), so it serves as a cross-check.
/// </summary>
internal static class RenyiLoss
{
    /// <summary>Orders from just above 1 to a million. Each gives a valid bound, and the tightest is used.</summary>
    private static readonly double[] Orders = [.. Enumerable.Range(-320, 961).Select(OrderAt)];

    /// <summary>An epsilon for a delta above 0.</summary>
    public static double EpsilonAt(double delta, params IReadOnlyCollection<PrivacySpending> spent)
    {
        double tightest = Orders.Min(order => EpsilonAt(delta, order, ComposedDivergence(order)));
        return Math.Max(0, tightest);

        double ComposedDivergence(double order) => spent.Sum(s => s.Times * Divergence(s, order));
    }

    /// <summary>Converts a Rényi divergence to epsilon (Canonne, Kamath, Steinke 2020, proposition 12).</summary>
    internal static double EpsilonAt(double delta, double order, double divergence) =>
        divergence + Math.Log(1 - (1 / order)) - (Math.Log(delta * order) / (order - 1));

    /// <summary>The distance of the orders from 1 doubles every 32 steps.</summary>
    private static double OrderAt(int step) => 1 + Math.Pow(2, step / 32.0);

    /// <summary>The Rényi divergence of one release.</summary>
    private static double Divergence(PrivacySpending spending, double order)
    {
        if (spending.IsGaussian)
        {
            return order / (2 * spending.Parameter * spending.Parameter);
        }

        // Randomised response, with the larger term factored out of the sum.
        double epsilon = spending.Parameter,
            never = -Math.Log(1 + Math.Exp(epsilon));
        double termRatio = Math.Exp((1 - (2 * order)) * epsilon);
        double logMoment = (order * epsilon) + never + Math.Log(1 + termRatio);
        return logMoment / (order - 1);
    }
}
