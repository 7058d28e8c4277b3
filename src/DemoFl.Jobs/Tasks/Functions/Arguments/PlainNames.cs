using System.Text.RegularExpressions;

namespace DemoFl.Jobs;

/// <summary>
/// The names of a job's columns and categories that an argument may have. The analyst writes the schema, so only plain ones count: words
/// that neither R nor Python can read as more than a variable or a number. Immutable.
/// </summary>
internal sealed partial class PlainNames
{
    public const string Rule = "a plain name has up to 64 ASCII letters, digits and underscores, and is no keyword";

    /// <summary>These take what follows them as an operand, so that R reads <c>repeat + age</c> as a loop.</summary>
    private static readonly string[] Keywords = ["await", "for", "function", "if", "lambda", "not", "repeat", "while", "yield"];

    private readonly HashSet<string> _columns;
    private readonly HashSet<string> _categories;

    /// <param name="table">Null for a job without a schema.</param>
    public PlainNames(TableHandover? table)
    {
        HasSchema = table is not null;
        _columns = [.. table?.ColumnNames.Where(IsPlain) ?? []];
        _categories = [.. table?.CategoryNames.Where(IsPlain) ?? []];
    }

    public bool HasSchema { get; }

    public static bool IsPlain(string text) => text.Length <= 64 && Word().IsMatch(text) && !Keywords.Contains(text);

    public bool IsColumn(string text) => _columns.Contains(text);

    public bool IsCategory(string text) => _categories.Contains(text);

    /// <summary>A dot is Python's operator for attributes, except before a digit, as in a gene's version.</summary>
    [GeneratedRegex(@"\A[A-Za-z0-9]([A-Za-z0-9_]|\.[0-9])*\z", RegexOptions.ExplicitCapture)]
    private static partial Regex Word();
}
