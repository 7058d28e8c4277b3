using System.CommandLine;
using DemoFl.Learning;

namespace DemoFl.Cli.Commands.Stats;

/// <summary><c>demofl stats regression</c>: a generalised linear model over all parties' tables.</summary>
internal static class StatsRegression
{
    private static readonly TableQueryOptions Question = new("regression", schema: ", with a target", minRows: "a category's coefficient");
    private static readonly Option<string?> Columns = new("--columns")
    {
        Description = "Predictor columns, e.g. age,sex. Default: all inputs of the schema.",
    };
    private static readonly Option<RegressionFamily?> Family = new("--family")
    {
        Description =
            "GLM family: gaussian (numeric target), binomial (two categories) or poisson (counts). Default: gaussian or binomial, by target type.",
    };

    public static Command Create()
    {
        var command = new Command(
            "regression",
            """
            Fit a generalised linear model (GLM) over all parties' datasets: coefficients, standard errors, p-values, confidence intervals.
            The result equals an unpenalised fit on the pooled complete rows. Each node must allow the task regression.

            Examples:
              demofl stats regression --schema schema.json --parties 4 --roster roster.txt
              demofl stats regression --schema schema.json --columns age,sex --family poisson
              demofl node --server http://127.0.0.1:7070 --name alice --data patients.csv,mapping=mapping.json --allow regression
            """
        )
        {
            Columns,
            Family,
        };
        Question.AddTo(command);
        command.SetAction((parsed, _) => RunAsync(parsed));
        return command;
    }

    private static Task<int> RunAsync(ParseResult parsed) =>
        Question.RunAsync(parsed, ("columns", parsed.GetValue(Columns)), ("family", parsed.GetValue(Family)));
}
