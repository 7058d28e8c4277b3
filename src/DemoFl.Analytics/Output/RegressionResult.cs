using DemoFl.Learning;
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
        var coefficients = new ResultTable(
            "coefficients",
            "Coefficients",
            ["term", "coefficient", "std. error", "statistic", "p", "low", "high"],
            [.. regression.Coefficients.Select(c => new object?[] { c.Name, c.Value, c.Error, c.Statistic, c.Probability, c.Low, c.High })]
        );
        return new TaskResult($"Regression of {regression.Target}, {regression.Rows:N0} rows", [coefficients])
        {
            Diagnostics = regression.Spared > 0 ? [.. warnings, dropped] : [.. warnings],
            Shown = [RegressionText.Table(regression)],
            Notes = [.. RegressionText.Notes(regression)],
            Details = RegressionJson.Of(regression),
            Text = output => RegressionText.Write(regression, output),
        }.AtLevel(level, sites);
    }
}
