using System.CommandLine;
using DemoFl.Analytics;

namespace DemoFl.Cli.Commands.Stats;

/// <summary><c>demofl stats histogram</c>: a histogram of one numeric column over all parties' datasets.</summary>
internal sealed class StatsHistogram
{
    private readonly Option<string> _column = new("--column")
    {
        Description = "Name of the numeric column, the same in every party's dataset.",
        Required = true,
    };
    private readonly Option<int> _bins = new("--bins")
    {
        Description = "Number of bins: exact with --from and --to, otherwise approximate.",
        DefaultValueFactory = _ => 20,
    };
    private readonly Option<double?> _from = new("--from")
    {
        Description = "Lower edge of the first bin. Without --from and --to, an extra round finds the range.",
    };
    private readonly Option<double?> _to = new("--to") { Description = "Upper edge of the last bin." };
    private readonly QueryOptions _question = new("histogram");

    public static Command Create() => new StatsHistogram().Build();

    private Command Build()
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
            _column,
            _bins,
            _from,
            _to,
        };
        _question.AddTo(command);
        command.SetAction((parsed, _) => RunAsync(parsed));
        return command;
    }

    private Task<int> RunAsync(ParseResult parsed)
    {
        string column = parsed.GetValue(_column)!;
        int bins = OwnData.InRange(parsed, _bins, 1, Histogram.MaxBins);
        string? range = (parsed.GetValue(_from), parsed.GetValue(_to)) switch
        {
            (null, null) => null,
            ({ } from, { } to) when double.IsFinite(from) && double.IsFinite(to) && from < to => $"{from},{to}",
            _ => throw new CliException("Give --from and --to together, the smaller first, or neither."),
        };
        return _question.RunAsync(parsed, ("column", column), ("bins", bins), ("range", range));
    }
}
