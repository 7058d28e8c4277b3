using DemoFl.Learning;
using DemoFl.Tables;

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
    /// <param name="warnings">Receives the diagnostics, which the caller reports.</param>
    public static Dataset Load(string spec, TableTask? task, string? split, bool all, List<Diagnostic> warnings)
    {
        if (IsWhole(spec, split, all))
        {
            return Datasets.LoadUnsplit(spec, task);
        }

        var set = task is null ? Datasets.Load(spec) : Datasets.Load(spec, task, DatasetLimits.None);
        var data = split == Train ? set.Train : set.Test;
        int total = set.Train.Count + set.Test.Count;
        if (Datasets.IsTable(spec) && data.Count > 0 && data.Count < total)
        {
            warnings.Add(SplitWarning(data.Count, total, split));
        }

        return data;
    }

    /// <summary>Predicts the labelled rows that <see cref="Load"/> would select, exactly as <c>model predict</c> does.</summary>
    public static (TableAnswer[] Answers, List<Diagnostic> Warnings) Answer(
        ITableModel model,
        string spec,
        string? split,
        bool all,
        CancellationToken cancellation
    )
    {
        bool isWhole = IsWhole(spec, split, all);
        using var rows = model.OpenRows(spec);
        rows.Filter = model.Task.Filter;
        rows.TrackPersons(isWhole ? PersonChoice.EachRow : Datasets.PersonFor(spec, model.Task));
        TableAnswer[] read = [.. model.Answer(rows, cancellation)],
            labelled = [.. read.Where(answer => !double.IsNaN(answer.Target))];
        UnusableCells.RequireNone(rows);
        if (rows is { Filter: { } filter, Filtered: { Kept: 0, Dropped: > 0 } })
        {
            throw new InvalidDataException($"{spec}: no row passes the filter '{filter.Text}'. Check the filter and the table.");
        }

        if (labelled.Length == 0)
        {
            throw new CliException(
                $"No row of '{spec}' has a value of '{TextTable.Printable(model.Task.Target.Name)}', so the model cannot be evaluated."
            );
        }

        List<Diagnostic> warnings = [.. Gaps(model.Task, rows, read.Length, labelled.Length)];
        if (isWhole)
        {
            return (labelled, warnings);
        }

        var labelledRows = Enumerable.Range(0, read.Length).Where(row => !double.IsNaN(read[row].Target));
        var persons = rows.FindPersons() ?? rows.IdentifyPersons();
        var (train, test) = Datasets.SplitOf(spec, model.Task, labelled.Length, persons?.Among(labelledRows));
        TableAnswer[] chosen = [.. (split == Train ? train : test).Select(row => labelled[row])];
        warnings.InsertRange(0, chosen.Length < labelled.Length ? [SplitWarning(chosen.Length, labelled.Length, split)] : []);
        return chosen.Length > 0 ? (chosen, warnings) : throw NoSplit(spec, split ?? Test);
    }

    public static CliException NoSplit(string spec, string split) =>
        new($"The set '{spec}' has no {split} split. Give --split {(split == Test ? Train : Test)}.");

    /// <summary>Reads the table once more, to report filtered rows and rows without a target.</summary>
    public static void WarnOfGaps(ITableModel model, string spec, List<Diagnostic> warnings)
    {
        using var rows = model.OpenRows(spec);
        rows.Filter = model.Task.Filter;
        int total = 0;
        int labelled = 0;
        for (; rows.Read(); total++)
        {
            labelled += double.IsNaN(rows[model.Task.Schema.Target!.Value]) ? 0 : 1;
        }

        warnings.AddRange(Gaps(model.Task, rows, total, labelled));
    }

    private static bool IsWhole(string spec, string? split, bool all) =>
        all && (split is not null || !Datasets.IsTable(spec))
            ? throw new CliException("--all evaluates every row of a table. Leave it out with --split or an image dataset.")
            : all || (Datasets.Canonical(spec) != spec && split is null);

    private static Diagnostic SplitWarning(int used, int total, string? split) =>
        split is null
            ? ModelCodes.TestSplitAssumed.Of(
                $"using {used} of {total} rows, the table's {Test} split. To use every row, give the path without csv:."
            )
            : ModelCodes.SplitChosen.Of($"using {used} of {total} rows, the table's {split} split.");

    private static IEnumerable<Diagnostic> Gaps(TableTask task, SchemaRows rows, int total, int labelled)
    {
        int dropped = rows.Filtered.Dropped;
        if (dropped > 0)
        {
            yield return ModelCodes.RowsOutsideFilter.Of(
                $"{dropped} of {total} rows fail the model's filter '{rows.Filter!.Text}' and are left out."
            );
        }

        if (total - labelled - dropped is > 0 and int unlabelled)
        {
            yield return ModelCodes.RowsWithoutTarget.Of(
                task.Target.Name,
                $"{unlabelled} of {total} rows have no value of '{task.Target.Name}' and are left out."
            );
        }

        foreach (var warning in rows.Misfits.PredictionWarnings)
        {
            yield return warning;
        }
    }
}
