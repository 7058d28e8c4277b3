using MathNet.Numerics;

namespace DemoFl.Analytics.Studies;

/// <summary>A hypothesis test.</summary>
internal sealed record TestResult(string Name, double Statistic, double Freedom, double P)
{
    public static readonly string[] Columns = ["test", "statistic", "df", "p"];

    public object?[] Cells => [Name, Statistic, Freedom, P];

    public static TestResult ChiSquared(string name, double statistic, int freedom) =>
        new(
            name,
            statistic,
            freedom,
            statistic >= 0 && freedom > 0 ? SpecialFunctions.GammaUpperRegularized(freedom / 2.0, statistic / 2) : double.NaN
        );

    /// <summary>A p-value as journals print it.</summary>
    public static string TextOf(double? p)
    {
        if (p is null or double.NaN)
        {
            return "undefined";
        }

        return p < 0.001 ? "<0.001" : $"{p:0.000}";
    }

    /// <summary>The p-value as a statement.</summary>
    public static string StatementOf(double p) => p < 0.001 ? "p < 0.001" : $"p = {TextOf(p)}";

    /// <inheritdoc cref="StatementOf"/>
    public string Probability => StatementOf(P);

    public override string ToString() =>
        double.IsNaN(P) ? $"{Name}: undefined." : $"{Name}: {Statistic:0.000} on {Freedom:0.#} df, {Probability}.";
}
