using System.Text.RegularExpressions;

namespace DemoFl.Jobs;

/// <summary>
/// The names of a job's columns and categories that an argument may have. The analyst writes the schema, so only plain ones count: words
/// that the functions' language cannot read as more than a variable or a number. A column may also have any name that the site's owner
/// has given it. Thread-safe.
/// </summary>
internal sealed partial class PlainNames
{
    public const string Rule = "a plain name has up to 64 letters, digits and underscores, in R also dots, and is no keyword";

    /// <summary>These take what follows them as an operand, so that R reads <c>repeat + age</c> as a loop.</summary>
    private static readonly string[] Keywords = ["await", "for", "function", "if", "lambda", "not", "repeat", "while", "yield"];

    private readonly bool _isForR;
    private readonly HashSet<string> _columns;
    private readonly HashSet<string> _categories;
    private readonly Lazy<HashSet<string>> _ownersColumns;

    /// <param name="table">Null for a job without a schema.</param>
    /// <param name="isForR">Whether the functions are written in R, where a dot is a part of a name.</param>
    /// <param name="ownersColumns">Reads the names that the owner has written. It is called only for a column that is not plain.</param>
    public PlainNames(TableHandover? table, bool isForR, Func<IEnumerable<string>> ownersColumns)
    {
        HasSchema = table is not null;
        _isForR = isForR;
        _columns = [.. table?.ColumnNames ?? []];
        _categories = [.. table?.CategoryNames.Where(IsPlain) ?? []];
        _ownersColumns = new(() => [.. ownersColumns()], LazyThreadSafetyMode.PublicationOnly);
    }

    public bool HasSchema { get; }

    public bool IsPlain(string text)
    {
        var word = _isForR ? WordOfR() : Word();
        return text.Length <= 64 && word.IsMatch(text) && !Keywords.Contains(text);
    }

    public bool IsColumn(string text) => _columns.Contains(text) && (IsPlain(text) || _ownersColumns.Value.Contains(text));

    public bool IsCategory(string text) => _categories.Contains(text);

    /// <summary>The reason for which a text fails <see cref="IsColumn"/>, without a full stop.</summary>
    public string WhyNoColumn(string text) =>
        _columns.Contains(text)
            ? $"'{text}' is not plain, and neither the site's table nor its mapping has exactly that name; give the column a plain name "
                + $"with the job key derive; {Rule}"
            : $"'{text}' is no column of the table";

    /// <summary>A dot is Python's operator for attributes, except before a digit, as in a gene's version.</summary>
    [GeneratedRegex(@"\A[\p{L}0-9]([\p{L}\p{M}0-9_]|\.[0-9])*\z", RegexOptions.ExplicitCapture)]
    private static partial Regex Word();

    [GeneratedRegex(@"\A[\p{L}0-9][\p{L}\p{M}0-9_.]*\z")]
    private static partial Regex WordOfR();
}
