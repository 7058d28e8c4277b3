using System.CommandLine;
using DemoFl.Measurements.Bench.Keys;
using DemoFl.Measurements.Bench.LargeModels;
using DemoFl.Measurements.Bench.Latency;
using DemoFl.Measurements.Bench.Learner;
using DemoFl.Measurements.Bench.Ledgers;
using DemoFl.Measurements.Bench.Market;
using DemoFl.Measurements.Bench.Privacy;
using DemoFl.Measurements.Bench.Relaying;
using DemoFl.Measurements.Bench.Rounds;
using DemoFl.Measurements.Bench.Scale;
using DemoFl.Measurements.Bench.Servers;
using DemoFl.Measurements.Bench.Sharing;
using DemoFl.Measurements.Bench.Start;
using DemoFl.Measurements.Bench.Streams;
using DemoFl.Measurements.Bench.Tables;
using DemoFl.Measurements.Bench.Trees;

namespace DemoFl.Measurements.Bench;

/// <summary><c>scripts/bench</c>.</summary>
internal static class BenchCommand
{
    private const int Missed = 1;
    private const int Misused = 2;

    private static readonly ISuite[] RoundSuites =
    [
        new SharingSuite(),
        new LearnerSuite(),
        new RoundSuite(),
        new SmallRoundSuite(),
        new ExactRoundSuite(),
        new ChecksumSuite(),
        .. LatencySuite.All,
        new ScaleSuite(),
        .. LargeModelSuite.All,
        new HeartbeatSuite(),
        new IdleSuite(),
        new RelaySuite(),
        new StartSuite(),
        new StreamSuite(),
    ];

    private static readonly ISuite[] TableSuites =
    [
        new TableSuite(),
        new StatisticsSuite(),
        new StudySuite(),
        new CoxSuite(),
        new PersonsSuite(),
    ];

    private static readonly ISuite[] TreeSuites =
    [
        new OwnersTreesSuite(),
        new PrivateTreesSuite(),
        new TreesSuite(),
        new TreesSuite(onAllCores: true),
        new TreeGrowthSuite("trees-rows", rowFactor: 10, columnFactor: 1),
        new TreeGrowthSuite("trees-columns", rowFactor: 1, columnFactor: 10),
        new TreeRoundsSuite(),
        new JointTreesSuite(),
    ];

    private static readonly ISuite[] LedgerSuites =
    [
        new LedgerSuite(),
        new LedgerScheduleSuite(),
        new LedgerSizeSuite(),
        new RulesSuite(),
        new RulesCostSuite(),
    ];

    /// <summary>All suites, in the order in which they run.</summary>
    private static readonly ISuite[] Suites =
    [
        .. RoundSuites,
        .. TableSuites,
        new FlowerSuite(),
        .. TreeSuites,
        .. LedgerSuites,
        new PrivacySuite(),
        new MarketSuite(),
        new MarketCostSuite(),
        new KeysSuite(),
        new ServersSuite(),
        new QueueSuite(),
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
