using DemoFl.Cli.Output;
using DemoFl.Coordinator.Events;
using DemoFl.Coordinator.Reports;

namespace DemoFl.Cli.Tests.Runs;

public sealed class LineDisplayTests : IDisposable
{
    private readonly StringWriter _output = new() { NewLine = "\n" };

    [Fact]
    public void Json_EventsAndRounds_PassAsTheyAre()
    {
        var display = new LineDisplay(_output, json: true);
        display.Event(new RunLine.RoundStarted(1, 3), "", "{\"event\":\"roundStarted\"}");
        display.Event(new RunLine.WaitingForNodes(1, 3), "1 of 3 nodes are here", "{\"event\":\"waitingForNodes\"}");
        display.Round(new ReportedRound { Round = 1 }, "{\"event\":\"round\"}");
        Assert.Equal("{\"event\":\"roundStarted\"}\n{\"event\":\"waitingForNodes\"}\n{\"event\":\"round\"}\n", _output.ToString());
    }

    [Fact]
    public void Text_EventForProgramsOnly_PrintsNothing()
    {
        var display = new LineDisplay(_output, json: false);
        display.Event(new RunLine.RoundStarted(1, 3), "", "{}");
        Assert.Empty(_output.ToString());
        display.Event(new RunLine.Aborted(1, "late"), "round 1 aborted: late", "{}");
        Assert.Equal("  round 1 aborted: late\n", _output.ToString());
    }

    [Fact]
    public void Text_ManyArrivals_PrintNotOneLineEach()
    {
        var display = new LineDisplay(_output, json: false);
        for (int i = 1; i <= 100; i++)
        {
            display.Event(new RunLine.WaitingForNodes(i, 100), $"{i} of 100 nodes are here", "{}");
        }

        Assert.True(_output.ToString().Split('\n').Length < 50, _output.ToString());
    }

    [Fact]
    public void Text_Round_IsTheTablesLine()
    {
        var row = new ReportedRound { Round = 12, Parties = 4, Intersection = 4, Leaders = 3 };
        new LineDisplay(_output, json: false).Round(row, "{}");
        Assert.Equal(RoundTable.Line(row) + "\n", _output.ToString());
    }

    [Theory]
    [InlineData("evaluation", false, true)]
    [InlineData("evaluation", true, false)]
    [InlineData("histogram", false, false)]
    public void Round_WithAPlot_ShowsOnlyTheHeldOutFiguresAndOnlyAsText(string subject, bool json, bool isShown)
    {
        var row = new ReportedRound { Subject = subject, Plot = new PlotRow("On 194 rows", [new BarRow("accuracy", 0.75)]) };
        new LineDisplay(_output, json).Round(row, "{}");
        Assert.Equal(isShown, _output.ToString().Contains("\n  On 194 rows\n    accuracy  0.75  #", StringComparison.Ordinal));
    }

    public void Dispose() => _output.Dispose();
}
