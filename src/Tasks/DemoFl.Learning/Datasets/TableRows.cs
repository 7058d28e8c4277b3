using DemoFl.Tables;

namespace DemoFl.Learning;

/// <summary>All rows of a table in file order, for prediction. Labels and the label column are optional.</summary>
/// <param name="Examples">The rows, with placeholder labels.</param>
/// <param name="Lines">The line of each row in its file, or its number in its sheet.</param>
/// <param name="Labels">Each row's class; null if unlabelled, or if the file alone does not determine the class indices.</param>
internal sealed record TableRows(Dataset Examples, IReadOnlyList<int> Lines, IReadOnlyList<int?> Labels)
{
    /// <summary>Reads a table for a model.</summary>
    /// <param name="path">The file.</param>
    /// <param name="label">The label column: <c>last</c>, or a name from the header.</param>
    /// <param name="known">The declared classes.</param>
    /// <param name="options">The file's format options.</param>
    /// <param name="inputs">The model's input count, which must equal the number of non-label columns.</param>
    /// <param name="outputs">The model's classes.</param>
    /// <exception cref="InvalidDataException">The file is malformed, or has other columns.</exception>
    internal static TableRows Read(string path, string label, ClassList known, TableOptions options, int inputs, int outputs)
    {
        using var table = TableExamples.Open(path, label, options);
        int labelColumn = LabelColumn(table, label, inputs);
        int[] columns = [.. Enumerable.Range(0, table.Columns.Count).Where(column => column != labelColumn)];
        var features = new FeatureRows(inputs);
        var lines = new List<int>();
        var labelled = new List<int>();
        var labels = new ClassLabels(path);
        while (table.Read())
        {
            TableExamples.ReadFeatures(table, columns, features.Add(lines.Count));
            if (labelColumn >= 0 && table.TextOf(labelColumn) is { Length: > 0 } text)
            {
                labels.Add(text, table.Line);
                labelled.Add(lines.Count);
            }

            lines.Add(table.Line);
        }

        if (lines.Count == 0)
        {
            throw TableExamples.NoRows(path);
        }

        int?[] numbers = new int?[lines.Count];
        var names = known.Names;
        if (labelled.Count > 0)
        {
            (int[] found, _, names) = labels.Number(table.Classes, known);

            // Names are indexed in sort order, so a file that lacks a class would disagree with the model's indices.
            if (labels.AreNumbers || names?.Count == outputs)
            {
                labelled.Index().ToList().ForEach(row => numbers[row.Item] = found[row.Index]);
            }
        }

        var columnNames = new TableNames([.. columns.Select(column => table.Columns[column])], null, names?.Count == outputs ? names : null)
        {
            AreGiven = table.HasNames,
        };
        return new TableRows(new Dataset(features, new int[lines.Count], outputs, columnNames), lines, numbers);
    }

    private static int LabelColumn(TableReader table, string label, int inputs)
    {
        int named = label == TableExamples.LastColumn ? table.Columns.Count - 1 : table.IndexOf(label);
        if (table.Columns.Count == inputs + 1 && named >= 0)
        {
            return named;
        }

        if (table.Columns.Count == inputs && (named < 0 || label == TableExamples.LastColumn))
        {
            return -1;
        }

        throw table.Malformed(
            $"there are {table.Columns.Count} columns, and the model was trained on {inputs} and a label; "
                + "give the table those, with or without the label's"
        );
    }
}
