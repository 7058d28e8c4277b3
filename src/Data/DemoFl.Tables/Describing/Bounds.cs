namespace DemoFl.Tables;

/// <summary>
/// Infers a column's valid range. Bounds are wide and rounded, to fit other owners' data and hide individual extremes, but exclude
/// missing-value codes.
/// </summary>
internal static class Bounds
{
    private const double OldestPerson = 120;

    /// <summary>Maximum number of points on a rating scale.</summary>
    private const int LongestScale = 10;

    /// <summary>Larger values get no bounds, because widening could overflow.</summary>
    private const double MostBounded = 1e100;

    /// <summary>Powers of ten are not exact.</summary>
    private const double Tolerance = 1e-9;

    private static readonly string[] Shares = ["share", "rate", "ratio", "fraction", "proportion", "probability"];
    private static readonly double[] Steps = [1, 2, 5, 10];
    private static readonly double[] Codes = [9, 99, 999, 9_999, 99_999, 999_999];

    /// <param name="numbers">The values, without missing-value codes.</param>
    /// <param name="name">The column's name and unit.</param>
    public static (double? Minimum, double? Maximum) Of(NumberSpread numbers, UnitName name)
    {
        if (Math.Max(Math.Abs(numbers.Lowest), Math.Abs(numbers.Highest)) > MostBounded)
        {
            return (null, null);
        }

        string[] words = NameWords.Of(name.Bare);
        double low = numbers.Lowest,
            high = numbers.Highest;
        if (low >= 0 && high <= 100 && Unit.Find(name.Unit) is { Measures: "share", Size: 1 })
        {
            return (0, 100);
        }

        if (low >= 0 && high <= 1 && words.Intersect(Shares).Any())
        {
            return (0, 1);
        }

        bool isAgeInYears = words.Contains("age") && Unit.Find(name.Unit ?? "years") == Unit.Find("years");
        if (low >= 0 && high <= OldestPerson && isAgeInYears)
        {
            return (0, OldestPerson);
        }

        if (low < 0)
        {
            double most = Up(2 * Math.Max(-low, high));
            return (-Uncoded(most, -low, from: 9), Uncoded(most, high, from: 99));
        }

        if (numbers.IsScale && high < 30)
        {
            return (0, Up(numbers.Distinct <= LongestScale ? high : 1.5 * high));
        }

        if (numbers.ExcludesZero)
        {
            return (Down(low / 3), Uncoded(Up(2 * high), high, from: 99));
        }

        return (0, high == 0 ? null : Uncoded(Up(5 * high), high, from: 99));
    }

    /// <summary>Lowers a bound below the first missing-value code that is well beyond the observed extreme.</summary>
    private static double Uncoded(double bound, double extreme, double from)
    {
        foreach (double code in Codes)
        {
            if (code >= from && code >= 1.5 * extreme && code <= bound)
            {
                return 0.8 * (code + 1);
            }
        }

        return bound;
    }

    /// <summary>Rounds up to 1, 2 or 5 times a power of ten.</summary>
    private static double Up(double number)
    {
        double ten = TenBelow(number);
        return ShortNumber.Of(Steps.Select(n => n * ten).First(n => n >= number * (1 - Tolerance)));
    }

    /// <summary>Rounds down to 1, 2 or 5 times a power of ten.</summary>
    public static double Down(double number)
    {
        double ten = TenBelow(number);
        return ShortNumber.Of(Steps.Select(n => n * ten).Last(n => n <= number * (1 + Tolerance)));
    }

    /// <summary>Rounds down to a power of ten.</summary>
    private static double TenBelow(double number) => Math.Pow(10, Math.Floor(Math.Log10(number)));
}
