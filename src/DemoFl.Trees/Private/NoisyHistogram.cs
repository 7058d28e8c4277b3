using DemoFl.Tables;

namespace DemoFl.Trees;

/// <summary>
/// A numeric column's distribution, from noisy counts in equal cells between the schema's bounds. Public bounds are often far too wide, and
/// thresholds drawn uniformly between them would miss the data. Immutable.
/// </summary>
internal sealed class NoisyHistogram
{
    public const int Cells = 32;

    /// <summary>A count within this many standard deviations of zero is taken for noise.</summary>
    private const double Significance = 2.5;

    private readonly double[] _shares;
    private readonly double _minimum;
    private readonly double _width;

    /// <param name="field">The column.</param>
    /// <param name="counts">The noisy counts. If none is significant, the distribution is uniform.</param>
    /// <param name="deviation">The standard deviation of their noise.</param>
    public NoisyHistogram(SchemaField field, double[] counts, double deviation)
    {
        double[] kept = Array.ConvertAll(counts, count => Math.Max(0, count - (Significance * deviation)));
        double all = kept.Sum();
        _shares = Array.ConvertAll(kept, count => all > 0 ? count / all : 1.0 / Cells);
        (_minimum, _width) = (field.Minimum!.Value, WidthOf(field));
        double centre = _shares.Select((share, cell) => share * (cell + 0.5)).Sum();
        double variance = _shares.Select((share, cell) => share * (cell + 0.5 - centre) * (cell + 0.5 - centre)).Sum();
        (Mean, Deviation) = (_minimum + (centre * _width), Math.Sqrt(variance + (1.0 / 12)) * _width);
    }

    public double Mean { get; }

    /// <summary>The column's standard deviation, with values spread evenly within each cell.</summary>
    public double Deviation { get; }

    public static int CellOf(SchemaField field, float value) =>
        Math.Clamp((int)((value - field.Minimum!.Value) / WidthOf(field)), 0, Cells - 1);

    public double Quantile(double share)
    {
        int cell = 0;
        for (; cell < Cells && share >= _shares[cell]; cell++)
        {
            share -= _shares[cell];
        }

        return _minimum + ((cell < Cells ? cell + (share / _shares[cell]) : Cells) * _width);
    }

    private static double WidthOf(SchemaField field) => (field.Maximum!.Value - field.Minimum!.Value) / Cells;
}
