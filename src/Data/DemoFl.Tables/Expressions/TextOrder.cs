namespace DemoFl.Tables.Expressions;

/// <summary>
/// The order in which R sorts texts into a factor's levels under an English locale, by the Unicode Collation Algorithm: punctuation,
/// symbols, digits and then letters, whose accents and case only break ties. All nodes must agree on it, so it uses no machine's locale.
/// </summary>
internal static class TextOrder
{
    private const string Symbols = " _-‐–—,;:!?.'\"()[]{}@*/\\&#%`^°+±×<=>|~≤≥$€0123456789";

    public static Comparer<string> Comparer { get; } = Comparer<string>.Create(Compare);

    private static int Compare(string one, string other)
    {
        Func<char, int>[] weights = [RankOf, letter => char.ToLowerInvariant(letter), letter => char.IsUpper(letter) ? 1 : 0];
        foreach (var weight in weights)
        {
            int[] ofOne = [.. one.Select(weight)];
            int order = ofOne.SequenceCompareTo([.. other.Select(weight)]);
            if (order != 0)
            {
                return order;
            }
        }

        return string.CompareOrdinal(one, other);
    }

    private static int RankOf(char letter)
    {
        int symbol = Symbols.IndexOf(letter, StringComparison.Ordinal);
        return symbol >= 0 ? symbol : Symbols.Length + char.ToLowerInvariant(Accents.BaseOf(letter));
    }
}
