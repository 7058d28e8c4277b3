using DemoFl.Analytics.Output;
using DemoFl.Learning;
using DemoFl.Relay;
using DemoFl.Reporting;

namespace DemoFl.Jobs;

/// <summary>A generalised linear model.</summary>
internal sealed class RegressionTask : QueryTask
{
    public override string Name => "regression";

    public override IReadOnlyList<JobSetting> Settings { get; } =
    [
        QueryKey.Text("columns", "COLUMN[,COLUMN...]", "the columns to use; none for all inputs of the schema", ','),
        QueryKey.Choice(
            "family",
            "GLM family; auto: gaussian or binomial, by the target's type",
            "auto",
            "gaussian",
            "binomial",
            "poisson"
        ),
    ];

    public override IEnumerable<PartyHandler> Handlers =>
        HandlersByLevel((_, dataset) => new RegressionParty(dataset.LoggedSource, dataset.MinRows));

    public override Job Create(JobValues values)
    {
        var schema = values.ReadSchema(values.Schema);
        var columns = values.TextOf("columns") is { } list ? ColumnList.Names(schema, list) : null;
        RegressionFamily? family = Enum.TryParse(values.TextOf("family"), ignoreCase: true, out RegressionFamily named) ? named : null;
        var begin = RegressionRun.Begin(schema, columns, family, values.IntegerOf("min-rows"));
        var run = new RegressionRun { Level = values.NamedLevel() };
        begin = (RegressionState.In(begin.Content) with { Level = run.Level }).ToState();
        return JobFactory.Make(values, run, begin, RegressionRun.LongestAnswer(begin), 2 + RegressionRun.Rounds, Name, Attempts);
    }

    public override TaskResult Result(string checkpoint) =>
        RegressionResult.Of(new RegressionPlan(RegressionState.In(File.ReadAllBytes(checkpoint))));
}
