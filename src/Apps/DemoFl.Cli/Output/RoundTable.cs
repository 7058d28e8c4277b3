using System.Globalization;
using DemoFl.Coordinator.Events;
using DemoFl.Coordinator.Reports;
using DemoFl.Hosting.Runs;
using DemoFl.Learning;
using DemoFl.Protocol;
using Spectre.Console;

namespace DemoFl.Cli.Output;

/// <summary>The live table of a run: a row a round, and the last event below.</summary>
internal sealed class RoundTable : IRunDisplay
{
    private const int RowsShown = 30;

    private readonly Table _table = new Table().Border(TableBorder.Simple)
        .AddColumns("round", "parties", "leaders", "seconds", "up", "down", "loss", "accuracy", "events");

    private readonly Lock _gate = new();
    private readonly List<string> _pending = [];
    private string _status = "starting";
    private LiveDisplayContext? _live;

    /// <summary>Shows the table while <paramref name="work"/> runs.</summary>
    public Task<T> ShowAsync<T>(Func<Task<T>> work) => AnsiConsole.Live(Picture()).StartAsync(async live =>
    {
        _live = live;
        try
        {
            return await work();
        }
        finally
        {
            _status = string.Join(Environment.NewLine, _pending);
            Refresh();
        }
    });

    public void Event(RunLine happened, string text, string json)
    {
        if (text.Length == 0)
        {
            return;
        }

        lock (_gate)
        {
            if (RunLine.DiagnosticOf(happened) is not null)
            {
                // It stays above the table, whose old rows are removed.
                AnsiConsole.WriteLine(text);
                return;
            }

            _status = text;
            if (happened is RunLine.LeadersSeated or RunLine.Aborted or RunLine.LeaderLost or RunLine.Resumed or RunLine.TenureOver
                or RunLine.Refused or RunLine.Evaluated or RunLine.Dropped)
            {
                _pending.Add(text);
            }

            Refresh();
        }
    }

    public void Round(ReportedRound row, string json)
    {
        lock (_gate)
        {
            if (row.Stage is { } stage)
            {
                _pending.Add(ReportedRound.Measured(stage));
            }

            if (row.Metrics is not null)
            {
                _pending.Add(MetricText.Of("", null, null, row.Metrics));
            }

            _table.AddRow([.. Cells(row).Append(string.Join("; ", _pending)).Select(c => new Text(c))]);
            if (_table.Rows.Count > RowsShown)
            {
                _table.RemoveRow(0);
            }

            _pending.Clear();
            _pending.AddRange(HeldOutFigures(row));
            _status = $"round {row.Round + 1} is under way{RunLines.ProgressNote(row.Progress, row.Round)}";
            Refresh();
        }
    }

    /// <summary>The same facts as one line.</summary>
    public static string Line(ReportedRound row)
    {
        string[] cells = [.. Cells(row)];
        string judged = row.Stage is { } stage ? ReportedRound.Measured(stage)
            : row.Loss is not null || row.Accuracy is not null ? Figures(row.Loss, row.Accuracy)
            : row.TrainingLoss is not null ? $"{Figures(row.TrainingLoss, row.TrainingAccuracy)}  {SourceOf(row)}"
            : "";
        judged += $"  {MetricText.Of("", null, null, row.Metrics)}";
        return $"  round {cells[0],3}  {cells[1],7} parties  {cells[3],6} s  {cells[4],8} up  {cells[5],8} down  {judged}".TrimEnd()
            + RunLines.ProgressNote(row.Progress, row.Round);
    }

    /// <inheritdoc cref="RunLines.HeldOutFigures"/>
    public static IEnumerable<string> HeldOutFigures(ReportedRound row)
    {
        var plot = row.Plot is { } own ? new Plot(own.Title, [.. own.Bars.Select(bar => new PlotBar(bar.Label, bar.Value))]) : null;
        return RunLines.HeldOutFigures(row.Subject, plot).Select(line => $"  {line}");
    }

    private static IEnumerable<string> Cells(ReportedRound row) =>
    [
        $"{row.Round}", $"{row.Intersection}/{row.Parties}", $"{row.Leaders}", row.Seconds.ToString("0.00", CultureInfo.InvariantCulture),
        Bytes.Show(row.BytesUp), Bytes.Show(row.BytesDown), row.Loss is null && row.TrainingLoss is not null ? $"{Loss(row.TrainingLoss)} {SourceOf(row)}" : Loss(row.Loss),
        Share(row.Accuracy ?? (row.Loss is null ? row.TrainingAccuracy : null)),
    ];

    private static string Figures(double? loss, double? accuracy) =>
        $"loss {Loss(loss),7}{(accuracy is null ? "" : $"  accuracy {Share(accuracy),7}")}";

    private static string SourceOf(ReportedRound row) =>
        row.IsValidation ? "in validation, before this round" : row.IsAsReceived ? "in training, before this round" : "in training";

    private static string Loss(double? loss) => loss is { } value ? NumberText.Of(value) : "-";

    private static string Share(double? accuracy) => accuracy is { } share ? NumberText.Percent(Judgement.ShareOf(share)) : "-";

    private Rows Picture() => new(_table, new Text(_status));

    private void Refresh() => _live?.UpdateTarget(Picture());
}
