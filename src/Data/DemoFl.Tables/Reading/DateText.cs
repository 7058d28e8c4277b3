using System.Globalization;
using System.Text.RegularExpressions;

namespace DemoFl.Tables;

/// <summary>
/// A parsed date with optional time, its year first or last. With the year last, dots imply day-first; other separators allow both orders.
/// A time zone or offset is dropped: the local time decides the weekday and the hour.
/// </summary>
internal readonly partial record struct DateText(int Year, int First, int Second, TimeSpan Time, bool IsDayFirst)
{
    private const int MaxChars = 80;
    private const RegexOptions Options = RegexOptions.ExplicitCapture | RegexOptions.IgnoreCase | RegexOptions.CultureInvariant;

    /// <summary>Whether the day comes first only by the convention for dots, as in 03.05.2021.</summary>
    public bool IsDotted { get; private init; }

    /// <summary>Whether day-first and month-first give different valid dates.</summary>
    public bool MayBeEither => !IsDayFirst && First <= 12 && Second <= 12 && First != Second;

    /// <summary>Whether the month comes first; null if this date is inconclusive.</summary>
    public bool? MonthFirst
    {
        get
        {
            if (IsDayFirst || First is > 12 and <= 31)
            {
                return false;
            }

            return Second is > 12 and <= 31 ? true : null;
        }
    }

    /// <summary>Parses text; null if it is not a date.</summary>
    public static DateText? Read(string text)
    {
        text = Digits.ToAscii(text);
        if (text.Length is < 8 or > MaxChars)
        {
            return null;
        }

        if (IsIsoTimestamp(text) && TimeSpan.TryParseExact(text.AsSpan(11), "c", CultureInfo.InvariantCulture, out var clock))
        {
            return OfNumbers(text[..10], clock);
        }

        if (OfNumbers(text, TimeSpan.Zero) is { } date)
        {
            return date;
        }

        if (Split(text) is not var (day, time))
        {
            return null;
        }

        return OfNumbers(day, time) ?? OfMonthName(day, time);
    }

    /// <summary>Whether text looks like a date with a two-digit year, which only a <see cref="DateFormat"/> can resolve.</summary>
    public static bool HasShortYear(string text)
    {
        if (text.Length > MaxChars || Split(text) is not var (day, _) || !ShortYear().IsMatch(day))
        {
            return false;
        }

        string withCentury = day.Insert(day.Length - 2, "20");
        return Read(withCentury)?.Days(monthFirst: false) is not null;
    }

    /// <summary>Whether text has the length and the separators of <c>2021-05-03 14:30:00</c>, with a blank or a T.</summary>
    private static bool IsIsoTimestamp(string text)
    {
        if (text.Length != 19)
        {
            return false;
        }

        bool hasDate = text[4] == '-' && text[7] == '-';
        bool hasTime = text[13] == ':' && text[16] == ':';
        return hasDate && hasTime && text[10] is ' ' or 'T';
    }

    /// <summary>Separates the day from the time; null if the time is invalid.</summary>
    private static (string Day, TimeSpan Time)? Split(string text)
    {
        if (TimePart().Match(text) is not { Success: true, Groups: var parts } match)
        {
            return (text, TimeSpan.Zero);
        }

        string minute = parts["m"].Value.PadLeft(2, '0');
        string second = parts["s"].Value.PadLeft(2, '0');
        string clock = $"{parts["h"]}:{minute}:{second}{parts["f"]}{parts["half"]}";
        if (DurationCell.Seconds(clock) is not ({ } seconds and <= DurationCell.SecondsPerDay))
        {
            return null;
        }

        string day = text[..match.Index] + parts["year"].Value;
        return (day, TimeSpan.FromTicks((long)(seconds * TimeSpan.TicksPerSecond)));
    }

    private static DateText? OfMonthName(string day, TimeSpan time)
    {
        if (NamedMonth().Match(Accents.Composed(day)) is not { Success: true, Groups: var parts })
        {
            return null;
        }

        int Part(string name) => int.Parse(parts[name].ValueSpan, CultureInfo.InvariantCulture);
        return MonthNames.Find(parts["b"].Value) is > 0 and var month
            ? new DateText(Part("y"), Part("d"), month, time, IsDayFirst: true)
            : null;
    }

    private static DateText? OfNumbers(string day, TimeSpan time)
    {
        if (day.Length == 8 && int.TryParse(day, NumberStyles.None, CultureInfo.InvariantCulture, out int digits))
        {
            return new DateText(digits / 10_000, digits % 100, digits / 100 % 100, time, IsDayFirst: true);
        }

        char between = day.FirstOrDefault(letter => letter is '-' or '/' or '.');
        string[] parts = day.Split(between, StringSplitOptions.TrimEntries);
        if (between == default || parts.Length != 3 || !Array.TrueForAll(parts, IsShortInteger))
        {
            return null;
        }

        int[] numbers = [.. parts.Select(p => int.Parse(p, CultureInfo.InvariantCulture))];
        if (parts[0].Length == 4)
        {
            return new DateText(numbers[0], numbers[2], numbers[1], time, IsDayFirst: true);
        }

        if (parts[2].Length == 4)
        {
            return new DateText(numbers[2], numbers[0], numbers[1], time, between == '.') { IsDotted = between == '.' };
        }

        return null;
    }

    private static bool IsShortInteger(string text) => text.Length is > 0 and <= 4 && text.All(char.IsAsciiDigit);

    /// <summary>Days since 1970; null where the calendar has no such day.</summary>
    public double? Days(bool monthFirst)
    {
        var (day, month) = monthFirst || (!IsDayFirst && Second > 12) ? (Second, First) : (First, Second);
        bool hasMonth = Year is >= 1 and <= 9999 && month is >= 1 and <= 12;
        if (!hasMonth || day < 1 || day > DateTime.DaysInMonth(Year, month))
        {
            return null;
        }

        // 24:00 is the next day, which the last year may not have.
        if (Year == 9999 && Time.Days != 0)
        {
            return null;
        }

        var sinceEpoch = new DateTime(Year, month, day) - DateTime.UnixEpoch + Time;
        return sinceEpoch.TotalDays;
    }

    [GeneratedRegex(
        @"(?<=[0-9])((,?\s+(at )?|[T:_])(?<h>[0-9]{1,2})(:(?<m>[0-9]{1,2})(:(?<s>[0-9]{1,2})(?<f>[.,][0-9]{1,9})?)?|(?=\s?[ap]\.?m))"
            + @"|T(?<h>[0-9]{2})((?<m>[0-9]{2})(?<s>[0-9]{2})?)?)(\s?(?<half>[ap]\.?m\.?))?"
            + @"(\s?(Z|UTC|Uhr|MES?Z|MSK|[A-Z]{1,4}T))?(\s?[-+][0-9]{1,2}(:?[0-9]{2}){0,2})?"
            + @"(\s?\[?[A-Z]+/[A-Z_/]+\]?| UTC| [A-Z]{1,4}T| \([A-Z ]+\))?(?<year> [0-9]{4})?$",
        Options
    )]
    private static partial Regex TimePart();

    [GeneratedRegex(
        @"^(\p{L}{2,10}\.?,? )??((?<d>[0-9]{1,2})(st|nd|rd|th|er)?( de | of |[-./ ]*)(?<b>\p{L}+)( de |[-./, ]*)(?<y>[0-9]{4})"
            + @"|(?<b>\p{L}+)[-./ ]*(?<d>[0-9]{1,2})(st|nd|rd|th)?[-./, ]+(?<y>[0-9]{4})"
            + @"|(?<y>[0-9]{4})[-./ ]*(?<b>\p{L}+)[-./ ]*(?<d>[0-9]{1,2}))$",
        Options
    )]
    private static partial Regex NamedMonth();

    [GeneratedRegex(@"^([0-9]{1,2}([-/][0-9]{1,2}[-/]|[- ]?\p{L}+[- ]?)|[0-9]{2}\.[0-9]{2}\.)[0-9]{2}$", Options)]
    private static partial Regex ShortYear();
}
