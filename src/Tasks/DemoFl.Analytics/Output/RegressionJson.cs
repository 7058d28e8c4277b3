using System.Text.Json.Nodes;

namespace DemoFl.Analytics.Output;

/// <summary>Formats a regression as JSON. Non-finite values become null.</summary>
internal static class RegressionJson
{
    public static JsonObject Of(Regression regression) =>
        new()
        {
            ["target"] = regression.Target,
            ["family"] = regression.Family.ToString().ToLowerInvariant(),
            ["rows"] = regression.Rows,
            ["incomplete"] = CountOf(regression.Incomplete),
            ["barred"] = Texts(regression.Barred),
            ["barredRows"] = CountOf(regression.BarredRows),
            ["spared"] = regression.Spared,
            ["coefficients"] = new JsonArray([.. regression.Coefficients.Select(CoefficientOf)]),
            ["factors"] = new JsonArray([.. regression.Factors.Select(FactorOf)]),
            ["unused"] = Texts(regression.Unused),
            ["deviance"] = Number(regression.Deviance),
            ["nullDeviance"] = Number(regression.NullDeviance),
            ["freedom"] = regression.Freedom,
            ["dispersion"] = Number(regression.Dispersion),
            ["aic"] = Number(regression.Aic),
            ["steps"] = regression.Rounds,
        };

    private static JsonObject CoefficientOf(Coefficient coefficient) =>
        new()
        {
            ["name"] = coefficient.Name,
            ["value"] = Number(coefficient.Value),
            ["error"] = Number(coefficient.Error),
            ["statistic"] = Number(coefficient.Statistic),
            ["p"] = Number(coefficient.Probability),
            ["low"] = Number(coefficient.Low),
            ["high"] = Number(coefficient.High),
        };

    private static JsonObject FactorOf(RegressionFactor factor) =>
        new()
        {
            ["name"] = factor.Name,
            ["reference"] = factor.Reference,
            ["others"] = Texts(factor.Others),
        };

    private static JsonObject CountOf(RowCount count) => new() { ["count"] = count.Rows, ["exact"] = count.IsExact };

    private static JsonArray Texts(IEnumerable<string> texts) => new([.. texts.Select(t => (JsonNode)t)]);

    private static JsonNode? Number(double value) => double.IsFinite(value) ? value : null;
}
