using DemoFl.Sdk;

namespace Quantiles;

/// <summary>Quantiles of the pooled rows, by bisection on counts. All searches share their calls.</summary>
internal static class ExactQuantiles
{
    /// <summary>Each call halves the range of the remaining doubles, so it finds one of a value's 64 bits.</summary>
    public const int Calls = 64;

    /// <summary>Each column's quantiles, interpolated linearly between two order statistics, as NumPy and R do by default.</summary>
    public static async Task<double[][]> FindAsync(Sites sites, string[] columns, double[] probabilities, long rows)
    {
        double[] positions = Array.ConvertAll(probabilities, probability => probability * (rows - 1));
        long[] ranks = [.. positions.SelectMany(RanksAround).Distinct()];
        var searches = columns.SelectMany(column => ranks.Select(rank => new Search(column, rank)));
        var found = await OrderStatisticsAsync(sites, [.. searches]);

        double Quantile(string column, double position)
        {
            double below = found[new(column, (long)Math.Floor(position))];
            double above = found[new(column, (long)Math.Ceiling(position))];
            return below + ((above - below) * (position % 1));
        }

        return Array.ConvertAll(columns, column => Array.ConvertAll(positions, position => Quantile(column, position)));
    }

    private static long[] RanksAround(double position) => [(long)Math.Floor(position), (long)Math.Ceiling(position)];

    /// <summary>The value of zero-based rank r is the smallest double that more than r rows do not exceed.</summary>
    private static async Task<Dictionary<Search, double>> OrderStatisticsAsync(Sites sites, Search[] searches)
    {
        string[] columns = Array.ConvertAll(searches, search => search.Column);
        long[] high = Array.ConvertAll(searches, _ => BitConverter.DoubleToInt64Bits(double.MaxValue));
        long[] low = Array.ConvertAll(high, key => -key);
        for (int call = 0; call < Calls; call++)
        {
            long[] middle = [.. low.Zip(high, Midpoint)];
            var total = await sites.SumAsync(
                "count_at_most",
                new() { ["columns"] = columns, ["thresholds"] = Array.ConvertAll(middle, ValueOf) }
            );
            long[] counts = total.Get<long[]>("counts");
            for (int i = 0; i < searches.Length; i++)
            {
                if (counts[i] > searches[i].Rank)
                {
                    high[i] = middle[i];
                }
                else
                {
                    low[i] = middle[i] + 1;
                }
            }
        }

        return searches.Zip(high.Select(ValueOf)).ToDictionary();
    }

    /// <summary>Rounds down. The sum of two keys can overflow 64 bits.</summary>
    private static long Midpoint(long low, long high) => (long)(((Int128)low + high) >> 1);

    /// <summary>Positive doubles are ordered like their bits, so a key is those bits with the value's sign.</summary>
    private static double ValueOf(long key) => Math.Sign(key) * BitConverter.Int64BitsToDouble(Math.Abs(key));

    private sealed record Search(string Column, long Rank);
}
