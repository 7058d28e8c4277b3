using System.Collections.Immutable;
using System.Globalization;

namespace DemoFl.Tables;

/// <summary>The categories of a date's components.</summary>
internal static class DateLevels
{
    private static readonly ImmutableArray<string> Weekdays = [.. Enumerable.Range(1, 7).Select(day => $"{(DayOfWeek)(day % 7)}")],
        Months = [.. Enumerable.Range(1, 12).Select(CultureInfo.InvariantCulture.DateTimeFormat.GetMonthName)],
        Hours = [.. Enumerable.Range(0, 24).Select(hour => string.Create(CultureInfo.InvariantCulture, $"{hour}:00"))];

    /// <summary>Category names in order; empty for the day, which is numeric.</summary>
    public static ImmutableArray<string> Of(DatePart part) =>
        part switch
        {
            DatePart.Weekday => Weekdays,
            DatePart.Month => Months,
            DatePart.Hour => Hours,
            _ => [],
        };

    /// <summary>The index of a date's category.</summary>
    /// <param name="part">Any component but the day.</param>
    /// <param name="days">Days since 1970, with the time as a fraction.</param>
    public static int PlaceOf(DatePart part, double days)
    {
        // A fraction of a day is inexact: without rounding, 02:00 would fall just inside hour 1.
        long milliseconds = (long)Math.Round(days * TimeSpan.MillisecondsPerDay);
        var date = DateTimeOffset.FromUnixTimeMilliseconds(Math.Min(milliseconds, DateTimeOffset.MaxValue.ToUnixTimeMilliseconds()));
        return part switch
        {
            DatePart.Weekday => ((int)date.DayOfWeek + 6) % 7,
            DatePart.Month => date.Month - 1,
            _ => date.Hour,
        };
    }
}
