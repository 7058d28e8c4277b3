using DemoFl.Learning;

namespace DemoFl.Analytics.Output;

/// <summary>A regression as a task's result.</summary>
internal static class RegressionResult
{
    public static TaskResult Of(Regression regression)
    {
        var coefficients = new ResultTable(
            "coefficients",
            "Coefficients",
            ["term", "coefficient", "std. error", "statistic", "p", "low", "high"],
            [.. regression.Coefficients.Select(c => new object?[] { c.Name, c.Value, c.Error, c.Statistic, c.Probability, c.Low, c.High })]
        );
        return new TaskResult($"Regression of {regression.Target}, {regression.Rows:N0} rows", [coefficients])
        {
            Notes = [.. RegressionText.Notes(regression)],
            Details = RegressionJson.Of(regression),
            Text = output => RegressionText.Write(regression, output),
        };
    }
}
