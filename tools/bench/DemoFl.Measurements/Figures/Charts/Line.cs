namespace DemoFl.Measurements.Figures.Charts;

/// <summary>How a line is drawn.</summary>
internal enum Stroke
{
    Solid,
    Dashed,

    /// <summary>Thin, for what is expected rather than measured.</summary>
    Dotted,

    /// <summary>No line, the points alone.</summary>
    Points,
}

/// <summary>A data point with the minimum and maximum of its samples.</summary>
internal readonly record struct Point(double X, double Y, double Low, double High)
{
    public Point(double x, double y)
        : this(x, y, y, y) { }

    /// <summary>The mean of the values, with their range.</summary>
    public static Point MeanOf(double x, IReadOnlyCollection<double> values) => new(x, values.Average(), values.Min(), values.Max());
}

/// <summary>
/// A named series. <paramref name="Colour"/> is an index into <see cref="Palette"/>; lines that belong together share one.
/// </summary>
internal sealed record Line(string Name, int Colour, Stroke Stroke, IReadOnlyList<Point> Points)
{
    /// <summary>Mean accuracy per round in percent, up to the shortest run.</summary>
    public static Line OfRuns(string name, int colour, Stroke stroke, IReadOnlyCollection<IReadOnlyList<double>> runs) =>
        new(
            name,
            colour,
            stroke,
            [
                .. Enumerable
                    .Range(0, runs.Select(r => r.Count).DefaultIfEmpty().Min())
                    .Select(round => Point.MeanOf(round + 1, [.. runs.Select(r => 100 * r[round])])),
            ]
        );
}
