namespace DemoFl.Privacy;

/// <summary>
/// A Rényi DP accountant (Mironov 2017), as in most other tools; slightly looser than <see cref="PrivacyLoss"/>. Its bound holds unchanged
/// for <see cref="DiscreteGaussian"/> noise (Canonne, Kamath, Steinke 2020, theorem 4), so it serves as a cross-check.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class RenyiLoss
{
    /// <summary>Orders from just above 1 to a million. Each gives a valid bound, and the tightest is used.</summary>
    private static readonly double[] Orders = [.. Enumerable.Range(-320, 961).Select(i => 1 + Math.Pow(2, i / 32.0))];

    /// <summary>An epsilon for a delta above 0.</summary>
    public static double EpsilonAt(double delta, params IReadOnlyCollection<PrivacySpending> spent) =>
        Math.Max(0, Orders.Min(order => EpsilonAt(delta, order, spent.Sum(s => s.Times * Divergence(s, order)))));

    /// <summary>Converts a Rényi divergence to epsilon (Canonne, Kamath, Steinke 2020, proposition 12).</summary>
    internal static double EpsilonAt(double delta, double order, double divergence) =>
        divergence + Math.Log(1 - (1 / order)) - (Math.Log(delta * order) / (order - 1));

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
        return ((order * epsilon) + never + Math.Log(1 + Math.Exp((1 - (2 * order)) * epsilon))) / (order - 1);
    }
}
