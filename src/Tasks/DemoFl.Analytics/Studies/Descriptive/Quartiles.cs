using DemoFl.Protocol;

namespace DemoFl.Analytics.Studies;

/// <summary>An estimate of a quartile, in a range that holds the true one.</summary>
/// <param name="Value">The estimate. From exact counts, it is the range's upper end.</param>
/// <param name="From">The lower end, or minus infinity.</param>
/// <param name="To">The upper end, or infinity.</param>
internal readonly record struct Quartile(double Value, double From, double To)
{
    /// <summary>For an estimate from noisy counts, its largest known error; null if the counts are exact.</summary>
    public double? Error { get; init; }
}

/// <summary>A group's three quartiles. Each is printed as a number if enough of its digits are known, and otherwise as a range.</summary>
/// <param name="all">The first quartile, the median and the third quartile.</param>
/// <param name="step">The step of the grid to which their values are rounded up.</param>
/// <param name="deviation">The group's standard deviation.</param>
internal sealed class Quartiles(Quartile[] all, double step, double deviation)
{
    private const int FewestDigits = 3;

    /// <summary>The digits that a double holds. Larger numbers are printed with an exponent.</summary>
    private const int MostDigits = 15;

    /// <summary>The interquartile range spans at least this many units of the last printed digit.</summary>
    private const int UnitsInSpread = 20;

    /// <summary>A noisy estimate is printed as a number if its error is within these shares of its size and of the spread.</summary>
    private const double ShareOfSize = 0.1,
        ShareOfSpread = 1 / 3.0;

    public IReadOnlyList<Quartile> All => all;

    public double Step => step;

    public bool HasRange => Array.Exists(all, IsRange);

    /// <summary>The median, and the other two in brackets.</summary>
    public override string ToString() => $"{TextOf(all[1])} [{TextOf(all[0])}, {TextOf(all[2])}]";

    /// <summary>Whether too little is known of a quartile to print it as one number.</summary>
    public bool IsRange(Quartile quartile)
    {
        if (quartile.From == quartile.To)
        {
            return false;
        }

        return quartile.Error is { } error ? error > ToleranceOf(quartile, error) : !RoundsToOneNumber(quartile);
    }

    private static int MagnitudeOf(double value) => (int)Math.Floor(Math.Log10(Math.Abs(value)));

    /// <summary>The smallest absolute value in a quartile's range.</summary>
    private static double SizeOf(Quartile quartile) => Math.Abs(Math.Clamp(0, quartile.From, quartile.To));

    private static string InFull(double value) => NumberText.Trimmed(value, MostDigits - 1);

    private static string RangeOf(Quartile quartile) =>
        (quartile.From, quartile.To) switch
        {
            (double.NegativeInfinity, double.PositiveInfinity) => "-",
            (double.NegativeInfinity, var to) => $"<={InFull(to)}",
            (var from, double.PositiveInfinity) => $">={InFull(from)}",
            var (from, to) => $"{InFull(from)}..{InFull(to)}",
        };

    /// <summary>The last digit is the first one that the error can change.</summary>
    private static string Approximately(double value, double error)
    {
        if (error == 0)
        {
            return $"~{InFull(value)}";
        }

        double unit = Math.Pow(10, MagnitudeOf(error * (1 + 1e-9)));
        return $"~{InFull(Math.Round(value / unit) * unit)}";
    }

    /// <summary>A value that is known in full loses its trailing zeros. Halfway between two roundings, it keeps its last digit.</summary>
    private static string Exactly(double value, int digits)
    {
        string inFull = InFull(value);
        bool isShort = NumberText.Trimmed(value, digits) == inFull;
        bool isHalfway = NumberText.Trimmed(value, digits + 1) == inFull && inFull.Split('e')[0].EndsWith('5');
        return isShort || isHalfway ? inFull : NumberText.Of(value, digits);
    }

    private string TextOf(Quartile quartile)
    {
        if (IsRange(quartile))
        {
            return RangeOf(quartile);
        }

        if (quartile.From == quartile.To)
        {
            return quartile.Value == 0 ? "0" : Exactly(quartile.Value, DigitsOf(quartile.Value));
        }

        if (quartile.Error is { } error)
        {
            return Approximately(quartile.Value, error);
        }

        return NumberText.Of(quartile.Value, DigitsOf(SizeOf(quartile)));
    }

    /// <summary>An interquartile range. The standard deviation stands in if ties make that nearly 0.</summary>
    private double SpreadOf(double first, double third) => Math.Max(third - first, deviation / 100);

    /// <summary>Three significant digits, and more if the integer part has more, or if the quartiles are close to each other.</summary>
    private int DigitsOf(double size)
    {
        int magnitude = MagnitudeOf(size);
        int ofInteger = magnitude < MostDigits ? magnitude + 1 : 0;
        double spread = SpreadOf(all[0].To, all[2].From);
        int ofSpread = 1 + magnitude - MagnitudeOf(spread / UnitsInSpread);
        return Math.Clamp(Math.Max(ofInteger, ofSpread), FewestDigits, MostDigits);
    }

    private bool RoundsToOneNumber(Quartile quartile)
    {
        double size = SizeOf(quartile);
        if (size == 0)
        {
            return false;
        }

        // An end that is exactly halfway is rounded up, whatever its binary error. The quartile itself lies above the lower end.
        double half = 0.5 + 1e-6;
        double unit = Math.Pow(10, 1 + MagnitudeOf(size) - DigitsOf(size));
        return Math.Floor((quartile.From / unit) + half) == Math.Floor((quartile.To / unit) + half);
    }

    /// <summary>A quartile has no size of its own if it may be a tie at 0, or if the column is centred near 0.</summary>
    private double ToleranceOf(Quartile quartile, double error)
    {
        double ofSpread = ShareOfSpread * SpreadOf(all[0].Value, all[2].Value);
        bool isCentred = all[0].Value < 0 && all[2].Value > 0;
        if (isCentred || quartile.To == 0)
        {
            return ofSpread;
        }

        return Math.Min(ofSpread, ShareOfSize * (Math.Abs(quartile.Value) - error));
    }
}
