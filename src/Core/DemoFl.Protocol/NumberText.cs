using System.Globalization;

namespace DemoFl.Protocol;

/// <summary>Formats reported figures by significant digits, in the invariant culture. Only zero is shown as 0; infinity is Inf.</summary>
internal static class NumberText
{
    /// <summary>A measurement with its trailing zeros: 0.5000, 356.5, 1.200e-07. Integer digits below 1e15 are all shown.</summary>
    /// <param name="value">The number.</param>
    /// <param name="digits">Significant digits, 1 to 15.</param>
    public static string Of(double value, int digits = 4) => Format(value, digits, '0');

    /// <summary>Like <see cref="Of"/>, without trailing zeros.</summary>
    public static string Trimmed(double value, int digits = 4) => Format(value, digits, '#');

    /// <summary>A share as a percentage. Only 1 is shown as 100 %.</summary>
    public static string Percent(double share, int digits = 4)
    {
        int nines = share is > 0 and < 1 ? (int)Math.Ceiling(-Math.Log10(2 * (1 - share)) + 1e-6) : 0;
        return $"{Of(100 * share, Math.Clamp(nines, digits, 15))} %";
    }

    private static string Format(double value, int digits, char place)
    {
        var culture = CultureInfo.InvariantCulture;
        if (value == 0 || !double.IsFinite(value))
        {
            return value == 0 ? "0" : value.ToString(culture).Replace("Infinity", "Inf", StringComparison.Ordinal);
        }

        // The exponent is read after rounding, which turns 9.9996 into 10.00.
        string scientific = value.ToString($"0.{new string(place, digits - 1)}e+00", culture);
        int exponent = int.Parse(scientific.AsSpan(scientific.IndexOf('e', StringComparison.Ordinal) + 1), culture);
        return exponent is < -4 or >= 15
            ? scientific
            : value.ToString($"0.{new string(place, Math.Max(0, digits - 1 - exponent))}", culture);
    }
}
