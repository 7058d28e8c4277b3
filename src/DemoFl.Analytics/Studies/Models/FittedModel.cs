using System.Text.Json.Nodes;
using DemoFl.Learning;
using DemoFl.Protocol;

namespace DemoFl.Analytics.Studies;

/// <summary>A converged regression, and its presentation.</summary>
/// <param name="Question">The question.</param>
/// <param name="Design">The columns.</param>
/// <param name="Fit">The whole model.</param>
/// <param name="Variances">Of the coefficients.</param>
/// <param name="Reduced">The null model, then the models without one term.</param>
internal sealed record FittedModel(
    StudyQuestion Question,
    DesignMatrix Design,
    NewtonFit Fit,
    double[] Variances,
    (string Term, NewtonFit Fit)[] Reduced
)
{
    /// <summary>The name of an exponentiated coefficient, such as "odds ratio"; null for a linear model.</summary>
    public string? Ratio { get; init; }

    /// <summary>The distribution of a coefficient divided by its standard error.</summary>
    public StudentDistribution Distribution { get; init; } = StudentDistribution.Normal;

    /// <summary>Converts a deviance to minus twice the log-likelihood.</summary>
    public Func<double, double> Criterion { get; init; } = deviance => deviance;

    public TaskResult ToResult(string title, JsonObject details, params string[] notes)
    {
        Coefficient[] all =
        [
            .. Fit.Columns.Select((column, i) => Coefficient.Of(column.Name, Fit.Coefficients[i], Math.Sqrt(Variances[i]), Distribution)),
        ];
        var coefficients = new ResultTable(
            "coefficients",
            "Coefficients",
            [
                "term",
                "coefficient",
                "std. error",
                "statistic",
                "p",
                "low",
                "high",
                .. Ratio is null ? [] : (string[])[Ratio, "ratio low", "ratio high"],
            ],
            [
                .. all.Select(c =>
                    (object?[])
                        [
                            c.Name,
                            c.Value,
                            c.Error,
                            c.Statistic,
                            c.Probability,
                            c.Low,
                            c.High,
                            .. Ratios(c.Value, c.Low, c.High).Cast<object>(),
                        ]
                ),
            ]
        );
        var printed = coefficients with
        {
            Columns = ["term", "coefficient", "std. error", .. Ratio is null ? [] : (string[])[Ratio], "95 % CI", "p"],
            Rows =
            [
                .. all.Select(c =>
                    (object?[])
                        [
                            c.Name,
                            Text(c.Value),
                            Text(c.Error),
                            .. Ratios(c.Value).Select(Text),
                            IntervalOf(c),
                            TestResult.TextOf(c.Probability),
                        ]
                ),
            ],
        };
        TestResult[] tests =
        [
            .. Reduced.Where(model => model.Fit.Columns.Length < all.Length).Select(model => TestOf(model.Term, model.Fit)),
        ];
        var tested = new ResultTable(
            "tests",
            "Likelihood-ratio tests",
            ["term", "chi-squared", "df", "p"],
            [.. tests.Select(test => test.Cells)]
        );
        (details["formula"], details["robust"], details["logLikelihood"]) = (
            Question.Formula,
            Question.Robust,
            JsonOutput.Number(Criterion(Fit.Deviance) / -2)
        );
        return new TaskResult($"{title}: {Question.Formula}", [coefficients, tested])
        {
            Shown =
            [
                printed,
                tested with
                {
                    Rows = [.. tests.Select(t => new object?[] { t.Name, $"{t.Statistic:0.00}", t.Freedom, TestResult.TextOf(t.P) })],
                },
            ],
            Details = details,
            Notes = [.. notes, .. Notes()],
            Figure = ForestPlot.Of(all[(Design.HasIntercept ? 1 : 0)..], Ratio),
        };
    }

    private static string Text(double value) => NumberText.Of(value);

    private double[] Ratios(params double[] values) => Ratio is null ? [] : Array.ConvertAll(values, Math.Exp);

    private string IntervalOf(Coefficient c) => string.Join(" to ", (Ratio is null ? [c.Low, c.High] : Ratios(c.Low, c.High)).Select(Text));

    private TestResult TestOf(string term, NewtonFit without) =>
        TestResult.ChiSquared(
            term,
            Math.Max(0, Criterion(without.Deviance) - Criterion(Fit.Deviance)),
            Fit.Columns.Length - without.Columns.Length
        );

    private IEnumerable<string> Notes()
    {
        if (Design.References.Any())
        {
            yield return $"Reference categories: {string.Join(", ", Design.References)}.";
        }

        if (Question.Weights is { } weights)
        {
            yield return $"Weighted by {weights}.{(Question.Robust ? "" : " For sampling or propensity weights, set robust.")}";
        }

        if (Question.Robust)
        {
            yield return "Standard errors are robust (sandwich, HC0). The likelihood-ratio tests are not.";
        }

        if (Fit.Columns.Length > ModelAnalysis.MaxTestedColumns)
        {
            yield return $"Single terms are tested only up to {ModelAnalysis.MaxTestedColumns} coefficients.";
        }
    }
}
