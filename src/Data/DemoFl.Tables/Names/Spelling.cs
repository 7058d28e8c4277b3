namespace DemoFl.Tables;

/// <summary>Typo detection.</summary>
internal static class Spelling
{
    /// <summary>Minimum word length for a typo; one less if the text has other, matching words.</summary>
    private const int Shortest = 5;

    /// <summary>Whether two texts differ in one word, by Damerau-Levenshtein distance 1. Edits of digits do not count.</summary>
    public static bool IsTypo(string one, string other)
    {
        string[] words = NameWords.Of(one),
            others = NameWords.Of(other);
        if (words.Length != others.Length)
        {
            return false;
        }

        int[] unlike = [.. Enumerable.Range(0, words.Length).Where(i => words[i] != others[i])];
        int shortest = words.Length == 1 ? Shortest : Shortest - 1;
        return unlike is [var only] && IsOneOff(words[only], others[only], shortest);
    }

    private static bool IsOneOff(string one, string other, int shortest)
    {
        if (Math.Min(one.Length, other.Length) < shortest)
        {
            return false;
        }

        int same = one.AsSpan().CommonPrefixLength(other);
        string left = one[same..],
            right = other[same..];
        while (left.Length > 0 && right.Length > 0 && left[^1] == right[^1])
        {
            left = left[..^1];
            right = right[..^1];
        }

        if ((left + right).Any(char.IsDigit))
        {
            return false;
        }

        bool isOneLetter = left.Length <= 1 && right.Length <= 1;
        bool isTransposition = left is [var first, var second] && right == $"{second}{first}";
        return isOneLetter || isTransposition;
    }
}
