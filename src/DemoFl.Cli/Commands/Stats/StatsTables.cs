using System.CommandLine;

namespace DemoFl.Cli.Commands.Stats;

/// <summary><c>demofl stats tables</c>: descriptive statistics over all parties' datasets.</summary>
internal static class StatsTables
{
    private static readonly TableQueryOptions Question = new("statistics", minRows: "an exact statistic");
    private static readonly Option<string[]> Cross = new("--cross")
    {
        HelpName = "COLUMN,COLUMN",
        Description = "Cross-tabulate two categorical columns, e.g. --cross sex,disease (repeatable).",
        DefaultValueFactory = _ => [],
    };
    private static readonly Option<bool> Noised = new("--noised")
    {
        Description = "Request only noisy counts, without means. Owners can still answer after a few rows or a party have changed.",
    };

    public static Command Create()
    {
        var command = new Command(
            "tables",
            """
            Compute descriptive statistics over all parties' datasets: counts, means, quantiles, categories, cross tables, correlations.
            Exact values are revealed only where noisy counts show enough rows. Each node must allow the task statistics.

            Examples:
              demofl stats tables --schema schema.json --parties 4 --roster roster.txt
              demofl stats tables --schema schema.json --cross sex,disease --page statistics.html
              demofl node --server http://127.0.0.1:7070 --name alice --data patients.csv,mapping=mapping.json --allow statistics
            """
        )
        {
            Cross,
            Noised,
        };
        Question.AddTo(command);
        command.SetAction((parsed, _) => RunAsync(parsed));
        return command;
    }

    private static Task<int> RunAsync(ParseResult parsed) =>
        Question.RunAsync(parsed, ("cross", string.Join(';', parsed.GetValue(Cross)!)), ("noised", parsed.GetValue(Noised)));
}
