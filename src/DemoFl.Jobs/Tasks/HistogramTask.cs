using System.Globalization;
using DemoFl.Learning;
using DemoFl.Relay;
using DemoFl.Reporting;

namespace DemoFl.Jobs;

/// <summary>The histogram of one numeric column. It needs no schema.</summary>
internal sealed class HistogramTask : QueryTask
{
    public override string Name => "histogram";

    public override IReadOnlyList<JobSetting> Settings { get; } =
    [
        QueryKey.Text("column", "COLUMN", "the numeric column, named alike in every dataset"),
        QueryKey.Integer("bins", 20, 1, Histogram.MaxBins, "number of bins: exact with range, otherwise approximate"),
        QueryKey.Text("range", "FROM,TO", "the first and last bin edge; with none, an extra round finds them", ','),
    ];

    public override IReadOnlyList<string> SharedKeys => [];

    public override IReadOnlyList<string> RequiredKeys => ["column"];

    public override bool NeedsEveryParty => false;

    public override IEnumerable<PartyHandler> Handlers => [new(Name, Name, dataset => new HistogramParty(dataset.Column))];

    public override string? Objection(JobValues values) =>
        values.TextOf("range") is { } text && RangeOf(values) is null ? $"range is {text}. Give two numbers, the smaller first: 0,120." : null;

    public override Job Create(JobValues values)
    {
        var (column, range) = (values.Texts["column"], RangeOf(values));
        var begin = Histogram.Begin(column, values.IntegerOf("bins"), range);
        return JobFactory.Make(values, new Histogram(), begin, Histogram.LongestAnswer, range is null ? 2 : 1, $"histogram of {column}");
    }

    public override TaskResult Result(string checkpoint)
    {
        var plot = new Histogram().Show(new SubjectState(File.ReadAllBytes(checkpoint))).Plot!;
        var bins = new ResultTable("bins", "Bins", ["bin", "rows"], [.. plot.Bars.Select(b => new object?[] { b.Label, (long)b.Value })]);
        return new TaskResult(plot.Title, [bins]) { Text = output => output.WriteLine(string.Join(output.NewLine, PlotText.Of(plot))) };
    }

    private static (double From, double To)? RangeOf(JobValues values) =>
        values.TextOf("range")?.Split(',') is [var first, var last]
        && double.TryParse(first, NumberStyles.Float, CultureInfo.InvariantCulture, out double from)
        && double.TryParse(last, NumberStyles.Float, CultureInfo.InvariantCulture, out double to)
        && double.IsFinite(from) && double.IsFinite(to) && from < to
            ? (from, to)
            : null;
}
