using System.Globalization;
using System.Security.Cryptography;

namespace DemoFl.Identity;

/// <summary>
/// The grammar of the token files: words of 64 hex digits, and in the operator's perhaps a time behind them; '#' begins a comment. A wrong line is named by its number and never quoted:
/// a token pasted in place of its hash must not reach a log.
/// </summary>
internal static class TokenText
{
    private const int WordLength = 2 * SHA256.HashSizeInBytes;

    /// <summary>Reads the operator's file: one hash a line, none twice, and until when its token is good.</summary>
    public static IReadOnlyList<ListedToken> ParseListed(string text)
    {
        var listed = new List<ListedToken>();
        var seen = new HashSet<string>(StringComparer.Ordinal);
        foreach ((int line, string[] words) in Lines(text, hexWords: 1, otherWords: 1))
        {
            if (!seen.Add(words[0]))
            {
                throw new FormatException($"Line {line}: the token is in the file already.");
            }

            listed.Add(new ListedToken(Convert.FromHexString(words[0]), words.Length == 1 ? null : Time(line, words[1])));
        }

        return listed;
    }

    /// <summary>Reads the server's file: the hash of a token and the id of its node, a line each.</summary>
    public static SortedDictionary<string, byte[]> ParseRedeemed(string text)
    {
        var redeemed = new SortedDictionary<string, byte[]>(StringComparer.Ordinal);
        foreach ((int line, string[] words) in Lines(text, hexWords: 2, otherWords: 0))
        {
            if (!redeemed.TryAdd(words[0], Convert.FromHexString(words[1])))
            {
                throw new FormatException($"Line {line}: the token is redeemed already.");
            }
        }

        return redeemed;
    }

    /// <summary>The server's file, as <see cref="ParseRedeemed"/> reads it.</summary>
    public static string Format(SortedDictionary<string, byte[]> redeemed) =>
        string.Concat(redeemed.Select(entry => $"{entry.Key} {Convert.ToHexStringLower(entry.Value)}\n"));

    private static DateTimeOffset Time(int line, string word) => DateTimeOffset.TryParseExact(
        word, ListedToken.TimeFormat, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time)
        ? time
        : throw new FormatException($"Line {line}: the hash must be followed by the token's expiry time, such as 2027-01-31T12:00:00Z.");

    private static IEnumerable<(int Line, string[] Words)> Lines(string text, int hexWords, int otherWords)
    {
        string[] lines = text.Split('\n');
        int count = 0;
        for (int index = 0; index < lines.Length; index++)
        {
            string[] words = lines[index].Split('#')[0].Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries);
            if (words.Length == 0)
            {
                continue;
            }

            if (words.Length < hexWords || words.Length > hexWords + otherWords
                || !words.Take(hexWords).All(word => word.Length == WordLength && word.All(char.IsAsciiHexDigit)))
            {
                throw new FormatException($"Line {index + 1}: expected {hexWords} word(s) of {WordLength} hex digits.");
            }

            if (++count > JoinTokens.MaxTokens)
            {
                throw new FormatException($"Line {index + 1}: a file has at most {JoinTokens.MaxTokens} tokens. Remove old ones.");
            }

            yield return (index + 1, [.. words.Take(hexWords).Select(word => word.ToLowerInvariant()), .. words.Skip(hexWords)]);
        }
    }
}
