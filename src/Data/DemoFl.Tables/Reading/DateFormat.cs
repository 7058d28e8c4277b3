using System.Globalization;
using System.Text.RegularExpressions;

namespace DemoFl.Tables;

/// <summary>A date pattern in the syntax of <c>strptime</c>, as in Table Schema's <c>format</c>.</summary>
internal sealed partial class DateFormat
{
    private const int MaxChars = 64;

    /// <summary>POSIX: two-digit years from 69 on are in the 20th century.</summary>
    private const int Pivot = 69;

    private static readonly Dictionary<string, string> Directives = new(StringComparer.Ordinal)
    {
        ["%Y"] = "(?<Y>[0-9]{4})",
        ["%y"] = "(?<y>[0-9]{2})",
        ["%m"] = "(?<m>[0-9]{1,2})",
        ["%b"] = @"(?<b>\p{L}+)",
        ["%B"] = @"(?<b>\p{L}+)",
        ["%d"] = "(?<d>[0-9]{1,2})",
        ["%a"] = @"\p{L}+",
        ["%A"] = @"\p{L}+",
        ["%H"] = "(?<H>2[0-3]|[01]?[0-9])",
        ["%I"] = "(?<I>1[0-2]|0?[1-9])",
        ["%p"] = "(AM|(?<p>PM))",
        ["%M"] = "(?<M>[0-5]?[0-9])",
        ["%S"] = "(?<S>[0-5]?[0-9])",
        ["%f"] = "(?<f>[0-9]{1,7})[0-9]*",
        ["%z"] = "(Z|[-+][0-9]{2}(:?[0-9]{2})?)",
        ["%Z"] = "[A-Z]{1,5}",
        ["%%"] = "%",
    };

    private readonly Regex _pattern;

    /// <param name="format">A pattern without an <see cref="Error"/>. It may come from a server, so matching takes linear time.</param>
    public DateFormat(string format) =>
        _pattern = new Regex(
            $"^{Token().Replace(format, t => t.Value == " " ? @"\s+" : Directives.GetValueOrDefault(t.Value) ?? Regex.Escape(t.Value))}$",
            RegexOptions.NonBacktracking | RegexOptions.ExplicitCapture | RegexOptions.IgnoreCase | RegexOptions.CultureInvariant
        );

    /// <summary>Why a pattern is not supported, as a clause; null if it is.</summary>
    public static string? Error(string format)
    {
        var tokens = Token().Matches(format).Select(match => match.Value);
        string[] used = [.. tokens.Where(token => token[0] == '%')];
        return format.Length <= MaxChars && used.All(Directives.ContainsKey) && used.Any(d => d is "%Y" or "%y")
            ? null
            : $"the format '{format}' is not supported: write a pattern with a year, such as %d/%m/%Y, "
                + $"from {string.Join(' ', Directives.Keys)}";
    }

    /// <summary>Whether dates in this format are read the same without it.</summary>
    public static bool IsDetected(string format) => Unambiguous().IsMatch(format);

    /// <summary>Parses text; null if it does not have the pattern's shape.</summary>
    public DateText? Read(string text)
    {
        if (_pattern.Match(Accents.Composed(text)) is not { Success: true, Groups: var parts })
        {
            return null;
        }

        int? Part(string name) => parts[name].Success ? int.Parse(parts[name].ValueSpan, CultureInfo.InvariantCulture) : null;
        int year = Part("Y") ?? (Part("y")!.Value + (Part("y") < Pivot ? 2000 : 1900));
        int hour = Part("H") ?? (((Part("I") ?? 0) % 12) + (parts["p"].Success ? 12 : 0));
        var fraction = TimeSpan.FromTicks(int.Parse(parts["f"].Value.PadRight(7, '0'), CultureInfo.InvariantCulture));
        int month = parts["b"].Success ? MonthNames.Find(parts["b"].Value) : Part("m") ?? 1;
        int day = Part("d") ?? 1;
        var time = new TimeSpan(hour, Part("M") ?? 0, Part("S") ?? 0);
        return new DateText(year, day, month, time + fraction, IsDayFirst: true);
    }

    [GeneratedRegex("%?.", RegexOptions.Singleline)]
    private static partial Regex Token();

    [GeneratedRegex(@"^(default|any|(%Y-%m-%d|%Y/%m/%d|%Y%m%d|%d\.%m\.%Y)([ T]%H:%M(:%S(\.%f)?)?(Z|%z)?)?)$", RegexOptions.ExplicitCapture)]
    private static partial Regex Unambiguous();
}
