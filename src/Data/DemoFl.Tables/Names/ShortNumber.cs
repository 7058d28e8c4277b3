using System.Globalization;

namespace DemoFl.Tables;

/// <summary>Rounds to 15 significant digits for display: 0.2, not 0.20000000000000001.</summary>
internal static class ShortNumber
{
    public static double Of(double number) =>
        double.Parse(number.ToString("G15", CultureInfo.InvariantCulture), CultureInfo.InvariantCulture);
}
