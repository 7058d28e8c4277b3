using DemoFl.Coordinator.Checks;
using DemoFl.Coordinator.Events;
using DemoFl.Coordinator.Reports;
using DemoFl.Coordinator.Tests.Storage;
using DemoFl.Diagnostics;

namespace DemoFl.Coordinator.Tests.Reports;

/// <summary>A diagnostic keeps its code and subject from its event to the report, and to the run's other servers.</summary>
public sealed class ReportDiagnosticsTests : FolderTests
{
    private static readonly Diagnostic Constant = TrainingCodes.FeatureConstant.Of("x", "x is constant");

    [Fact]
    public void Parse_OwnReport_HasEachRecordOnceAndDerivesTheTexts()
    {
        var row = new DroppedRow("ada", DroppedRow.Failed, "its trainer failed", [1]);
        var note = Constant with { Subject = "y", Severity = DiagnosticSeverity.Note };
        var written = new RunReport { Dropped = [row] }.WithDiagnostics([Constant, Constant with { Text = "Reworded." }, note]);

        var report = RunReport.Parse(written.ToJson());

        Assert.Equal([Constant, note, row.ToDiagnostic()], report.Diagnostics);
        Assert.Equal(Constant.Text, Assert.Single(report.Notices));
        Assert.Equal([Constant.Text, $"{row.Describe()}."], report.Warnings);
    }

    [Fact]
    public void Parse_EarlierReport_MatchesItsServersEvents()
    {
        var report = RunReport.Parse("""{"notices":["odd."],"dropped":[{"name":"ada","cause":"failed","reason":"no","rounds":[1]}]}"""u8);
        RunLine[] events = [new RunLine.SgdFallback("odd"), new RunLine.Warning("ada was dropped from round 1: no")];

        Assert.Equal(events.Select(line => RunLine.DiagnosticOf(line)!), report.Diagnostics);
        Assert.All(report.Diagnostics, diagnostic => Assert.Equal("uncoded", diagnostic.Code));
    }

    [Fact]
    public void Parse_EarlierReportOfAnInterruptedFit_HasTheCodeThatSuccessWithdraws()
    {
        var stored = """{"notices":["the fit was interrupted, so its last model may be a poor trial step of L-BFGS. Use best."]}"""u8;

        Assert.Equal("fit-interrupted", Assert.Single(RunReport.Parse(stored).Diagnostics).Code);
    }

    [Fact]
    public void WithDiagnostics_OfAnOwner_StoresNothing() =>
        Assert.Equal(new RunReport().ToJson(), new RunReport().WithDiagnostics([Constant.ForOwner()]).ToJson());

    [Theory]
    [InlineData(true, "feature-constant")]
    [InlineData(false, "feature-constant fit-interrupted")]
    public void End_AfterAnInterruptedFit_WithdrawsItsCodeOnSuccess(bool succeeded, string codes)
    {
        using var folder = RunFolder.Create(Folder.Path, Some.Job(), Entries.Start, 0.5);
        var file = New();
        file.On(new CoordinatorEvent.Warning(Constant));
        file.On(new CoordinatorEvent.Warning(TrainingCodes.FitInterrupted.Of("any wording")));

        file.End(succeeded, "ended", folder);

        var report = RunReport.Read(Folder.File(RunReport.FileName))!;
        Assert.Equal(codes, string.Join(' ', report.Diagnostics.Select(diagnostic => diagnostic.Code)));
    }

    [Fact]
    public void Tell_HugeRepeatedWarning_SendsOneSmallAddition()
    {
        List<RunReport> news = [];
        var file = New();
        file.Tell = news.Add;
        var warning = new CoordinatorEvent.Warning(new string('<', 100_000));

        file.On(warning);
        file.On(warning);
        file.Flush();

        Assert.InRange(Assert.Single(news).ToJson().Length, 1, 16 * 1024);
    }

    [Fact]
    public void NewEvents_SeveralFindings_GivesEachOnceInItsReleasedKind()
    {
        var rounds = new DiagnosticEvents();
        Diagnostic[] found = [TrainingCodes.ScalesNoisy.Of("noise"), Constant];

        var lines = Array.ConvertAll(rounds.NewEvents(found), happened => RunLine.Parse(RunLine.Of(happened)!.ToJson())!);

        Assert.Equal(["preparationLimited", "warning"], lines.Select(line => line.Kind));
        Assert.Equal(found, lines.Select(line => RunLine.DiagnosticOf(line)!));
        Assert.Empty(rounds.NewEvents(found));
    }

    private ReportFile New() => new(Folder.Path, new Dictionary<string, string>(), TimeProvider.System);
}
