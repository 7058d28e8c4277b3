using System.Globalization;
using MathNet.Numerics.Distributions;
using MathNet.Numerics.Statistics;

namespace DemoFl.Analytics.Studies;

/// <summary>
/// The scale of a transformation model (Hothorn, Möst and Bühlmann, Scandinavian Journal of Statistics 45, 2018). A number's position is
/// its logarithm or root, or the number itself. Its score is normal given the predictors, and rises linearly with the position between
/// knots, by an estimated amount for each segment. So the number may be skewed, flat or bimodal.
/// </summary>
/// <param name="Transform">Gives a value's position.</param>
/// <param name="Inverse">The inverse of that.</param>
/// <param name="Edges">The ascending positions of the segments' ends. The outer segments go on beyond theirs.</param>
internal sealed record NumberScale(Func<double, double> Transform, Func<double, double> Inverse, double[] Edges)
{
    public const int MaxSegments = 12;

    /// <summary>The rise of the score in a segment between two quantiles that <see cref="QuantilesOf"/> gives.</summary>
    public const double UsualRise = 0.5;

    /// <summary>The least value: the schema's minimum, or one that many rows share, such as zero or a detection limit.</summary>
    private double Floor { get; init; } = double.NegativeInfinity;

    private double Ceiling { get; init; } = double.PositiveInfinity;

    private bool IsInteger { get; init; }

    public int Segments => Edges.Length - 1;

    /// <summary>The scale of a number that is normal as it stands.</summary>
    public static NumberScale OfNormal(double mean, double deviation) =>
        new(value => value, position => position, [mean, mean + (UsualRise * deviation)]);

    /// <summary>The scale with a knot at each of a column's <see cref="QuantilesOf"/>.</summary>
    public static NumberScale Of(ImputableColumn column, double[] quantiles, bool isInteger)
    {
        // The mean of equal quantiles must be that very value.
        quantiles = Array.ConvertAll(quantiles, Shortened);
        var field = column.Values.Column!;
        double least = Math.Max(field.Minimum ?? double.NegativeInfinity, column.Inverse(double.NegativeInfinity));
        double most = field.Maximum ?? double.PositiveInfinity;
        var knots = quantiles.Select(quantile => isInteger ? Math.Floor(quantile) + 0.5 : quantile);
        return new NumberScale(column.Transform, column.Inverse, EdgesAround([.. knots.Distinct().Select(column.Transform)]))
        {
            Floor = quantiles[0] == quantiles[1] ? quantiles[0] : least,
            Ceiling = quantiles[^1] == quantiles[^2] ? quantiles[^1] : most,
            IsInteger = isInteger,
        };

        static double Shortened(double value) => double.Parse($"{value:G12}", CultureInfo.InvariantCulture);
    }

    /// <summary>The quantiles of sorted values that are <see cref="UsualRise"/> apart in a standard normal distribution.</summary>
    public static IEnumerable<double> QuantilesOf(double[] sorted)
    {
        var scores = Enumerable.Range(1, MaxSegments - 1).Select(knot => UsualRise * (knot - (MaxSegments / 2)));
        return scores.Select(score => SortedArrayStatistics.QuantileCustom(sorted, Normal.CDF(0, 1, score), QuantileDefinition.R7));
    }

    /// <summary>The piecewise linear function through some points, which goes on beyond the outer ones.</summary>
    public static double Interpolate(double x, double[] from, double[] to)
    {
        int segment = SegmentIn(from, x);
        double share = (x - from[segment]) / (from[segment + 1] - from[segment]);
        return to[segment] + (share * (to[segment + 1] - to[segment]));
    }

    /// <summary>The scale with only some of its knots, by their indices in <see cref="Edges"/>.</summary>
    public NumberScale WithKnots(int[] kept)
    {
        double[] knots = ColumnMath.Gather(Edges, kept);
        return this with { Edges = [Edges[0], .. knots, Edges[^1]] };
    }

    /// <summary>The scale on which the position itself is normal, without bounds or rounding.</summary>
    public NumberScale AsNormal()
    {
        double middle = (Edges[0] + Edges[^1]) / 2;
        return new NumberScale(Transform, Inverse, [middle, middle + ((Edges[^1] - Edges[0]) / MaxSegments)]);
    }

    public int SegmentOf(double position) => SegmentIn(Edges, position);

    /// <summary>The positions that give a value. They are one point, unless the value is rounded or at a bound.</summary>
    public (double From, double To) PositionsOf(double value)
    {
        double half = IsInteger ? 0.5 : 0;
        double from = value <= Floor ? double.NegativeInfinity : Transform(Math.Min(value, Ceiling) - half);
        double to = value >= Ceiling ? double.PositiveInfinity : Transform(Math.Max(value, Floor) + half);
        return (double.IsNaN(from) ? double.NegativeInfinity : from, to);
    }

    public double ValueAt(double position)
    {
        double value = Inverse(position);
        return Math.Clamp(IsInteger ? Math.Round(value) : value, Floor, Ceiling);
    }

    private static int SegmentIn(double[] edges, double x)
    {
        // Counting has no branch to mispredict.
        int segment = 0;
        foreach (double knot in edges.AsSpan(1, edges.Length - 2))
        {
            segment += x > knot ? 1 : 0;
        }

        return segment;
    }

    private static double[] EdgesAround(double[] knots)
    {
        double width = knots.Length > 1 ? (knots[^1] - knots[0]) / (knots.Length - 1) : 1;
        return [knots[0] - width, .. knots, knots[^1] + width];
    }
}
