namespace DemoFl.Tables;

/// <summary>
/// A localised number normalised to invariant format under each decimal mark, which gives two readings (1,234), one or none. The thousands
/// separator may be the other mark, a space or an apostrophe.
/// </summary>
/// <param name="WithPoint">The reading with a decimal point; null if invalid.</param>
/// <param name="WithComma">The reading with a decimal comma; null if invalid.</param>
internal readonly record struct NumberParser(string? WithPoint, string? WithComma)
{
    private const int MaxChars = 64;

    /// <summary>The only possible decimal mark; unknown if both are possible.</summary>
    public DecimalMark Only
    {
        get
        {
            if (WithComma is null)
            {
                return DecimalMark.Point;
            }

            return WithPoint is null ? DecimalMark.Comma : DecimalMark.Unknown;
        }
    }

    /// <summary>Parses text; null if it is not a number.</summary>
    public static NumberParser? Read(string text)
    {
        // A leading apostrophe marks a spreadsheet cell as text.
        text = Digits.ToAscii(text).Trim().TrimStart('\'');
        if (text.Length is 0 or > MaxChars)
        {
            return null;
        }

        var number = new NumberParser(Invariant(text, '.', ','), Invariant(text, ',', '.'));
        return number is (null, null) ? null : number;
    }

    private static string? Invariant(string text, char mark, char thousands)
    {
        Span<char> number = stackalloc char[text.Length];
        int length = 0,
            at = 0;
        if (text[0] is '-' or '+' or '\u2212')
        {
            number[length++] = text[at++] == '+' ? '+' : '-';
        }

        int digits = at;
        at = CopyInteger(text, at, thousands, number, ref length);
        if (at < 0)
        {
            return null;
        }

        bool isGrouped = text.AsSpan(digits, at - digits).ContainsAnyExceptInRange('0', '9');
        if (at < text.Length && text[at] == mark)
        {
            number[length++] = '.';
            at = CopyDigits(text, at + 1, number, ref length);
        }

        if (!text.AsSpan(digits, at - digits).ContainsAnyInRange('0', '9'))
        {
            return null;
        }

        // Digit grouping does not occur with an exponent: 1.234E5 has a decimal point.
        if (at < text.Length && text[at] is 'e' or 'E' && !isGrouped)
        {
            number[length++] = text[at++];
            if (at < text.Length && text[at] is '-' or '+')
            {
                number[length++] = text[at++];
            }

            int exponent = at;
            at = CopyDigits(text, at, number, ref length);
            at = at == exponent ? -1 : at;
        }

        return at == text.Length ? number[..length].ToString() : null;
    }

    /// <summary>Pads exactly three decimals with a zero, so that the point cannot be read as a thousands separator.</summary>
    public static string Unmistakable(string number) =>
        number.IndexOf('.') is > 0 and var point && number.Length - point == 4 ? number + "0" : number;

    /// <summary>Copies the integer digits, optionally grouped in threes. Returns their end, or -1 for invalid grouping.</summary>
    private static int CopyInteger(string text, int at, char thousands, Span<char> number, ref int length)
    {
        int first = at;
        at = CopyDigits(text, at, number, ref length);
        if (at == text.Length || !SeparatesGroups(text[at], thousands))
        {
            return at;
        }

        char between = text[at];
        if (at - first is 0 or > 3 || text[first] == '0')
        {
            return -1;
        }

        while (at < text.Length && text[at] == between)
        {
            int group = at + 1;
            at = CopyDigits(text, group, number, ref length);
            if (at - group != 3)
            {
                return -1;
            }
        }

        return at;
    }

    private static bool SeparatesGroups(char letter, char thousands) =>
        letter == thousands || letter is '\'' or '\u2019' || char.IsWhiteSpace(letter);

    private static int CopyDigits(string text, int at, Span<char> number, ref int length)
    {
        for (; at < text.Length && char.IsAsciiDigit(text[at]); at++)
        {
            number[length++] = text[at];
        }

        return at;
    }
}
