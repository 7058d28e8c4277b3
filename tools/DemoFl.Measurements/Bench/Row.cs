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
    /// <summary>Where the budget is missed: the row that does nothing but what cannot be left out and misses it, too, in the same run; else null.</summary>
    public string? Floor { get; init; }

    /// <summary>Whether the budget is missed, and nothing shows that it must be.</summary>
    [JsonIgnore]
    public bool IsMissed => Ok == false && Floor is null;

    /// <summary>The same row, which knows what the least possible work came to.</summary>
    /// <param name="floor">The name of the row that has it.</param>
    /// <param name="ratio">Its ratio to this row's reference.</param>
    public Row BoundBy(string floor, double ratio) => Ok == false && !Budget!.Value.Allows(ratio) ? this with { Floor = floor } : this;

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

    /// <summary>Compares a series with the most that it may come to, where nothing comparable exists.</summary>
    public static Row AtMost(string name, string unit, double most, params IReadOnlyCollection<double> ours) =>
        Compare(name, unit, ours, [.. ours.Select(_ => most)], Bench.Budget.AtMost(1));
}
