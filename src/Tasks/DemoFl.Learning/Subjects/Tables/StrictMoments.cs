using DemoFl.Privacy;
using DemoFl.Tables;

namespace DemoFl.Learning;

/// <summary>
/// A party's moments of one column at level strict, in a single round. They are exact only if this party alone has m values that differ
/// from its mode. Fewer are withheld from the sums, and appear only in noisy counts.
/// </summary>
internal static class StrictMoments
{
    /// <summary>The least noise scale of a mean, in standard deviations. Noise for one row would not hide a site that joins.</summary>
    private const double MinShift = 0.05;

    /// <summary>The largest noise scale of the logarithm of a standard deviation, which must remain usable.</summary>
    private const double MaxStretch = 0.25;

    /// <summary>Laplace noise of scale 1, in steps of 1 / Denominator.</summary>
    private static readonly DiscreteLaplace Laplace = new(1, 1 << 16);

    /// <summary>Splits a column into the values to sum and those to withhold. A frequent mode stands in for the withheld ones.</summary>
    public static (double[] Summed, double[] Withheld) Split(double[] column, int least)
    {
        double[] values = Array.FindAll(column, value => !double.IsNaN(value));
        if (values.Length == 0 || values.Distinct().Skip(least).Any())
        {
            return (values, []);
        }

        var (mode, rows) = values.CountBy(value => value).MaxBy(value => (value.Value, value.Key));
        if (values.Length - rows >= least)
        {
            return (values, []);
        }

        if (rows >= least)
        {
            return (Array.ConvertAll(values, _ => mode), Array.FindAll(values, value => value != mode));
        }

        return ([], values);
    }

    /// <summary>The same by persons: m of them must have a value other than the mode, and one value is withheld for each.</summary>
    public static (double[] Summed, double[] Withheld) Split(double[] column, int least, Persons persons)
    {
        double[] values = Array.FindAll(column, value => !double.IsNaN(value));
        var cells = column.Index().Where(cell => !double.IsNaN(cell.Item));
        var byPerson = cells.ToLookup(cell => persons[cell.Index], cell => cell.Item);
        var constants = byPerson.Where(own => own.Min() == own.Max()).CountBy(own => own.First());
        var (mode, withOnlyMode) = constants.DefaultIfEmpty().MaxBy(value => (value.Value, value.Key));
        if (byPerson.Count - withOnlyMode >= least)
        {
            return (values, []);
        }

        if (withOnlyMode >= least)
        {
            var withheld = byPerson.SelectMany(own => own.Where(value => value != mode).Take(1));
            return (Array.ConvertAll(values, _ => mode), [.. withheld]);
        }

        return ([], [.. byPerson.Select(own => own.First())]);
    }

    /// <summary>Writes the support, the noisy count of withheld values and, without public bounds, their noisy magnitudes.</summary>
    public static void Screen(double[] summed, double[] withheld, RandomDraws draws, Span<long> words)
    {
        words[0] = Array.Exists(summed, value => value != 0) ? TablePreparation.FullSupport : 0;
        words[1] = withheld.Count(value => value != 0);
        foreach (double value in words.Length > 2 ? withheld : [])
        {
            words[2 + PowerOfTwoBins.PlaceOf(value)]++;
        }

        foreach (ref long count in words[1..])
        {
            count += SmallestCount.Noise.Draw(draws);
        }
    }

    /// <summary>
    /// Writes noisy moments. The sum's noise has twice the scale of the party's range for each of the most rows that one person has, which
    /// hides any person within that range.
    /// </summary>
    public static void WriteNoisy(double[] values, RandomDraws draws, Span<long> words, int mostRows = 1)
    {
        if (values.Length == 0)
        {
            return;
        }

        double mean = values.Average(),
            range = values.Max() - values.Min();
        double deviation = Math.Sqrt(values.Average(value => (value - mean) * (value - mean)));
        if (range > 0)
        {
            mean += Draw() * Math.Max(2 * range * mostRows / values.Length, MinShift * deviation);
            deviation *= Math.Exp(Draw() * Math.Clamp(Math.Pow(range / deviation, 2) * mostRows / values.Length, MinShift, MaxStretch));
        }

        int pairs = (int)Math.Max(1, (values.Length / 2) + SmallestCount.Noise.Draw(draws));
        ColumnMoments.Write(Enumerable.Repeat(mean - deviation, pairs).Concat(Enumerable.Repeat(mean + deviation, pairs)), words);

        double Draw() => (double)Laplace.Draw(draws) / Laplace.Denominator;
    }

    /// <summary>A rough centre and scale for a column whose withheld values are enough together; otherwise null.</summary>
    public static (double Center, double Scale)? Estimate(TablePreparation.Column column, long[] sum, SmallestCount least)
    {
        long[] words = sum[column.Screening];
        if (!least.IsReachedBy(words[1]))
        {
            return null;
        }

        // A mode that stood in for the withheld values is the better centre.
        var modes = ColumnMoments.Read(sum.AsSpan(column.Moments));
        if (column.Bounds is var (middle, half))
        {
            return (modes.Count > 0 ? modes.Mean : middle, half);
        }

        var counts = NumberGrid.Denoised(words[2..], least);
        var bins = counts.Select((rows, bin) => (Rows: rows, Middle: MiddleOf(bin))).ToList();

        // The median bin, because noise in one distant bin would dominate a mean.
        long total = bins.Sum(bin => bin.Rows);
        double median = Quartile(2, bins);
        double size = Quartile(3, bins.OrderBy(bin => Math.Abs(bin.Middle)));
        return total == 0 || size == 0 ? null : (modes.Count > 0 ? modes.Mean : median, Math.Abs(size));

        static double MiddleOf(int bin) => (PowerOfTwoBins.From(bin) + PowerOfTwoBins.To(bin)) / 2;

        double Quartile(int quarters, IEnumerable<(long Rows, double Middle)> ordered)
        {
            long below = 0;
            foreach (var bin in ordered)
            {
                below += bin.Rows;
                if (4 * below >= quarters * total)
                {
                    return bin.Middle;
                }
            }

            return 0;
        }
    }
}
