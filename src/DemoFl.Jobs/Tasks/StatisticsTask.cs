using DemoFl.Analytics.Output;
using DemoFl.Learning;
using DemoFl.Relay;
using DemoFl.Reporting;

namespace DemoFl.Jobs;

/// <summary>Descriptive statistics of every column.</summary>
internal sealed class StatisticsTask : QueryTask
{
    public override string Name => "statistics";

    public override IReadOnlyList<JobSetting> Settings { get; } =
    [
        QueryKey.Text("cross", "COLUMN,COLUMN[; ...]", "pairs of categorical columns to cross-tabulate", ';'),
        QueryKey.Choice("noised", "only noisy counts, without means; owners can still answer after a few rows changed", "false", "true"),
    ];

    public override IEnumerable<PartyHandler> Handlers =>
        [new(Name, TableStatisticsRun.Subject, dataset => new StatisticsParty(dataset.Source, dataset.MinRows))];

    public override Job Create(JobValues values)
    {
        var schema = values.ReadSchema(values.Schema);
        var pairs = values.TextOf("cross") is { } list ? ColumnList.Pairs(schema, list) : [];
        var begin = TableStatisticsRun.Begin(schema, values.IntegerOf("min-rows"), pairs, values.TextOf("noised") == "true");
        int longest = TableStatisticsRun.LongestAnswer(begin);
        return JobFactory.Make(values, new TableStatisticsRun(), begin, longest, TableStatisticsRun.Rounds, "statistics of tables", Attempts);
    }

    public override TaskResult Result(string checkpoint) => StatisticsResult.Of(TableStatistics.Read(checkpoint));
}
