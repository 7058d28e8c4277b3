using System.Globalization;

namespace DemoFl.Tables;

/// <summary>Appends a typed value (Excel, Parquet, SQL) to a row, so that it parses to the same number as its text would.</summary>
internal static class CellValue
{
    /// <summary>From this magnitude on, a double is formatted with an exponent but an integer is not.</summary>
    private const double MaxInteger = 1e15;

    /// <summary>Maximum significant decimal places of a float, except for tiny values.</summary>
    private const int MaxDecimals = 12;

    /// <param name="row">Receives the cell.</param>
    /// <param name="value">The value from the format's library; null if missing.</param>
    public static void Add<T>(Row row, T value)
    {
        switch (value)
        {
            case double number when double.IsFinite(number):
                row.Add(number);
                break;
            case float number when TryWiden(number, out double widened):
                row.Add(widened);
                break;
            case long number when Math.Abs((double)number) < MaxInteger:
                row.Add(number);
                break;
            case int number:
                row.Add(number);
                break;
            case short number:
                row.Add(number);
                break;
            case byte number:
                row.Add(number);
                break;
            case TimeSpan time:
                row.AddDuration(time.TotalSeconds);
                break;
            case Seconds seconds:
                row.AddDuration(seconds.Value);
                break;
            case decimal or float:
                row.AddDecimal(Text(value));
                break;
            default:
                row.Add(Text(value));
                break;
        }
    }

    /// <summary>Adds a decimal of any precision. A short one keeps its digits, which may be an identifier or a category.</summary>
    public static void AddDecimal(Row row, string digits)
    {
        const int MaxDigitsKept = 40;
        if (digits.Length <= MaxDigitsKept)
        {
            row.AddDecimal(NumberParser.Unmistakable(digits));
        }
        else
        {
            Add(row, double.Parse(digits, CultureInfo.InvariantCulture));
        }
    }

    /// <summary>An SQL interval in seconds, as PostgreSQL's <c>EXTRACT(EPOCH ...)</c>: a year has 365.25 days, a month 30.</summary>
    public static double IntervalSeconds(long months, long days, long microseconds) =>
        (double)((((months / 12 * 365.25m) + (months % 12 * 30) + days) * TimeSpan.SecondsPerDay) + (microseconds / 1e6m));

    private static string Text<T>(T value) =>
        value switch
        {
            decimal number => NumberParser.Unmistakable(number.ToString(CultureInfo.InvariantCulture)),
            DateTime time => time.ToString(
                time.TimeOfDay == TimeSpan.Zero ? "yyyy-MM-dd" : "yyyy-MM-dd HH:mm:ss.FFFFFFF",
                CultureInfo.InvariantCulture
            ),
            float number => NumberParser.Unmistakable(number.ToString("R", CultureInfo.InvariantCulture)),
            _ => Convert.ToString(value, CultureInfo.InvariantCulture) ?? "",
        };

    /// <summary>Widens a float by its shortest decimal representation: 0.1, not 0.10000000149.</summary>
    private static bool TryWiden(float number, out double widened)
    {
        // The product is exact and the division correctly rounded, so this equals parsing the decimal text.
        double power = 1;
        for (int decimals = 0; decimals <= MaxDecimals; decimals++, power *= 10)
        {
            widened = Math.Round(number * power) / power;
            if ((float)widened == number)
            {
                return Math.Abs(number) < MaxInteger;
            }
        }

        widened = 0;
        return false;
    }

    /// <summary>A finite duration or time of day.</summary>
    public readonly record struct Seconds(double Value);
}
