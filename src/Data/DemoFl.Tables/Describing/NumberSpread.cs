using System.Runtime.InteropServices;

namespace DemoFl.Tables;

/// <summary>An empirical distribution: sorted distinct values with their counts. Immutable.</summary>
internal sealed class NumberSpread
{
    /// <summary>Minimum number of distinct values for detecting an outlier.</summary>
    private const int FewNumbers = 10;

    /// <summary>Minimum gap to an outlier, in median steps between values.</summary>
    private const int FarSteps = 10;

    private readonly (double Value, long Count)[] _numbers;

    public NumberSpread(IEnumerable<(double Value, long Count)> numbers)
    {
        var counts = new Dictionary<double, long>();
        foreach (var (value, count) in numbers)
        {
            CollectionsMarshal.GetValueRefOrAddDefault(counts, value, out _) += count;
        }

        double[] values = [.. counts.Keys];
        Array.Sort(values);
        _numbers = Array.ConvertAll(values, value => (value, counts[value]));
    }

    public int Distinct => _numbers.Length;

    public double Lowest => _numbers[0].Value;

    public double Highest => _numbers[^1].Value;

    public IEnumerable<double> Values => _numbers.Select(n => n.Value);

    /// <summary>The values that occur in at least the given number of rows.</summary>
    public IEnumerable<double> InRows(long atLeast) => _numbers.Where(n => n.Count >= atLeast).Select(n => n.Value);

    /// <summary>Whether the values are integers that cover at least 80 % of their range.</summary>
    public bool IsScale => Distinct > 1 && HasOnlyIntegers && Distinct >= 0.8 * (Highest - Lowest + 1);

    /// <summary>Whether the values are evenly spaced.</summary>
    public bool IsEven
    {
        get
        {
            if (Distinct < 3)
            {
                return true;
            }

            double[] steps = Steps();
            double tolerance = 1e-9 * Math.Abs(steps[0]);
            return steps.All(step => Math.Abs(step - steps[0]) <= tolerance);
        }
    }

    private bool HasOnlyIntegers => Array.TrueForAll(_numbers, n => n.Value == Math.Floor(n.Value));

    private long Rows => _numbers.Sum(n => n.Count);

    public NumberSpread Converted(Func<double, double> convert) => new(_numbers.Select(n => (convert(n.Value), n.Count)));

    public NumberSpread Without(IReadOnlyCollection<double> values) => new(_numbers.Where(n => !values.Contains(n.Value)));

    /// <summary>Whether a value is an outlier: outside the range by at least the interquartile range and ten median steps.</summary>
    public bool IsFar(double value) => IsBeyondMiddle(value) && GapTo(value) >= FarSteps * Step();

    /// <summary>Whether a value is outside the range by at least the interquartile range.</summary>
    public bool IsBeyondMiddle(double value)
    {
        double gap = GapTo(value);
        return gap > 0 && gap >= InterquartileRange();
    }

    /// <summary>Whether the quantity is strictly positive, so that zero would be an outlier.</summary>
    public bool ExcludesZero => Distinct >= FewNumbers && Lowest > 0 && IsFar(0);

    /// <summary>
    /// Whether a value above a bound continues a long right tail, as of claims or waiting times: on a logarithmic scale it is at most two
    /// interquartile ranges above the bound.
    /// </summary>
    public bool IsInTail(double value, double bound)
    {
        var positive = new NumberSpread(_numbers.Where(n => n.Value > 0));
        bool hasLongTail = positive.Distinct >= FewNumbers && Highest > 4 * positive.Quantile(0.5);
        if (!hasLongTail)
        {
            return false;
        }

        double quartileRatio = positive.Quantile(0.75) / positive.Quantile(0.25);
        return value > bound && value <= bound * Math.Pow(quartileRatio, 2);
    }

    /// <summary>The mean and the population standard deviation.</summary>
    public (double Mean, double Deviation) Moments()
    {
        double rows = Rows;
        double meanAboveLowest = 0;
        foreach (var (value, count) in _numbers)
        {
            meanAboveLowest += (value - Lowest) * (count / rows);
        }

        double mean = Lowest + meanAboveLowest;
        double variance = 0;
        foreach (var (value, count) in _numbers)
        {
            variance += (value - mean) * (value - mean) * (count / rows);
        }

        return (mean, Math.Sqrt(variance));
    }

    /// <summary>Whether over half of the rows have zero, as in a column of costs or doses.</summary>
    public bool IsMostlyZero => 2 * _numbers.Where(n => n.Value == 0).Sum(n => n.Count) > Rows;

    private double GapTo(double value) => value < Lowest ? Lowest - value : value - Highest;

    private double InterquartileRange() => Quantile(0.75) - Quantile(0.25);

    /// <summary>Median gap between consecutive values.</summary>
    private double Step() => Distinct < 2 ? 0 : Steps().Order().ElementAt((Distinct - 1) / 2);

    private double[] Steps() => [.. Values.Zip(Values.Skip(1), (lower, higher) => higher - lower)];

    private double Quantile(double share)
    {
        double wanted = share * Rows;
        long seen = 0;
        foreach (var number in _numbers)
        {
            seen += number.Count;
            if (seen >= wanted)
            {
                return number.Value;
            }
        }

        throw new InvalidOperationException("A quantile needs a number, and a share of at most 1.");
    }
}
