using System.Collections.Immutable;
using DemoFl.Learning;

namespace DemoFl.Ledger;

/// <summary>
/// Standardises the columns that a schema's bounds have scaled to [-1, 1], where they are often nearly constant. In the first block of a
/// ledger that <see cref="LedgerTerms.Standardises"/>, each vector has a party's coarse means and standard deviations. Their medians are
/// the scales. They stay within the honest values if most of the parties that report a column are honest.
/// </summary>
internal sealed record ColumnScales(ImmutableArray<(int Column, double Centre, double Spread)> Columns)
{
    public static readonly ColumnScales None = new([]);

    /// <summary>A coordinate is a mean in units of 2^-32, followed by a code c in six bits for the standard deviation 2^(1 - c).</summary>
    private const int MeanBits = 32,
        CodeBits = 6,
        MaxCode = (1 << CodeBits) - 1;

    /// <summary>A smaller spread is below the precision of float32: the column is constant at most parties.</summary>
    private const double MinSpread = 1.0 / (1 << 24);

    /// <summary>A party's vector for the first block. Coordinates are 0 for other parameters, and for columns without values.</summary>
    public static double[] VectorOf(LedgerTerms terms, Dataset examples)
    {
        double[] vector = new double[terms.Length];
        foreach (int column in terms.BoundedColumns)
        {
            var all = Enumerable.Range(0, examples.Count).Select(row => examples.FeaturesOf(row)[column]);
            var observed = all.Where(value => !PublicBounds.IsImputed(value));
            double[] values = [.. observed.Select(value => Math.Clamp(value, -1.0, 1.0))];
            if (values.Length == 0)
            {
                continue;
            }

            double mean = values.Average();
            double deviation = Math.Sqrt(values.Average(value => (value - mean) * (value - mean)));
            int code = (int)Math.Clamp(1 - Math.Round(Math.Log2(deviation)), 1, MaxCode);
            double grid = Math.ScaleB(1, 1 - code) / 8;
            long centre = (long)Math.ScaleB(Math.Round(mean / grid) * grid, MeanBits);
            vector[column] = ((centre << CodeBits) + code) / VectorUnits.OfGradient;
        }

        return vector;
    }

    /// <summary>The scales from the first block, and the indices of its vectors that do not have the form of statistics.</summary>
    public static (ColumnScales Scales, int[] LeftOut) Of(LedgerTerms terms, ImmutableArray<long>[] vectors)
    {
        int[] leftOut = [.. Enumerable.Range(0, vectors.Length).Where(IsMalformed)];
        var valid = vectors.Where((_, i) => !leftOut.Contains(i)).ToArray();
        var columns = terms.BoundedColumns.Select(column => ScaleOf(column, valid));
        return (new ColumnScales([.. columns]), leftOut);

        bool IsMalformed(int i) => vectors[i].AsSpan()[terms.Columns..].ContainsAnyExcept(0);
    }

    /// <summary>The scales of one party's rows alone, for its own evaluation.</summary>
    public static ColumnScales OfOwnRows(LedgerTerms terms, Dataset examples) =>
        Of(terms, [ImmutableArray.Create(VectorUnits.Of(VectorOf(terms, examples)))]).Scales;

    /// <summary>Writes a row's model inputs. A missing number becomes the centre.</summary>
    public void Apply(ReadOnlySpan<float> features, Span<double> inputs)
    {
        for (int i = 0; i < features.Length; i++)
        {
            inputs[i] = features[i];
        }

        foreach (var (column, centre, spread) in Columns)
        {
            inputs[column] = PublicBounds.IsImputed(features[column]) ? 0 : (features[column] - centre) / spread;
        }
    }

    private static (int Column, double Centre, double Spread) ScaleOf(int column, ImmutableArray<long>[] vectors)
    {
        var parties = vectors.Select(vector => vector[column]).Where(value => value != 0).Select(Decode).ToArray();
        if (parties.Length == 0)
        {
            return (column, 0, 1);
        }

        double centre = Median(parties.Select(p => p.Mean));
        double spread = Median(parties.Select(p => SpreadAround(centre, p.Mean, p.Deviation)));
        return (column, centre, spread < MinSpread ? 1 / AdaptiveStep.BoundWidth : spread);
    }

    /// <summary>The root mean square distance of a party's values from the centre.</summary>
    private static double SpreadAround(double centre, double mean, double deviation)
    {
        double offset = mean - centre;
        return Math.Sqrt((deviation * deviation) + (offset * offset));
    }

    private static (double Mean, double Deviation) Decode(long value)
    {
        double mean = Math.ScaleB(value >> CodeBits, -MeanBits);
        int code = (int)(value & MaxCode);
        return (Math.Clamp(mean, -1, 1), Math.ScaleB(1, 1 - code));
    }

    private static double Median(IEnumerable<double> values)
    {
        double[] sorted = [.. values.Order()];
        return (sorted[(sorted.Length - 1) / 2] + sorted[sorted.Length / 2]) / 2;
    }
}
