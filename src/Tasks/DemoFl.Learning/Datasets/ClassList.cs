namespace DemoFl.Learning;

/// <summary>The declared classes of a dataset that may lack some of them: their count, or their names in index order.</summary>
/// <param name="Count">The number of classes; 0 infers it from the file.</param>
/// <param name="Names">The class names; null if labels are numeric or indexed alphabetically.</param>
internal sealed record ClassList(int Count = 0, IReadOnlyList<string>? Names = null)
{
    private const char Separator = '/';

    /// <summary>The value of <c>classes=</c>: a count, or names such as <c>no/yes</c> with reserved characters percent-encoded.</summary>
    public override string ToString() => Names is null ? $"{Count}" : string.Join(Separator, Names.Select(Escaped));

    /// <summary>Parses class names; null if there are fewer than two, or one is empty or duplicated.</summary>
    internal static ClassList? OfNames(string text)
    {
        string[] names = [.. text.Split(Separator).Select(Uri.UnescapeDataString)];
        if (names.Length < 2 || names.Contains(""))
        {
            return null;
        }

        bool areDistinct = names.Distinct(StringComparer.Ordinal).Count() == names.Length;
        return areDistinct ? new ClassList(names.Length, names) : null;
    }

    private static string Escaped(string name) =>
        string.Concat(name.Select(letter => letter is '%' or Separator or ',' or '=' ? Uri.HexEscape(letter) : letter.ToString()));
}
