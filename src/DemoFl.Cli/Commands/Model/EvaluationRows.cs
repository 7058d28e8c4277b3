using DemoFl.Learning;

namespace DemoFl.Cli.Commands;

/// <summary>Selects the examples that a model is applied to, and warns whenever rows of a table are left out.</summary>
internal static class EvaluationRows
{
    public const string Test = "test",
        Train = "train";

    /// <summary>Loads the examples. By default these are all rows of a plain path, and the test split of any other dataset.</summary>
    /// <param name="spec">The dataset.</param>
    /// <param name="task">The model's columns, if it stores them.</param>
    /// <param name="split">The split that the user chose, if any.</param>
    /// <param name="all">Whether the user asked for all rows.</param>
    /// <param name="warnings">Standard error.</param>
    public static Dataset Load(string spec, TableTask? task, string? split, bool all, TextWriter warnings)
    {
        if (all && (split is not null || !Datasets.IsTable(spec)))
        {
            throw new CliException("--all evaluates every row of a table. Leave it out with --split or an image dataset.");
        }

        bool isPlainPath = Datasets.Canonical(spec) != spec;
        if (all || (isPlainPath && split is null))
        {
            return Datasets.LoadUnsplit(spec, task);
        }

        var set = task is null ? Datasets.Load(spec) : Datasets.Load(spec, task, DatasetLimits.None);
        var data = split == Train ? set.Train : set.Test;
        int total = set.Train.Count + set.Test.Count;
        if (Datasets.IsTable(spec) && data.Count > 0 && data.Count < total)
        {
            string fix = split is null ? " To use every row, give the path without csv:." : "";
            warnings.WriteLine($"Warning: using {data.Count} of {total} rows, the table's {split ?? Test} split.{fix}");
        }

        return data;
    }

    /// <summary>Reads the table once more, to report filtered rows, rows without a target and values that count as missing.</summary>
    public static void WarnOfGaps(ITableModel model, string spec, TextWriter warnings)
    {
        using var rows = model.OpenRows(spec);
        rows.Filter = model.Task.Filter;
        int total = 0,
            unlabelled = 0;
        for (; rows.Read(); total++)
        {
            unlabelled += double.IsNaN(rows[model.Task.Schema.Target!.Value]) ? 1 : 0;
        }

        if (rows is { Filter: { } filter, Filtered.Dropped: > 0 and int dropped })
        {
            unlabelled -= dropped;
            string text = TextTable.Printable(filter.Text);
            warnings.WriteLine($"Warning: {dropped} of {total} rows fail the model's filter '{text}' and are left out.");
        }

        if (unlabelled > 0)
        {
            string target = TextTable.Printable(model.Task.Target.Name);
            warnings.WriteLine($"Warning: {unlabelled} of {total} rows have no value of '{target}' and are left out.");
        }

        TablePredictions.Warn(rows.Misfits, warnings);
    }
}
