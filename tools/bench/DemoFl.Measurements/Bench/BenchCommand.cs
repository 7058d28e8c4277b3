using System.CommandLine;
using DemoFl.Measurements.Bench.LargeModels;
using DemoFl.Measurements.Bench.Ledgers;
using DemoFl.Measurements.Bench.Privacy;
using DemoFl.Measurements.Bench.Servers;
using DemoFl.Measurements.Bench.Tables;
using DemoFl.Measurements.Bench.Trees;

namespace DemoFl.Measurements.Bench;

/// <summary><c>scripts/bench suites</c>.</summary>
internal static class BenchCommand
{
    private const int Missed = 1;
    private const int Misused = 2;

    /// <summary>All suites, in the order in which they run.</summary>
    private static readonly ISuite[] Suites =
    [
        new StudySuite(),
        new OwnersTreesSuite(),
        new PrivateTreesSuite(),
        new JointTreesSuite(),
        new PrivacySuite(),
        new LedgerScheduleSuite(),
        .. LargeModelSuite.All,
        new ServersSuite(),
    ];

    /// <summary>The values of <c>--only</c>.</summary>
    public static IReadOnlyList<string> SuiteNames { get; } = [.. Suites.Select(suite => suite.Name)];

    public static async Task<int> RunAsync(string[] arguments)
    {
        var quick = new Option<bool>("--quick") { Description = "Run everything once, in seconds, without checking budgets." };
        var json = new Option<FileInfo?>("--json") { Description = "Write the rows to this file, too." };
        var only = new Option<string[]>("--only") { Description = "Only these suites.", AllowMultipleArgumentsPerToken = true };
        only.AcceptOnlyFromAmong([.. SuiteNames]);
        var runs = new Option<uint>("--runs")
        {
            Description = "Measure so many times, and say in the end how often each budget held.",
            DefaultValueFactory = _ => 1,
        };
        runs.Validators.Add(given =>
        {
            if (given.Tokens is [{ Value: "0" }])
                given.AddError("--runs must be 1 or more.");
        });
        var command = new RootCommand("Measures what DemoFl does beside a reference that does as much, in the same run.")
        {
            quick,
            json,
            only,
            runs,
        };
        command.SetAction(
            (parsed, _) =>
            {
                string[] names = parsed.GetValue(only) ?? [];
                return MeasureAsync(parsed.GetValue(quick), parsed.GetValue(json), names, parsed.GetValue(runs));
            }
        );
        var parsed = command.Parse(arguments);
        int exitCode = await parsed.InvokeAsync(new() { ProcessTerminationTimeout = null });
        return parsed.Errors.Count > 0 ? Misused : exitCode;
    }

    private static async Task<int> MeasureAsync(bool isQuick, FileInfo? json, string[] only, uint runs)
    {
        // Results are saved incrementally, so an interrupted run keeps them.
        List<Row> rows = [];
        var report = new Report(DateTime.UtcNow, Report.DescribeMachine(), isQuick, rows);
        for (uint run = 1; run <= runs; run++)
        {
            foreach (var suite in Suites.Where(suite => only.Length == 0 || only.Contains(suite.Name)))
            {
                await Console.Error.WriteLineAsync(runs == 1 ? $"{suite.Name} ..." : $"{suite.Name}, run {run} of {runs} ...");
                Row[] measured = [.. (await suite.MeasureAsync(isQuick)).Select(row => isQuick ? row with { Ok = null } : row)];
                rows.AddRange(measured);
                Console.WriteLine((report with { Rows = measured }).ToTable());
                if (json is not null)
                    await File.WriteAllTextAsync(json.FullName, report.ToJson() + "\n");
            }
        }

        if (runs > 1)
            Console.WriteLine($"\n{report.ToTableOfRuns()}");
        return rows.Any(row => row.IsMissed) ? Missed : 0;
    }
}
