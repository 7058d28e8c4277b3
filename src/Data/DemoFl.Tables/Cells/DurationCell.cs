using System.Globalization;
using System.Text.RegularExpressions;

namespace DemoFl.Tables;

/// <summary>Parses durations and times of day: 01:30:00, 1:30 PM, pandas' "2 days 01:30:00" and ISO 8601's PT1H30M.</summary>
internal static partial class DurationCell
{
    public const int SecondsPerDay = 86_400;

    private const RegexOptions Options = RegexOptions.ExplicitCapture | RegexOptions.IgnoreCase | RegexOptions.CultureInvariant;

    /// <summary>The exact seconds; null for other text. Two numbers are hours and minutes.</summary>
    public static decimal? Seconds(string text)
    {
        var match = (text.Contains(':', StringComparison.Ordinal) ? Clock() : Iso()).Match(text);
        if (!match.Success)
        {
            return null;
        }

        decimal hours = Part(match, "h");
        if (match.Groups["half"] is { Success: true } half)
        {
            if (hours > 12)
            {
                return null;
            }

            hours = (hours % 12) + (half.Value is "p" or "P" ? 12 : 0);
        }

        // Days that are spelt out have their own sign: "-1 days +23:00:00" is minus one hour.
        decimal days = (7 * Part(match, "w")) + Part(match, "d");
        decimal seconds = (days * SecondsPerDay) + (hours * 3_600) + (Part(match, "m") * 60) + Part(match, "s");
        return (Part(match, "days") * SecondsPerDay) + (match.Groups["sign"].Value == "-" ? -seconds : seconds);
    }

    /// <summary>The seconds in a unit of time, as an exact divisor; null for any other unit.</summary>
    public static double? SecondsIn(string? unit) =>
        Unit.Find(unit) is { Measures: "time" } time ? Math.Round(time.Size * SecondsPerDay) : null;

    /// <summary>Whether a duration is written as 1:30, which may also mean minutes and seconds.</summary>
    public static bool IsAmbiguous(string text) => text is [_, ':', _, _] or [_, _, ':', _, _];

    /// <summary>Writes seconds as pandas does, but without "0 days", so that a time of day looks like one.</summary>
    public static string Text(decimal seconds)
    {
        decimal days = Math.Floor(seconds / SecondsPerDay),
            rest = seconds - (days * SecondsPerDay);
        string clock = string.Create(
            CultureInfo.InvariantCulture,
            $"{(int)rest / 3_600:00}:{(int)rest / 60 % 60:00}:{rest % 60:00.#########}"
        );
        return days == 0 ? clock : string.Create(CultureInfo.InvariantCulture, $"{days:0} days {(days < 0 ? "+" : "")}{clock}");
    }

    private static decimal Part(Match match, string name) =>
        match.Groups[name] is { Success: true } part ? decimal.Parse(part.Value.Replace(',', '.'), CultureInfo.InvariantCulture) : 0;

    [GeneratedRegex(
        @"^((?<days>-?[0-9]{1,7}) days?,? )?(?<sign>[-+])?((?<d>[0-9]{1,7})\.)?(?<h>[0-9]{1,7}):(?<m>[0-5][0-9])"
            + @"(:(?<s>[0-5][0-9]([.,][0-9]{1,9})?))?(\s?(?<half>[ap])\.?m\.?)?$",
        Options
    )]
    private static partial Regex Clock();

    [GeneratedRegex(
        @"^(?<sign>-)?P(?=T?[0-9])((?<w>[0-9]{1,7})W)?((?<d>[0-9]{1,7})D)?"
            + @"(T((?<h>[0-9]{1,9})H)?((?<m>[0-9]{1,9})M)?((?<s>[0-9]{1,12}([.,][0-9]{1,9})?)S)?)?$",
        RegexOptions.ExplicitCapture
    )]
    private static partial Regex Iso();
}
