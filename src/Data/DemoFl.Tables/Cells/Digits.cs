using System.Text;

namespace DemoFl.Tables;

/// <summary>Translates the digits of other scripts, and the signs that are typed with them, to ASCII.</summary>
internal static class Digits
{
    private const char FirstFullWidth = '\uFF01',
        LastFullWidth = '\uFF5E',
        ArabicDecimalMark = '\u066B',
        ArabicGroupMark = '\u066C';

    /// <summary>Replaces decimal digits and all full-width forms, so that "－１２．５" becomes "-12.5". Superscripts stay.</summary>
    public static string ToAscii(string text) => Ascii.IsValid(text) ? text : string.Concat(text.Select(ToAscii));

    private static char ToAscii(char letter) =>
        letter switch
        {
            >= FirstFullWidth and <= LastFullWidth => (char)(letter - FirstFullWidth + '!'),
            ArabicDecimalMark => '.',
            ArabicGroupMark => '\'',
            _ when char.IsDigit(letter) => (char)('0' + (int)char.GetNumericValue(letter)),
            _ => letter,
        };
}
