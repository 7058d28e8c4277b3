using System.CommandLine;
using DemoFl.Analytics.Output;
using DemoFl.Jobs;
using DemoFl.Learning;
using DemoFl.Tables;

namespace DemoFl.Cli.Commands.Stats;

/// <summary><c>demofl stats regression</c>: a generalised linear model over all parties' tables.</summary>
internal static class StatsRegression
{
    private static readonly TableQueryOptions Question = new(schema: ", with a target", minRows: "a category's coefficient");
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
        Question.RunAsync(
            parsed,
            (schema, least) => RegressionRun.Begin(schema, ColumnsOf(schema, parsed.GetValue(Columns)), parsed.GetValue(Family), least),
            (job, begin) =>
                JobFactory.Make(
                    job,
                    new RegressionRun(),
                    begin,
                    RegressionRun.LongestAnswer(begin),
                    RegressionRun.Rounds,
                    "regression",
                    TableQueryOptions.Attempts
                ),
            (result, ready) => Show(Regression.Read(result), ready)
        );

    /// <summary>Splits a comma-separated list of column names, which may themselves contain commas.</summary>
    private static List<string>? ColumnsOf(TableSchema schema, string? columns)
    {
        if (columns is null)
        {
            return null;
        }

        var names = new List<string>();
        string[] parts = columns.Split(',');
        for (int first = 0, length; first < parts.Length; first += length)
        {
            length = Enumerable
                .Range(1, parts.Length - first)
                .Reverse()
                .FirstOrDefault(count => schema.Fields.Any(f => f.Name == NameOf(count)), 1);
            names.Add(NameOf(length));

            string NameOf(int count) => string.Join(',', parts.Skip(first).Take(count)).Trim();
        }

        return names;
    }

    private static void Show(Regression regression, ReadyServer ready)
    {
        if (ready.Events is { } events)
        {
            events.Write("regression", RegressionJson.Of(regression));
        }
        else
        {
            RegressionText.Write(regression, Console.Out);
        }
    }
}
