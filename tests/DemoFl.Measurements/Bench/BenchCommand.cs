using System.CommandLine;
using DemoFl.Measurements.Bench.Keys;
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

    private static readonly ISuite[] Suites =
    [
        new SharingSuite(), new LearnerSuite(), new RoundSuite(), new ScaleSuite(), new HeartbeatSuite(), new IdleSuite(), new RelaySuite(), new StartSuite(), new StreamSuite(),
        new TableSuite(),
        new StatisticsSuite(),
        new StudySuite(),
        new FlowerSuite(),
        new OwnersTreesSuite(),
        new JointOwnersSuite(),
        new TreesSuite(),
        new TreeRoundsSuite(),
        new JointTreesSuite(),
        new LedgerSuite(),
        new LedgerSizeSuite(),
        new RulesSuite(),
        new RulesCostSuite(),
        new PrivacySuite(),
        new MarketSuite(),
        new MarketCostSuite(),
        new MarketCallsSuite(),
        new KeysSuite(),
        new ServersSuite(),
    ];

    /// <summary>What <c>--only</c> takes.</summary>
    public static IReadOnlyList<string> SuiteNames { get; } = [.. Suites.Select(suite => suite.Name)];

    public static async Task<int> RunAsync(string[] arguments)
    {
        var quick = new Option<bool>("--quick") { Description = "Run everything once over, in seconds, and judge nothing." };
        var json = new Option<FileInfo?>("--json") { Description = "Write the rows to this file, too." };
        var only = new Option<string?>("--only") { Description = "Only this suite." };
        only.AcceptOnlyFromAmong([.. SuiteNames]);
        var command = new RootCommand("Measures what DemoFl does beside a reference that does as much, in the same run.") { quick, json, only };
        command.SetAction((parsed, _) => MeasureAsync(parsed.GetValue(quick), parsed.GetValue(json), parsed.GetValue(only)));
        var parsed = command.Parse(arguments);
        int exitCode = await parsed.InvokeAsync(new() { ProcessTerminationTimeout = null });
        return parsed.Errors.Count > 0 ? Misused : exitCode;
    }

    private static async Task<int> MeasureAsync(bool isQuick, FileInfo? json, string? only)
    {
        // What has been measured is there when somebody stops the rest.
        List<Row> rows = [];
        foreach (var suite in Suites.Where(suite => only is null || suite.Name == only))
        {
            await Console.Error.WriteLineAsync($"{suite.Name} ...");
            Row[] measured = [.. (await suite.MeasureAsync(isQuick)).Select(row => isQuick ? row with { Ok = null, Floor = null } : row)];
            rows.AddRange(measured);
            var report = new Report(DateTime.UtcNow, Report.DescribeMachine(), isQuick, rows);
            Console.WriteLine((report with { Rows = measured }).ToTable());
            if (json is not null) await File.WriteAllTextAsync(json.FullName, report.ToJson() + "\n");
        }

        return rows.Any(row => row.IsMissed) ? Missed : 0;
    }
}
