using System.Numerics;
using DemoFl.Learning;

namespace DemoFl.Rounds;

/// <summary>Pooled count, mean and standard deviation of a column, derived from the aggregated count, sum and sum of squares.</summary>
/// <param name="Count">The number of non-missing values.</param>
/// <param name="Mean">The mean; 0 without values.</param>
/// <param name="Deviation">The population standard deviation (divisor n); 0 without values.</param>
internal readonly record struct ColumnMoments(long Count, double Mean, double Deviation)
{
    /// <summary>The length of one party's contribution in 64-bit words.</summary>
    public const int Words = 1 + (2 * ExactSum.Words);

    /// <summary>Writes one party's contribution.</summary>
    /// <param name="values">The column, with NaN for missing values.</param>
    /// <param name="words">The zeroed destination.</param>
    public static void Write(IEnumerable<double> values, Span<long> words)
    {
        var sum = default(ExactSum);
        var squares = default(ExactSum);
        foreach (double value in values)
        {
            if (!double.IsNaN(value))
            {
                words[0]++;
                sum.Add(value);
                squares.AddProduct(value, value);
            }
        }

        sum.Write(words[1..]);
        squares.Write(words[(1 + ExactSum.Words)..]);
    }

    /// <summary>Decodes the aggregate of all contributions.</summary>
    /// <exception cref="UnusableSumException">The count is negative.</exception>
    public static ColumnMoments Read(ReadOnlySpan<long> words)
    {
        BigInteger count = words[0],
            sum = ExactSum.Read(words[1..]),
            squares = ExactSum.Read(words[(1 + ExactSum.Words)..]);
        if (count.Sign <= 0)
        {
            return count.IsZero ? default : throw new UnusableSumException("the aggregated row count of a column is negative");
        }

        // n * sum x^2 - (sum x)^2, with the first term rescaled to the squared fixed-point unit of the second. Rounding can make it
        // slightly negative for a constant column.
        var unit = ExactSum.Whole(1);
        var spread = BigInteger.Max(0, (count * unit * squares) - (sum * sum));
        double mean = ExactSum.Ratio(sum, count * unit);
        double variance = ExactSum.Ratio(spread, count * count * unit * unit);
        return new ColumnMoments(words[0], mean, Math.Sqrt(variance));
    }
}
