using DemoFl.Cli.Output;
using DemoFl.Coordinator.Events;
using DemoFl.Coordinator.Reports;
using Microsoft.Extensions.Time.Testing;

namespace DemoFl.Cli.Tests;

public sealed class QueryProgressTests
{
    private const string Status = "  3 sites have answered round 7";

    private static readonly ReportedRound Row = new()
    {
        Round = 7,
        Parties = 3,
        Intersection = 3,
        Leaders = 3,
    };

    [Fact]
    public void Pipe_RoutineSteps_LeaveOnlySlowProgressAndRecovery()
    {
        var clock = new FakeTimeProvider();
        using var output = new StringWriter { NewLine = "\n" };
        using var progress = new QueryProgress(output, isTerminal: false, clock);
        var display = new QuietDisplay(progress);

        display.Event(new RunLine.Listening("address", null), "server", "");
        display.Event(new RunLine.Listening("address", "pages"), "console", "");
        display.Event(new RunLine.LeadersSeated(1, 0, []), "term 1", "");
        display.Event(new RunLine.KeysReady(1, 3, 0, 0), "keys", "");
        display.Round(Row, "");
        display.Event(RunLine.Parse("""{"event":"aborted"}""")!, "aborted", "");
        display.Event(new RunLine.LeadersSeated(2, 0, []), "term 2", "");
        clock.Advance(TimeSpan.FromSeconds(10));
        display.Round(Row, "");
        display.Round(Row, "");
        display.Event(new RunLine.LeadersSeated(3, 0, []), "term 3", "");

        Assert.Equal($"  console\n  aborted\n  term 2\n{Status}\n", output.ToString());
    }

    [Fact]
    public void Terminal_WarningAndEnd_EraseTheStatus()
    {
        using var output = new StringWriter { NewLine = "\n" };
        using (var progress = new QueryProgress(output, isTerminal: true, new FakeTimeProvider()))
        {
            progress.Round(Row, "");
            progress.Event(new RunLine.Warning("odd"), "odd", "");
            progress.Round(Row, "");
        }

        string erased = $"\r{Status}\r{new string(' ', Status.Length)}\r";
        Assert.Equal($"{erased}  odd\n{erased}", output.ToString());
    }
}
