using DemoFl.Analytics;
using DemoFl.Analytics.Migration;
using DemoFl.Analytics.Output;
using DemoFl.Privacy;
using DemoFl.Relay;
using DemoFl.Reporting;

namespace DemoFl.Jobs;

/// <summary>Descriptive statistics of every column.</summary>
internal sealed class StatisticsTask : QueryTask
{
    private const string Title = "statistics of tables";

    private static readonly JobSetting<string> Cross = QueryKey.Text(
        "cross",
        "COLUMN,COLUMN[; ...]",
        "pairs of categorical columns to cross-tabulate",
        ';'
    );
    public static readonly JobSetting<bool> Noised = QueryKey.Flag(
        "noised",
        "only noisy counts, without means; owners can still answer after a few rows changed"
    );

    public override string Name => "statistics";

    public override IReadOnlyList<JobSetting> Settings { get; } = [Cross, Noised];

    public override IReadOnlyList<string> SharedKeys => [.. base.SharedKeys, PrivateJob.Key, "delta"];

    public override bool CanSettle => true;

    public override IEnumerable<PartyHandler> Handlers =>
        HandlersByLevel(
            (level, dataset) =>
                level == ProtectionLevel.Dp
                    ? new PrivateQueryParty(dataset.Source)
                    : new StatisticsParty(dataset.LoggedSource, dataset.MinRows)
        );

    public override string? Objection(JobValues values) => PrivateQueryJob.Objection(values);

    public override Job Create(JobValues values)
    {
        var schema = values.ReadSchema(values.Schema);
        var pairs = values.TextOf(Cross) is { } list ? ColumnList.Pairs(schema, list) : [];
        var begin = TableStatisticsRun.Begin(schema, values.Get(TreeKeys.MinRows), pairs, values.Get(Noised));
        var state = StatisticsState.In(begin.Content) with { Level = values.NamedLevel() };
        var run = new TableStatisticsRun { Level = state.Level, MinSites = StudyTask.NamedKMin(values) };
        int longest = TableStatisticsRun.LongestAnswer(begin);
        if (values.IsPrivate)
        {
            return PrivateQueryJob.Create(values, new PrivateQuery(state.Schema, state.Crossed, Bins: 0), Title);
        }

        var job = JobOf(values, run, state.ToState(), longest, 1 + TableStatisticsRun.Rounds, Title);
        return QueryTexts.AsStored(job, values);
    }

    public override TaskResult Result(string checkpoint)
    {
        byte[] state = File.ReadAllBytes(checkpoint);
        if (FinishedQuery.Find(state) is { } finished)
        {
            return finished.Result;
        }

        return PrivateQuery.IsIn(state) ? PrivateQueryResult.Of(state) : StatisticsResult.Of(new StatisticsPlan(StatisticsState.In(state)));
    }
}
