using System.Globalization;
using System.Text.RegularExpressions;

namespace DemoFl.Tables;

/// <summary>Tells times of day and durations from dates. Excel stores all three as days; only the number format differs.</summary>
internal sealed partial class SheetTimes
{
    /// <summary>A larger number of days (27 years) is a timestamp whose date is hidden.</summary>
    private const int MaxDays = 10_000;

    private readonly Dictionary<string, bool> _isTime = [];

    /// <summary>Returns a time or duration in seconds, to Excel's precision of a millisecond; null for any other value.</summary>
    /// <param name="value">The value according to ExcelDataReader.</param>
    /// <param name="format">The cell's number format.</param>
    /// <param name="stored">The value in the sheet's XML.</param>
    public double? SecondsOf(object? value, string? format, string? stored)
    {
        if (value is TimeSpan duration)
        {
            return Math.Round(duration.TotalMilliseconds) / 1000;
        }

        if (value is not DateTime moment || format is null || !IsTime(format))
        {
            return null;
        }

        if (double.TryParse(stored, CultureInfo.InvariantCulture, out double days))
        {
            return Math.Abs(days) < MaxDays ? Math.Round(days * TimeSpan.MillisecondsPerDay) / 1000 : null;
        }

        // Strict workbooks store ISO 8601 text.
        return moment.TimeOfDay.TotalSeconds;
    }

    /// <summary>Quoted and escaped text, padding, and colours or locales in brackets.</summary>
    [GeneratedRegex("""("[^"]*")|[\\_*].|\[[^\]]*\]""", RegexOptions.ExplicitCapture)]
    private static partial Regex Literals();

    private bool IsTime(string format)
    {
        if (!_isTime.TryGetValue(format, out bool isTime))
        {
            var codes = Literals().Replace(format, "").AsSpan();
            isTime = codes.ContainsAny("hHsS") && !codes.ContainsAny("dDyY");
            _isTime[format] = isTime;
        }

        return isTime;
    }
}
