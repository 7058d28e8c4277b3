using System.CommandLine;
using DemoFl.Learning;

namespace DemoFl.Cli.Commands.Stats;

/// <summary><c>demofl stats histogram</c>: a histogram of one numeric column over all parties' datasets.</summary>
internal static class StatsHistogram
{
    private static readonly Option<string> Column = new("--column")
    {
        Description = "Name of the numeric column, the same in every party's dataset.",
        Required = true,
    };
    private static readonly Option<int> Bins = new("--bins")
    {
        Description = "Number of bins: exact with --from and --to, otherwise approximate.",
        DefaultValueFactory = _ => 20,
    };
    private static readonly Option<double?> From = new("--from")
    {
        Description = "Lower edge of the first bin. Without --from and --to, an extra round finds the range.",
    };
    private static readonly Option<double?> To = new("--to") { Description = "Upper edge of the last bin." };
    private static readonly QueryOptions Question = new("histogram");

    public static Command Create()
    {
        var command = new Command(
            "histogram",
            """
            Compute a histogram of a numeric column over all parties' datasets. Each node must allow the task histogram.

            Examples:
              demofl stats histogram --column age
              demofl stats histogram --column age --from 0 --to 120 --bins 12 --parties 5 --roster roster.txt
              demofl node --server http://127.0.0.1:7070 --name alice --data patients.csv --allow histogram
            """
        )
        {
            Column,
            Bins,
            From,
            To,
        };
        Question.AddTo(command);
        command.SetAction((parsed, _) => RunAsync(parsed));
        return command;
    }

    private static Task<int> RunAsync(ParseResult parsed)
    {
        var (column, bins) = (parsed.GetValue(Column)!, OwnData.InRange(parsed, Bins, 1, Histogram.MaxBins));
        string? range = (parsed.GetValue(From), parsed.GetValue(To)) switch
        {
            (null, null) => null,
            ({ } from, { } to) when double.IsFinite(from) && double.IsFinite(to) && from < to => $"{from},{to}",
            _ => throw new CliException("Give --from and --to together, the smaller first, or neither."),
        };
        return Question.RunAsync(parsed, ("column", column), ("bins", bins), ("range", range));
    }
}
