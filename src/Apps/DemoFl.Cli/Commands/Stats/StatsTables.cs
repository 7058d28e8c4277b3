using System.CommandLine;

namespace DemoFl.Cli.Commands.Stats;

/// <summary><c>demofl stats tables</c>: descriptive statistics over all parties' datasets.</summary>
internal sealed class StatsTables
{
    private readonly TableQueryOptions _question = new("statistics", minRows: "an exact statistic");
    private readonly Option<string[]> _cross = new("--cross")
    {
        HelpName = "COLUMN,COLUMN",
        Description = "Cross-tabulate two categorical columns, e.g. --cross sex,disease (repeatable).",
        DefaultValueFactory = _ => [],
    };
    private readonly Option<bool> _noised = new("--noised")
    {
        Description = "Request only noisy counts, without means. Owners can still answer after a few rows or a party have changed.",
    };

    public static Command Create() => new StatsTables().Build();

    private Command Build()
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
            _cross,
            _noised,
        };
        _question.AddTo(command);
        command.SetAction((parsed, _) => RunAsync(parsed));
        return command;
    }

    private Task<int> RunAsync(ParseResult parsed) =>
        _question.RunAsync(parsed, ("cross", string.Join(';', parsed.GetValue(_cross)!)), ("noised", parsed.GetValue(_noised)));
}
