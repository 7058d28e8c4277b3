using System.CommandLine;
using System.Text;
using DemoFl.Analytics.Output;
using DemoFl.Jobs;
using DemoFl.Learning;
using DemoFl.Tables;

namespace DemoFl.Cli.Commands.Stats;

/// <summary><c>demofl stats tables</c>: descriptive statistics over all parties' datasets.</summary>
internal static class StatsTables
{
    private static readonly TableQueryOptions Question = new(schema: "", minRows: "an exact statistic");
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

    private static readonly Option<FileInfo?> Page = new("--page") { Description = "Also write an HTML report with plots to this file." };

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
            Page,
        };
        Question.AddTo(command);
        command.SetAction((parsed, _) => RunAsync(parsed));
        return command;
    }

    private static Task<int> RunAsync(ParseResult parsed) =>
        Question.RunAsync(
            parsed,
            (schema, least) =>
                TableStatisticsRun.Begin(
                    schema,
                    least,
                    parsed.GetValue(Cross)!.Select(pair => PairOf(schema, pair)),
                    parsed.GetValue(Noised)
                ),
            (job, begin) =>
                JobFactory.Make(
                    job,
                    new TableStatisticsRun(),
                    begin,
                    TableStatisticsRun.LongestAnswer(begin),
                    TableStatisticsRun.Rounds,
                    "statistics of tables",
                    TableQueryOptions.Attempts
                ),
            (result, ready) => Show(TableStatistics.Read(result), ready, parsed.GetValue(Page)?.FullName)
        );

    /// <summary>Splits two comma-separated column names, which may themselves contain commas.</summary>
    private static (int Down, int Across) PairOf(TableSchema schema, string pair)
    {
        for (int comma = pair.IndexOf(','); comma > 0; comma = pair.IndexOf(',', comma + 1))
        {
            var (down, across) = (IndexOf(pair[..comma]), IndexOf(pair[(comma + 1)..]));
            if (down >= 0 && across >= 0)
            {
                return (down, across);
            }
        }

        throw new CliException(
            $"--cross {pair} is not two fields of the schema with a comma between them; it has {string.Join(", ", schema.Fields.Where(f => f.HasLevels).Select(f => f.Name))}."
        );

        int IndexOf(string name) => schema.Fields.Select(f => f.Name).ToList().IndexOf(name.Trim());
    }

    private static void Show(TableStatistics statistics, ReadyServer ready, string? page)
    {
        if (ready.Events is { } events)
        {
            events.Write("statistics", StatisticsJson.Of(statistics));
        }
        else
        {
            StatisticsText.Write(statistics, Console.Out);
        }

        if (page is not null)
        {
            WholeFile.Write(page, stream => stream.Write(Encoding.UTF8.GetBytes(StatisticsPage.Of(statistics))));
        }
    }
}
