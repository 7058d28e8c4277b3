using DemoFl.Tables;

namespace DemoFl.Learning;

/// <summary>
/// Reads examples from a table of numeric features and a label. <see cref="TableReader"/> detects the format; features are not scaled.
/// Thread-safe.
/// </summary>
internal static class TableExamples
{
    /// <summary>The label column's name that means the last column.</summary>
    public const string LastColumn = "last";

    // Enough of a long header to recognise the file by.
    private const int MaxNamesShown = 20;

    /// <summary>
    /// Reads the table. Non-negative integer labels are class indices; the class count comes from the header, or is the largest label plus
    /// one. Other labels are class names, indexed in ordinal order.
    /// </summary>
    /// <param name="path">The file.</param>
    /// <param name="label">The label column: <c>last</c>, or a name from the header.</param>
    /// <param name="classes">The declared classes, for a file that may lack some.</param>
    /// <param name="columns">The allowed columns, including the label; null for all. Other columns are not parsed.</param>
    /// <param name="options">The file's format options.</param>
    /// <exception cref="InvalidDataException">The file is malformed; the message says in which line, what was expected and what to
    /// do.</exception>
    public static Dataset Read(
        string path,
        string label = LastColumn,
        ClassList? classes = null,
        IReadOnlyList<string>? columns = null,
        TableOptions? options = null
    )
    {
        using var table = Open(path, label, options);
        var labelColumn = LabelColumn(table, label);
        var used = columns is null ? [.. Enumerable.Range(0, table.Columns.Count)] : UsedColumns(table, columns, labelColumn);
        int[] inputs = [.. used.Where(column => column != labelColumn)];

        var features = new FeatureRows(inputs.Length);
        var labels = new ClassLabels(path);
        var count = 0;
        for (; table.Read(); count++)
        {
            if ((count + 1L) * inputs.Length > Dataset.MaxTableValues)
                throw table.Malformed($"the table has more than {Dataset.MaxTableValues} values; split it");
            ReadFeatures(table, inputs, features.Add(count));
            labels.Add(LabelOf(table, labelColumn), table.Line);
        }

        if (count == 0)
            throw NoRows(path);
        var (numbers, classCount, names) = labels.Number(table.Classes, classes ?? new ClassList());
        int sorted = labels.AreNumbers || classes?.Names is not null ? 0 : numbers.Max() + 1;
        return new Dataset(features, numbers, classCount, NamesOf(table, used, labelColumn, names) with { SortedClasses = sorted });
    }

    internal static int LabelColumn(TableReader table, string label)
    {
        if (table.Columns.Count is < 2 or > TableReader.MaxColumns)
            throw table.Malformed(
                $"there are {table.Columns.Count} columns, 2 to {TableReader.MaxColumns} are needed; separate them by "
                    + "comma, semicolon, tab or bar"
            );
        return label == LastColumn ? table.Columns.Count - 1 : FindColumn(table, label, "Give label=last or one of these");
    }

    internal static string LabelOf(TableReader table, int labelColumn) =>
        table.TextOf(labelColumn) is { Length: > 0 } text
            ? text
            : throw table.Malformed($"{table.Named(labelColumn)} is the label and has no value; fill it in or remove the line");

    internal static TableNames NamesOf(TableReader table, int[] used, int labelColumn, IReadOnlyList<string>? classes)
    {
        string[] features = [.. used.Where(column => column != labelColumn).Select(column => NameOf(table, column, labelColumn))];
        return new TableNames(features, NameOf(table, labelColumn, labelColumn), classes) { AreGiven = table.HasNames };
    }

    internal static string NameOf(TableReader table, int column, int labelColumn)
    {
        if (table.HasNames)
        {
            return table.Columns[column];
        }

        return column == labelColumn ? "label" : $"x{column + 1}";
    }

    /// <summary>Checks from the header alone that the file is a table and has the allowed columns.</summary>
    internal static void Check(string path, string label, IReadOnlyList<string>? columns, TableOptions options)
    {
        using var table = Open(path, label, options);
        if (columns is not null)
            UsedColumns(
                table,
                columns,
                label == LastColumn ? table.Columns.Count - 1 : FindColumn(table, label, "Give label=last or one of these")
            );
    }

    /// <summary>Opens a table. A named label column implies a header row.</summary>
    internal static TableReader Open(string path, string label, TableOptions? options) =>
        TableReader.Open(path, label == LastColumn ? options : (options ?? new TableOptions()) with { HasNames = true });

    internal static InvalidDataException NoRows(string path) =>
        new($"{path}: there are no lines of data, only a header; add one example a line.");

    internal static void ReadFeatures(TableReader table, int[] columns, Span<float> features)
    {
        for (var i = 0; i < columns.Length; i++)
        {
            if (table.TryGetNumber(columns[i], out features[i]) && float.IsFinite(features[i]))
                continue;
            throw table.IsMissing(columns[i])
                ? table.Malformed($"{table.Named(columns[i])} has no value; fill it in, or remove the line or the column")
                : table.Malformed(columns[i], "which is not a finite number; correct it, encode it or remove the column");
        }
    }

    private static int[] UsedColumns(TableReader table, IReadOnlyList<string> columns, int labelColumn)
    {
        if (!table.HasNames)
            throw table.Malformed("the first line has no names of columns, and only named ones may be used; give the table a header");
        int[] used =
        [
            .. columns.Select(column => FindColumn(table, column, "Correct the list of columns that may be used")).Distinct().Order(),
        ];
        if (!used.Contains(labelColumn))
            throw table.Malformed(
                $"the label is in the column '{table.Columns[labelColumn]}', which may not be used; allow it, or name another by label=NAME"
            );
        return used.Length > 1
            ? used
            : throw table.Malformed($"no column may be used but the label's, '{table.Columns[labelColumn]}'; allow one more");
    }

    private static int FindColumn(TableReader table, string name, string advice)
    {
        var column = table.IndexOf(name);
        if (column >= 0)
            return column;
        var known = table.HasNames ? string.Join(", ", table.Columns.Take(MaxNamesShown)) : "no names";
        throw table.Malformed($"there is no column '{name}'; the first line has {known}. {advice}");
    }
}
