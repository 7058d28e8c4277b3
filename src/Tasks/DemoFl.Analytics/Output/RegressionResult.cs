using DemoFl.Rounds;
using DemoFl.Tables;

namespace DemoFl.Analytics.Output;

/// <summary>A regression as a task's result.</summary>
internal static class RegressionResult
{
    public static TaskResult Of(
        Regression regression,
        RegressionPlan plan,
        Protection level,
        int sites,
        params IEnumerable<Diagnostic> found
    )
    {
        var warnings = OpenQuestions.WarningsFor(plan.Schema, plan.Fields).Concat(RegressionText.Warnings(regression)).Concat(found);
        var dropped = StudyCodes.RowsDroppedAtRandom.Of(
            $"{regression.Spared} of {regression.Rows + regression.Spared} rows were dropped at random to prevent differencing: an earlier "
                + "answer covered nearly the same rows. To use all rows, ask at level audited, or fix a cohort before the first question."
        );
        string[] columns = ["term", "coefficient", "std. error", "statistic", "p", "low", "high"];
        var coefficients = new ResultTable("coefficients", "Coefficients", columns, [.. regression.Coefficients.Select(RowOf)]);
        return new TaskResult($"Regression of {regression.Target}, {regression.Rows:N0} rows", [coefficients])
        {
            Diagnostics = regression.Spared > 0 ? [.. warnings, dropped] : [.. warnings],
            Shown = [RegressionText.Table(regression)],
            Notes = [.. RegressionText.Notes(regression)],
            Details = RegressionJson.Of(regression),
            Text = output => RegressionText.Write(regression, output),
        }.AtLevel(level, sites);
    }

    private static object?[] RowOf(Coefficient term) =>
        [term.Name, term.Value, term.Error, term.Statistic, term.Probability, term.Low, term.High];
}
