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
    public bool IsScale =>
        Distinct > 1 && Array.TrueForAll(_numbers, n => n.Value == Math.Floor(n.Value)) && Distinct >= 0.8 * (Highest - Lowest + 1);

    /// <summary>Whether the values are evenly spaced.</summary>
    public bool IsEven => Distinct < 3 || Steps() is var steps && steps.All(s => Math.Abs(s - steps[0]) <= 1e-9 * Math.Abs(steps[0]));

    public NumberSpread Converted(Func<double, double> convert) => new(_numbers.Select(n => (convert(n.Value), n.Count)));

    public NumberSpread Without(IReadOnlyCollection<double> values) => new(_numbers.Where(n => !values.Contains(n.Value)));

    /// <summary>Whether a value is an outlier: outside the range by at least the interquartile range and ten median steps.</summary>
    public bool IsFar(double value) => IsBeyondMiddle(value) && GapTo(value) >= FarSteps * Step();

    /// <summary>Whether a value is outside the range by at least the interquartile range.</summary>
    public bool IsBeyondMiddle(double value) => GapTo(value) is > 0 and var gap && gap >= InterquartileRange();

    /// <summary>Whether the quantity is strictly positive, so that zero would be an outlier.</summary>
    public bool ExcludesZero => Distinct >= FewNumbers && Lowest > 0 && IsFar(0);

    /// <summary>
    /// Whether a value above a bound continues a long right tail, as of claims or waiting times: on a logarithmic scale it is at most two
    /// interquartile ranges above the bound.
    /// </summary>
    public bool IsInTail(double value, double bound)
    {
        var positive = new NumberSpread(_numbers.Where(n => n.Value > 0));
        return positive.Distinct >= FewNumbers
            && Highest > 4 * positive.Quantile(0.5)
            && value > bound
            && value <= bound * Math.Pow(positive.Quantile(0.75) / positive.Quantile(0.25), 2);
    }

    /// <summary>The mean and the population standard deviation.</summary>
    public (double Mean, double Deviation) Moments()
    {
        double count = _numbers.Sum(n => n.Count),
            mean = Lowest + _numbers.Sum(n => (n.Value - Lowest) * (n.Count / count));
        return (mean, Math.Sqrt(_numbers.Sum(n => (n.Value - mean) * (n.Value - mean) * (n.Count / count))));
    }

    /// <summary>Whether over half of the rows have zero, as in a column of costs or doses.</summary>
    public bool IsMostlyZero => 2 * _numbers.Where(n => n.Value == 0).Sum(n => n.Count) > _numbers.Sum(n => n.Count);

    private double GapTo(double value) => value < Lowest ? Lowest - value : value - Highest;

    private double InterquartileRange() => Quantile(0.75) - Quantile(0.25);

    /// <summary>Median gap between consecutive values.</summary>
    private double Step() => Distinct < 2 ? 0 : Steps().Order().ElementAt((Distinct - 1) / 2);

    private double[] Steps() => [.. _numbers.Zip(_numbers.Skip(1), (a, b) => b.Value - a.Value)];

    private double Quantile(double share)
    {
        double wanted = share * _numbers.Sum(n => n.Count);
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
