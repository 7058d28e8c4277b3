using System.Globalization;
using System.Text.RegularExpressions;

namespace DemoFl.Analytics.Studies;

/// <summary>
/// Measures and wraps a figure's text without its font. The widths are about those of DejaVu Sans, which is wider than Helvetica and Arial,
/// and takes their place on many Linux systems.
/// </summary>
internal static partial class FigureText
{
    private const double Size = 13;
    private const double BoldFactor = 1.15;

    public static double WidthOf(string text, bool isBold = false) =>
        LettersOf(TextTable.Printable(text)).Sum(letter => EmsOf(letter[0])) * Size * (isBold ? BoldFactor : 1);

    /// <summary>Breaks a text at spaces, and inside a word only if it is wider than a line. Nothing is left out.</summary>
    public static string[] Wrap(string text, double width, bool isBold = false)
    {
        List<string> lines = [""];
        foreach (string word in Spaces().Split(text.Trim()))
        {
            if (lines[^1] is not "" && Fits($"{lines[^1]} {word}"))
            {
                lines[^1] += $" {word}";
                continue;
            }

            if (lines[^1] is not "")
            {
                lines.Add("");
            }

            foreach (string piece in AfterHyphens().Split(word).SelectMany(part => Fits(part) ? [part] : LettersOf(part)))
            {
                if (lines[^1] is not "" && !Fits(lines[^1] + piece))
                {
                    lines.Add("");
                }

                lines[^1] += piece;
            }
        }

        return [.. lines];

        bool Fits(string line) => WidthOf(line, isBold) <= width + 0.01;
    }

    /// <summary>The spaces at which a line may end. "p = 0.02" and "95 %" stay together.</summary>
    [GeneratedRegex("(?<![=<]) +(?![=<%])")]
    private static partial Regex Spaces();

    [GeneratedRegex("(?<=[-_/ ])")]
    private static partial Regex AfterHyphens();

    /// <summary>The characters as a reader counts them.</summary>
    private static IEnumerable<string> LettersOf(string text)
    {
        var letters = StringInfo.GetTextElementEnumerator(text);
        while (letters.MoveNext())
        {
            yield return letters.GetTextElement();
        }
    }

    private static double EmsOf(char letter) =>
        letter switch
        {
            ' ' or 'i' or 'j' or 'l' or 'I' or '.' or ',' or ':' or ';' or '\'' or '/' or '[' or ']' or '!' or '|' => 0.33,
            'f' or 'r' or 't' or '(' or ')' or '-' or '"' => 0.42,
            'm' or 'w' or 'M' or 'W' or '%' or '@' or '—' or '…' => 1.02,
            '=' or '<' or '>' or '+' or '×' or '≤' or '≥' or '≠' => 0.84,
            >= '\u1100' and (< '\u2000' or >= '\u2300') => 1.25,
            >= '\u0370' and < '\u1100' => char.IsUpper(letter) ? 1.02 : 0.8,
            _ => char.IsUpper(letter) || letter is '&' ? 0.78 : 0.64,
        };
}
