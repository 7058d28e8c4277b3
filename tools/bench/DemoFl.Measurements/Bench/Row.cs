using System.Text.Json.Serialization;

namespace DemoFl.Measurements.Bench;

/// <summary>One line of the report: a figure of ours beside the same figure of a reference measured in turn with it.</summary>
/// <param name="Name">What was measured, e.g. <c>upload</c>.</param>
/// <param name="Unit">The unit of both figures.</param>
/// <param name="Ours">Our median.</param>
/// <param name="Reference">The reference's median.</param>
/// <param name="Ratio">
/// The median over the repetitions of ours divided by the reference's, each with the one that ran right after it: a machine that
/// slows down slows both. Hence not exactly the quotient of the two medians.
/// </param>
/// <param name="Pairs">How many pairs that is the median of.</param>
/// <param name="RatioLow">The lower quartile of those ratios.</param>
/// <param name="RatioHigh">Their upper quartile.</param>
/// <param name="Budget">What the ratio must keep to; null for a row that only informs.</param>
/// <param name="Ok">Whether it does; null where it is not judged.</param>
internal sealed record Row(
    string Name, string Unit, double Ours, double Reference, double Ratio, int Pairs, double RatioLow, double RatioHigh, Budget? Budget, bool? Ok)
{
    /// <summary>Whether the budget is missed.</summary>
    [JsonIgnore]
    public bool IsMissed => Ok == false;

    /// <summary>Compares two series of equal length, taken in turn.</summary>
    /// <exception cref="ArgumentException">The series are empty or of different lengths.</exception>
    public static Row Compare(string name, string unit, IReadOnlyCollection<double> ours, IReadOnlyCollection<double> reference, Budget? budget = null)
    {
        if (ours.Count != reference.Count) throw new ArgumentException("The series differ in length.", nameof(reference));
        double[] ratios = [.. ours.Zip(reference, (a, b) => a / b)];
        double ratio = Quantile.Median(ratios);
        return new Row(
            name, unit, Quantile.Median(ours), Quantile.Median(reference), ratio, ratios.Length, Quantile.Of(ratios, 0.25), Quantile.Of(ratios, 0.75), budget,
            budget?.Allows(ratio));
    }

    /// <summary>A series without a reference, and so without a budget. Its ratio is the figure itself.</summary>
    public static Row Figure(string name, string unit, params IReadOnlyCollection<double> ours) =>
        Compare(name, unit, ours, [.. ours.Select(_ => 1.0)]);

    /// <summary>Compares a series with a limit. Only for figures that do not depend on the machine's speed, such as bytes.</summary>
    public static Row AtMost(string name, string unit, double most, params IReadOnlyCollection<double> ours) =>
        Compare(name, unit, ours, [.. ours.Select(_ => most)], Bench.Budget.AtMost(1));
}
