using System.Text;
using DemoFl.Coordinator.Reports;
using DemoFl.Coordinator.Storage;
using DemoFl.Learning;
using DemoFl.Reporting;
using DemoFl.Rounds.Reporting;
using DemoFl.Storage;
using DemoFl.Tables;

namespace DemoFl.Jobs;

/// <summary>The results of a run that has ended, as every host writes them into the run folder.</summary>
/// <param name="Checkpoint">The model file or the last state; null if no round was committed.</param>
/// <param name="Answer">A query's result, if it succeeded.</param>
internal sealed record RunResults(string? Checkpoint, TaskResult? Answer)
{
    public const string Json = "result.json";
    public const string Text = "result.txt";
    public const string Page = "result.html";

    /// <param name="task">The run's task.</param>
    /// <param name="checkpoint">The last committed checkpoint, in a subfolder of the run folder, or null.</param>
    /// <param name="succeeded">Whether the run reached its end.</param>
    /// <param name="commit">The last commit of a run that has no journal in its folder.</param>
    public static RunResults Write(JobTask task, string? checkpoint, bool succeeded, V1.RoundCommittedRecord? commit = null)
    {
        if (checkpoint is null)
        {
            return new RunResults(null, null);
        }

        string folder = Path.GetDirectoryName(Path.GetDirectoryName(Path.GetFullPath(checkpoint)))!;
        string model = task.Export(checkpoint, folder);
        string report = Path.Combine(folder, RunReport.FileName);
        if (model != checkpoint && RunReport.Read(report) is { } written)
        {
            (written with { Checkpoint = model }).Write(report);
        }

        var answer = succeeded ? task.Result(checkpoint) : null;
        if (answer is not null && Participation.In(commit ?? JobFolder.ProgressIn(folder)?.LastCommit) is { } sites)
        {
            answer = sites.AddTo(answer);
        }

        answer = answer is null ? null : answer with { Date = DateOnly.FromDateTime(File.GetLastWriteTimeUtc(checkpoint)) };
        foreach (var (name, content) in answer is null ? [] : FilesOf(task.Name, answer, GuaranteeIn(report)))
        {
            DurableFile.Write(Path.Combine(folder, name), stream => stream.Write(Encoding.UTF8.GetBytes(content)));
        }

        return new RunResults(model, answer);
    }

    /// <summary>Every name begins with "result", by which a service and its clients recognise a job's files.</summary>
    internal static IEnumerable<(string Name, string Content)> FilesOf(string task, TaskResult answer, JobGuarantee? guarantee = null)
    {
        var json = answer.ToJson(task);
        json[TaskResult.ShownField] = answer.ShownToJson();
        var page = guarantee is null ? answer : answer.With([], $"{guarantee.Privacy} {guarantee.Recovery}");
        return
        [
            .. answer.Tables.Select(table => ($"result-{table.Name}.csv", CsvOf(table))),
            .. answer.Parts is [] ? PaperFilesOf("", answer) : answer.Parts.SelectMany(part => PaperFilesOf($"{part.Name}-", part.Result)),
            (Text, answer.ToText()),
            (Page, page.ToPage()),
            (Json, json.ToJsonString(JsonOutput.Indented) + "\n"),
        ];
    }

    /// <summary>A damaged report does not cost the result.</summary>
    private static JobGuarantee? GuaranteeIn(string report)
    {
        try
        {
            return RunReport.Read(report)?.Guarantee;
        }
        catch (InvalidDataException)
        {
            return null;
        }
    }

    private static IEnumerable<(string Name, string Content)> PaperFilesOf(string prefix, TaskResult answer) =>
        [
            .. answer.ShownTables.Select(table => ($"result-{prefix}{table.Name}.tex", ResultLatex.Of(answer, table))),
            .. answer.Figure == "" ? [] : new[] { (FigureFile.NameOf(prefix), FigureFile.Of(answer.Figure)) },
            .. answer.FurtherFigures.Select(figure => (FigureFile.NameOf($"{prefix}{figure.Name}-"), FigureFile.Of(figure.Svg))),
            .. answer.SiteFigure == "" ? [] : new[] { (FigureFile.NameOf($"{prefix}by-site-"), FigureFile.Of(answer.SiteFigure)) },
            .. answer.Model == "" ? [] : new[] { ($"result-{prefix}model.json", answer.Model + "\n") },
        ];

    private static string CsvOf(ResultTable table)
    {
        var header = table.Columns.Select(FormulaGuard.Cell);
        var rows = table.Rows.Select(row => row.Select(CsvCellOf));
        return string.Concat(rows.Prepend(header).Select(cells => string.Join(',', cells) + "\n"));
    }

    /// <summary>Only text is guarded against formulas, so that -Inf reads back as a number.</summary>
    private static string CsvCellOf(object? cell) => cell is string text ? FormulaGuard.Cell(text) : ResultTable.ExactTextOf(cell);
}
