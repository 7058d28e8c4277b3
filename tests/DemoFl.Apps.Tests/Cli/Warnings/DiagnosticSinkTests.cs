using DemoFl.Diagnostics;

namespace DemoFl.Cli.Tests.Warnings;

public sealed class DiagnosticSinkTests
{
    private static readonly Diagnostic North = TableCodes.TotalsSkipped.Of("north", "One");
    private static readonly Diagnostic East = TableCodes.TotalsSkipped.Of("east", "One");
    private static readonly Diagnostic Other = TableCodes.UnitsRowSkipped.Of("north", "One");

    private readonly List<Diagnostic> _shown = [];

    [Fact]
    public void Report_Repeat_IsDecidedByCodeAndSubjectAlone()
    {
        DiagnosticSink.Current = new DiagnosticSink(_shown.Add);

        DiagnosticSink.Report(North, North with { Text = "Two." }, null, East, Other);

        Assert.Equal([North, East, Other], _shown);
        Assert.Equal("Warning: One. [totals-skipped]", North.ToString());
    }

    [Fact]
    public void Add_IgnoredCode_IsRecordedButNeitherShownNorAWarning()
    {
        List<Diagnostic> recorded = [];
        var sink = new DiagnosticSink(_shown.Add) { Ignored = [North.Code], Recorded = recorded.Add };

        sink.Add(North);

        Assert.Empty(_shown);
        Assert.Empty(sink.All.Warnings());
        Assert.True(Assert.Single(recorded).IsIgnored);
        Assert.Equal(North, Assert.Single(sink.OfJob));
    }

    [Fact]
    public void Admit_NewDiagnostic_LeavesTheShowingToTheCaller()
    {
        DiagnosticSink.Current = new DiagnosticSink(_shown.Add);

        Assert.True(DiagnosticSink.Admit(North));
        Assert.False(DiagnosticSink.Admit(North));
        DiagnosticSink.Report(North);
        Assert.Empty(_shown);

        DiagnosticSink.ReportAgain(North);
        Assert.Single(_shown);
    }

    [Fact]
    public void BeginJob_RepeatOfAnEarlierJob_IsShownAgainAndKeptOnce()
    {
        var sink = new DiagnosticSink(_shown.Add);
        sink.Add(North);
        sink.Add(East);

        sink.BeginJob();
        sink.Add(North);

        Assert.Equal([North, East, North], _shown);
        Assert.Equal(["east", "north"], sink.All.Select(diagnostic => diagnostic.Subject));
        Assert.Equal(North, Assert.Single(sink.OfJob));
    }

    [Fact]
    public void Withdraw_Code_RemovesAllItsSubjects()
    {
        var sink = new DiagnosticSink(_shown.Add);
        Array.ForEach([North, East, Other], sink.Add);

        sink.Withdraw(TableCodes.TotalsSkipped);

        Assert.Equal(Other, Assert.Single(sink.All));
    }

    [Fact]
    public void Add_BeyondTheCapacityFromManyThreads_ShowsEachOnceAndForgetsTheOldest()
    {
        int shown = 0;
        var sink = new DiagnosticSink(_ => Interlocked.Increment(ref shown));
        sink.Add(Other);

        Parallel.For(0, 2 * DiagnosticSink.Capacity, i => sink.Add(North with { Subject = $"{i % DiagnosticSink.Capacity}" }));

        Assert.Equal((DiagnosticSink.Capacity + 1, DiagnosticSink.Capacity), (shown, sink.All.Length));
        Assert.DoesNotContain(Other, sink.All);
    }

    [Fact]
    public async Task Current_OfAnInnerHost_DoesNotReplaceTheCallers()
    {
        DiagnosticSink.Current = new DiagnosticSink(_shown.Add);

        await Task.Run(() =>
        {
            DiagnosticSink.Report(North);
            DiagnosticSink.Current = new DiagnosticSink(_ => { });
            DiagnosticSink.Report(East);
        });
        DiagnosticSink.Report(Other);

        Assert.Equal([North, Other], _shown);
    }
}
