using System.Globalization;
using System.Text.RegularExpressions;

namespace DemoFl.Tables;

/// <summary>A number with more than digits: $1,200, 12 %, 70 kg, (35.00), &lt;0.5, or a duration.</summary>
/// <param name="Digits">The unsigned number, with the file's decimal mark; for a duration, its seconds in invariant format.</param>
/// <param name="Symbol">The currency or unit; empty if none.</param>
/// <param name="IsNegative">Whether it has a minus sign or accounting brackets.</param>
/// <param name="Censoring">-1 if the true value is below the number, 1 if above, else 0.</param>
/// <param name="IsDuration">Whether it is a duration or a time of day.</param>
internal sealed partial record QuantityText(string Digits, string Symbol, bool IsNegative, int Censoring, bool IsDuration = false)
{
    public const string Seconds = "s";

    private const int MaxChars = 64;
    private const string Currencies =
        @"[A-Z]{0,2}\p{Sc}|USD|EUR|GBP|CHF|JPY|CNY|INR|CAD|AUD|NZD|SEK|NOK|DKK|PLN|CZK|HUF|BRL|MXN|ZAR|KRW"
        + @"|kr\.?|Fr\.|Rs\.?|zł|Kč|円|元";

    public bool IsMoney => Currency().IsMatch(Symbol);

    /// <summary>Parses text; null for a plain number and for anything that is not a number.</summary>
    public static QuantityText? Read(string text)
    {
        text = Tables.Digits.ToAscii(text);
        if (text.Length > MaxChars || !text.AsSpan().ContainsAnyInRange('0', '9'))
        {
            return null;
        }

        if (DurationCell.Seconds(text) is { } seconds)
        {
            return new QuantityText(Math.Abs(seconds).ToString(CultureInfo.InvariantCulture), Seconds, seconds < 0, 0, IsDuration: true);
        }

        if (NumberParser.Read(text) is not null || Parts().Match(text) is not { Success: true, Groups: var parts })
        {
            return null;
        }

        int brackets = parts["open"].Captures.Count,
            minuses = brackets + parts["minus"].Captures.Count;
        string symbol = parts["symbol"].Value,
            digits = parts["digits"].Value;
        int side = (parts["below"].Success, parts["above"].Success) switch
        {
            (true, _) => -1,
            (_, true) => 1,
            _ => 0,
        };
        bool areBracketsPaired = brackets == parts["close"].Captures.Count;
        if (minuses > 1 || !areBracketsPaired || parts["symbol"].Captures.Count > 1)
        {
            return null;
        }

        if (symbol.Length > 0 && !IsSymbol(symbol))
        {
            return null;
        }

        return NumberParser.Read(digits) is null ? null : new QuantityText(digits, symbol, minuses == 1, side);
    }

    /// <summary>Whether text names a currency or unit. Most single letters do not: 12C is a seat, and 5K may be 5,000.</summary>
    public static bool IsSymbol(string text)
    {
        if (Currency().IsMatch(text))
        {
            return true;
        }

        if (text is [var letter] && char.IsLetter(letter))
        {
            return "gmshl".Contains(letter, StringComparison.Ordinal);
        }

        if (Unit.Find(text) is not null)
        {
            return true;
        }

        // N/A has a slash too.
        return text.AsSpan().ContainsAny("/°²³‰") && !MissingValue.Is(text);
    }

    /// <summary>Whether two symbols name the same unit, as € and EUR do.</summary>
    public static bool AreSame(string symbol, string? other) =>
        symbol.Equals(other, StringComparison.OrdinalIgnoreCase) || (Unit.Find(symbol) is { } unit && unit == Unit.Find(other));

    [GeneratedRegex("^(" + Currencies + ")$", RegexOptions.ExplicitCapture)]
    private static partial Regex Currency();

    [GeneratedRegex(
        @"^((?<below><=?|≤)|(?<above>>=?|≥))?(?>\s*)((?<open>\()|(?<minus>[-−–])|\+)?(?>\s*)(?<symbol>"
            + Currencies
            + @")?(?>\s*)"
            + @"((?<open>\()|(?<minus>[-−–]))?(?<digits>(?>[.,]?[0-9]+([.,'’\s][0-9]+)*([eE][-+]?[0-9]+)?))((?<close>\))|(?<minus>-))?(?>\s*)"
            + @"(?<symbol>[\p{L}\p{S}%‰][^\s()]{0,15})?(?<close>\))?$",
        RegexOptions.ExplicitCapture
    )]
    private static partial Regex Parts();
}
