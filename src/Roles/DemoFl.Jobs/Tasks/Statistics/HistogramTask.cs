using System.Globalization;
using DemoFl.Analytics;
using DemoFl.Analytics.Output;
using DemoFl.Privacy;
using DemoFl.Relay;
using DemoFl.Reporting;
using DemoFl.Rounds;
using DemoFl.Rounds.Reporting;
using DemoFl.Tables;

namespace DemoFl.Jobs;

/// <summary>The histogram of one numeric column. It needs no schema.</summary>
internal sealed class HistogramTask : QueryTask
{
    private static readonly JobSetting<string> Column = QueryKey.Text(
        "column",
        "COLUMN",
        "the numeric column, named alike in every dataset"
    );
    private static readonly JobSetting<int> Bins = QueryKey.Integer(
        "bins",
        20,
        1,
        Histogram.MaxBins,
        "number of bins: exact with range, otherwise approximate"
    );
    private static readonly JobSetting<string> Range = QueryKey.Text(
        "range",
        "FROM,TO",
        "the first and last bin edge; with none, an extra round finds them",
        ','
    );

    public override string Name => "histogram";

    public override IReadOnlyList<JobSetting> Settings { get; } = [Column, Bins, Range];

    public override IReadOnlyList<string> SharedKeys => ["min-rows", PrivateJob.Key, "delta"];

    public override IReadOnlyList<string> RequiredKeys => ["column"];

    public override bool NeedsEveryParty => false;

    public override IEnumerable<PartyHandler> Handlers =>
        HandlersByLevel(
            (level, dataset) =>
                level switch
                {
                    ProtectionLevel.Dp => new PrivateQueryParty(dataset.Source),
                    ProtectionLevel.Audited => new AuditedHistogramParty(dataset.Column, dataset.LoggedSource, dataset.MinRows),
                    _ => new HistogramParty(dataset.Column),
                }
        );

    public override string? Objection(JobValues values)
    {
        if (values.TextOf(Range) is { } text && RangeOf(values) is null)
        {
            return $"range is {text}. Give two numbers, the smaller first: 0,120.";
        }

        if (values.IsPrivate && RangeOf(values) is null)
        {
            return "level dp needs public bin edges. Set range, or give --from and --to.";
        }

        if (values.Level() == ProtectionLevel.Strict && values.FirstChanged(TreeKeys.MinRows.Key) is not null)
        {
            return "min-rows is set, but a histogram takes it only at level audited. Set that level, or leave min-rows out.";
        }

        return PrivateQueryJob.Objection(values);
    }

    public override Job Create(JobValues values)
    {
        string column = values.Get(Column);
        var range = RangeOf(values);
        int bins = values.Get(Bins);
        int rounds = range is null ? 2 : 1;
        string title = $"histogram of {column}";
        if (values.IsPrivate)
        {
            var schema = new TableSchema([new SchemaField(column, FieldType.Number) { Minimum = range?.From, Maximum = range?.To }]);
            return PrivateQueryJob.Create(values, new PrivateQuery(schema.ToJson(), [], bins), title);
        }

        var begin = Histogram.Begin(column, bins, range);
        if (values.Level() != ProtectionLevel.Audited)
        {
            var merging = new Histogram { MinRows = SmallestCount.Usual };
            return JobFactory.Make(values, merging, begin, Histogram.LongestAnswer, rounds, title);
        }

        begin = (HistogramState.In(begin.Content) with { MinRows = values.Get(TreeKeys.MinRows) }).ToState();
        return JobFactory.Make(values, new Histogram { IsAudited = true }, begin, Histogram.LongestAnswer, 1 + rounds, title, Attempts);
    }

    public override TaskResult Result(string checkpoint)
    {
        byte[] state = File.ReadAllBytes(checkpoint);
        if (PrivateQuery.IsIn(state))
        {
            return PrivateQueryResult.Of(state);
        }

        var plot = new Histogram().Show(new SubjectState(state)).Plot!;
        var rows = plot.Bars.Select(bar => new object?[] { bar.Label, (long)bar.Value });
        var bins = new ResultTable("bins", "Bins", ["bin", "rows"], [.. rows]);
        var lines = PlotText.Of(plot);
        var result = new TaskResult(plot.Title, [bins])
        {
            Diagnostics = [.. Histogram.Warnings(HistogramState.In(state))],
            Text = output => output.WriteLine(string.Join(output.NewLine, lines)),
        };
        var done = HistogramState.In(state);
        if (done.Parties is { } parties)
        {
            return result.AtLevel(Protection.Audited, parties.Length);
        }

        return done.MinRows is { } fewest
            ? result.Labelled("none", $"Protection level none: bins below {fewest} rows are merged, and no owner logs the question.")
            : result.Labelled("none", "Protection level none: the owners have allowed exact counts, however small.");
    }

    private static (double From, double To)? RangeOf(JobValues values)
    {
        if (values.TextOf(Range)?.Split(',') is not [var first, var last])
        {
            return null;
        }

        return TryParseEdge(first, out double from) && TryParseEdge(last, out double to) && from < to ? (from, to) : null;
    }

    private static bool TryParseEdge(string text, out double edge) =>
        double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out edge) && double.IsFinite(edge);
}
