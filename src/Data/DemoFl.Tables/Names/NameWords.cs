namespace DemoFl.Tables;

/// <summary>
/// Splits a column name or category into lower-case words: totalCharges, total_charges and "Total Charges" give the same two.
/// </summary>
internal static class NameWords
{
    public static string[] Of(string text)
    {
        text = Accents.Composed(text);
        var words = new List<string>();
        int start = 0;
        for (int i = 0; i <= text.Length; i++)
        {
            if (i < text.Length && char.IsLetterOrDigit(text[i]) && !(i > start && BeginsWord(text, i)))
            {
                continue;
            }

            if (i > start)
            {
                words.Add(text[start..i].ToLowerInvariant());
            }

            start = i < text.Length && char.IsLetterOrDigit(text[i]) ? i : i + 1;
        }

        return [.. words];
    }

    /// <summary>The words, concatenated.</summary>
    public static string Joined(string name) => string.Concat(Of(name));

    /// <summary>Whether a camel-case word starts here: customer|ID, BMI|Value.</summary>
    private static bool BeginsWord(string text, int at)
    {
        if (!char.IsUpper(text[at]))
        {
            return false;
        }

        char previous = text[at - 1];
        bool precedesLower = at + 1 < text.Length && char.IsLower(text[at + 1]);
        return char.IsLower(previous) || (char.IsUpper(previous) && precedesLower);
    }
}
