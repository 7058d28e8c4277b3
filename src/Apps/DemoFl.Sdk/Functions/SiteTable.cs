using DemoFl.Rounds.Functions;

namespace DemoFl.Sdk;

/// <summary>A site's rows as the job's schema and cohort give them, or the rows that the sites have released. Immutable.</summary>
public sealed class SiteTable
{
    internal SiteTable(TableValue value) => Value = value;

    /// <summary>The number of rows.</summary>
    public int Rows => Value.Rows;

    /// <summary>The columns' names. Released rows begin with the category <c>site</c>.</summary>
    public IReadOnlyList<string> Columns => [.. Value.Columns.Select(column => column.Name)];

    internal TableValue Value { get; }

    /// <summary>
    /// A copy of a column, with NaN for a missing value. A boolean is 0 or 1, and a category is its index in <see cref="Categories"/>. A
    /// date counts days since 1970, and a timestamp seconds.
    /// </summary>
    /// <exception cref="KeyNotFoundException">There is no such column.</exception>
    /// <exception cref="InvalidCastException">It has free text.</exception>
    public double[] Numbers(string column) =>
        Find(column) is { Kind: not ColumnKind.Text } found ? [.. found.Numbers] : throw Unfit(column, "numbers");

    /// <summary>A copy of a column of text or categories, with null for a missing value.</summary>
    /// <exception cref="KeyNotFoundException">There is no such column.</exception>
    /// <exception cref="InvalidCastException">It has numbers or dates.</exception>
    public string?[] Texts(string column) =>
        Find(column) switch
        {
            { Kind: ColumnKind.Text } text => [.. text.Texts],
            { Kind: ColumnKind.Category } codes => Array.ConvertAll(codes.Numbers, code =>
                double.IsNaN(code) ? null : codes.Levels[(int)code]
            ),
            _ => throw Unfit(column, "texts"),
        };

    /// <summary>All categories of a column in the schema's order, including those that no row has.</summary>
    /// <exception cref="KeyNotFoundException">There is no such column.</exception>
    /// <exception cref="InvalidCastException">It is not a category.</exception>
    public IReadOnlyList<string> Categories(string column) =>
        Find(column) is { Kind: ColumnKind.Category } found ? [.. found.Levels] : throw Unfit(column, "categories");

    /// <summary>A released table from its columns, which are vectors of one length, or single values for one row.</summary>
    /// <exception cref="InvalidDataException">They are not.</exception>
    internal static TableValue Of(NamedValues columns)
    {
        ValueColumn[] all = [.. columns.Map.Items.Select(item => ColumnOf(item.Key, item.Value))];
        int[] lengths = [.. all.Select(column => column.Numbers.Length + column.Texts.Length).Distinct()];
        return lengths.Length > 1
            ? throw new InvalidDataException("The columns of a released table must have the same length.")
            : new TableValue(lengths.FirstOrDefault(), all);
    }

    private static ValueColumn ColumnOf(string name, CallValue? value)
    {
        var numbers = new ValueColumn(name, ColumnKind.Number);
        return value switch
        {
            TextValue single => new ValueColumn(name, ColumnKind.Text) { Texts = [single.Text] },
            ArrayValue { Dimensions.Length: > 1 } or not ArrayValue => throw new InvalidDataException(
                $"'{name}' is no column of a released table. Give a number, a text, or a vector of either."
            ),
            ArrayValue { Elements: string[] texts } => new ValueColumn(name, ColumnKind.Text) { Texts = texts },
            ArrayValue array => numbers with { Numbers = [.. array.Elements.Cast<object>().Select(cell => NumberOf(name, cell))] },
        };
    }

    private static double NumberOf(string name, object cell) =>
        cell is long and (> 1L << 53 or < -(1L << 53))
            ? throw new InvalidDataException($"'{name}' has an integer beyond 2^53, which a released table cannot hold exactly.")
            : Convert.ToDouble(cell, provider: null);

    private static InvalidCastException Unfit(string column, string kind) => new($"The column '{column}' has no {kind}.");

    private ValueColumn Find(string column) =>
        Value.Columns.FirstOrDefault(found => found.Name == column)
        ?? throw new KeyNotFoundException($"There is no column '{column}'. The columns are: {string.Join(", ", Columns)}.");
}
