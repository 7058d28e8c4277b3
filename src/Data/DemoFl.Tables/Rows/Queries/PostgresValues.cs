using System.Globalization;
using Npgsql;
using NpgsqlTypes;

namespace DemoFl.Tables;

/// <summary>Converts the PostgreSQL types whose range or meaning .NET's types do not cover.</summary>
internal static class PostgresValues
{
    /// <summary>Type OIDs from <c>pg_type</c>. The server reports a domain as its base type.</summary>
    private const uint Date = 1082,
        Time = 1083,
        Timestamp = 1114,
        TimestampTz = 1184,
        Interval = 1186,
        TimeTz = 1266,
        Numeric = 1700;

    private const string TimestampFormat = "yyyy-MM-dd HH:mm:ss.FFFFFF";

    /// <summary>Whether to fetch a type as text, which has any precision, infinities and the session's time zone.</summary>
    public static bool IsFetchedAsText(uint type) => type is Numeric or Date or Timestamp or TimestampTz;

    /// <summary>Adds a non-null value to a row; false if its type needs no conversion.</summary>
    public static bool TryAdd(Row row, NpgsqlDataReader answer, int column)
    {
        switch (answer.GetDataTypeOID(column))
        {
            case Numeric:
                CellValue.AddDecimal(row, answer.GetString(column));
                return true;
            case Timestamp or TimestampTz:
                CellValue.Add(row, LocalTime(answer.GetString(column)));
                return true;
            case Time:
                CellValue.Add(row, answer.GetFieldValue<TimeSpan>(column));
                return true;
            case TimeTz:
                CellValue.Add(row, answer.GetFieldValue<DateTimeOffset>(column).TimeOfDay);
                return true;
            case Interval:
                CellValue.Add(row, Seconds(answer.GetFieldValue<NpgsqlInterval>(column)));
                return true;
            default:
                return false;
        }
    }

    /// <summary>Drops the offset from <c>2026-01-02 08:30:00+01</c>. Infinities and years outside 1 to 9999 stay text.</summary>
    private static object LocalTime(string text)
    {
        int offset = text.AsSpan().LastIndexOfAny('+', '-');
        var local = offset > text.IndexOf(':', StringComparison.Ordinal) && char.IsAsciiDigit(text[^1]) ? text.AsSpan(0, offset) : text;
        return DateTime.TryParseExact(local, TimestampFormat, CultureInfo.InvariantCulture, DateTimeStyles.None, out var time)
            ? time
            : text;
    }

    private static object Seconds(NpgsqlInterval interval) =>
        interval.Time switch
        {
            long.MaxValue => double.PositiveInfinity,
            long.MinValue => double.NegativeInfinity,
            _ => new CellValue.Seconds(CellValue.IntervalSeconds(interval.Months, interval.Days, interval.Time)),
        };
}
