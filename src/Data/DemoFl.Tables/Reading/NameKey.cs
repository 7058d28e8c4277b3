using System.Text;

namespace DemoFl.Tables;

/// <summary>
/// Normalises names and categories, ignoring case, word separators and the encoding of accents. Signs and decimal points are significant:
/// A- is not A, and .5 is not 5.
/// </summary>
internal static class NameKey
{
    public static string Of(string name)
    {
        string text = string.Concat(Accents.Composed(name).Select(c => c is '\u2212' or (>= '\u2010' and <= '\u2014') ? '-' : c));
        var key = new StringBuilder(text.Length);
        for (int i = 0; i < text.Length; i++)
        {
            if (!IsSeparator(text, i))
            {
                key.Append(char.ToLowerInvariant(text[i]));
            }
            else if (key.Length > 0 && key[^1] != ' ')
            {
                key.Append(' ');
            }
        }

        return key.Length == 0 ? name : key.ToString().TrimEnd();
    }

    /// <summary>The signs in a name, in order. Names whose signs differ are never spellings of each other.</summary>
    public static string Signs(string name) => string.Concat(Of(name).Where(IsSign));

    /// <summary>Index of the only name that matches after normalisation; -1 for none or several.</summary>
    public static int Find(IReadOnlyList<string> names, string name)
    {
        string key = Of(name);
        var found = names.Index().Where(other => Of(other.Item) == key).ToArray();
        return found.Length == 1 ? found[0].Index : -1;
    }

    /// <summary>
    /// Like <see cref="Find"/>, but a point may also separate digits, because tools rename the column PM2.5 to pm2_5. Brackets and letters
    /// may have the full width of East Asian keyboards, and a bracket needs no blank before it.
    /// </summary>
    public static int FindColumn(IReadOnlyList<string> columns, string name)
    {
        int found = Find(columns, name);
        if (found >= 0)
        {
            return found;
        }

        return Find([.. columns.Select(Plain)], Plain(name));

        static string Plain(string text)
        {
            var narrow = new StringBuilder(string.Concat(text.Select(Narrow)));
            return narrow.Replace('.', '_').Replace("(", " (").Replace("[", " [").ToString();
        }
    }

    private static char Narrow(char letter) => letter is >= '！' and <= '～' ? (char)(letter - '！' + '!') : letter;

    private static bool IsSign(char letter) => char.IsSymbol(letter) || letter is '-' or '.' or '#' or '*' or '%';

    private static bool IsSeparator(string text, int at)
    {
        char before = at == 0 ? '\0' : text[at - 1],
            after = at == text.Length - 1 ? '\0' : text[at + 1];
        return text[at] switch
        {
            '-' => (char.IsLetterOrDigit(before) && char.IsLetterOrDigit(after)) || (before is ' ' or '_' && after is ' ' or '_'),
            '.' => !char.IsDigit(after) || char.IsLetter(before),
            var other => other == '_' || char.IsWhiteSpace(other),
        };
    }
}
