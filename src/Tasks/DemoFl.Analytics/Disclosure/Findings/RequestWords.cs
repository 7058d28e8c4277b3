using DemoFl.Consent;

namespace DemoFl.Analytics.Disclosure;

/// <summary>Fits text that an analyst wrote into a request's first screen, so that it cannot push a finding out of sight.</summary>
internal static class RequestWords
{
    private const int LettersPerWord = 12;

    /// <summary>Replaces the characters that could break a line or reorder it.</summary>
    public static string Plain(string text) => string.Concat(text.Select(letter => DenialNote.BreaksLine(letter) ? '\uFFFD' : letter));

    /// <summary>The first words of a text, with an ellipsis if there are more.</summary>
    public static string Clipped(string text, int words)
    {
        string[] all = Plain(text).Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries);
        string kept = string.Concat(string.Join(' ', all.Take(words)).EnumerateRunes().Take(words * LettersPerWord));
        return kept == string.Join(' ', all) ? kept : $"{kept}...";
    }

    /// <summary>Lists as many names as fit into a number of words, and counts the others.</summary>
    public static string List(IEnumerable<string> names, int words)
    {
        string[] all = [.. names.Distinct().Select(name => Clipped(name, Math.Min(3, words)))];
        List<string> shown = [];
        foreach (string name in all)
        {
            words -= name.Split(' ').Length;
            bool isShorterThanCount = shown.Count == all.Length - 1 && words >= -2;
            if (words < 0 && !isShorterThanCount)
            {
                shown.Add($"{all.Length - shown.Count} more");
                break;
            }

            shown.Add(name);
        }

        return Prose.List(shown);
    }
}
