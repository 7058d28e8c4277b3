using System.Xml.Linq;
using DemoFl.Coordinator.Reports;

namespace DemoFl.Cli.Tests;

/// <summary>A run's curves as a picture.</summary>
public sealed class PlotCommandTests : FolderTests
{
    [Fact]
    public async Task Plot_OfARun_DrawsItsThreeCurvesAndTakesWordsForText()
    {
        new RunReport
        {
            Job = new Dictionary<string, string> { ["model"] = "onnx:<script>&\"x\"\u0001" },
            Reason = "20 rounds committed",
            Rounds = [.. Rounds(20, n => 1 - (0.5 / n))],
        }.Write(Folder["report.json"]);
        var (exitCode, output, error) = await ConsoleRun.InvokeAsync(["plot", Folder.Path, "--out", Folder["new/curves.svg"]]);
        Assert.True(exitCode == ExitCode.Success, error);
        Assert.Equal(Folder["new/curves.svg"], output.Trim());

        var picture = XDocument.Load(Folder["new/curves.svg"]).Root!;
        string[] texts = [.. picture.Descendants().Where(e => e.Name.LocalName is "text").Select(e => e.Value)];
        Assert.Contains("onnx:<script>&\"x\"\uFFFD", texts);
        Assert.Equal(
            ["Accuracy", "Loss", "Seconds"],
            texts
                .Where(t =>
                    t.StartsWith("Accuracy", StringComparison.Ordinal)
                    || t.StartsWith("Loss", StringComparison.Ordinal)
                    || t.StartsWith("Seconds", StringComparison.Ordinal)
                )
                .Select(t => t.Split("on ", 2)[0].Split(' ')[0])
        );
        Assert.Contains("97.5 %", texts);
        Assert.Contains("0.05", texts);
        Assert.Equal(3, picture.Descendants().Count(e => (string?)e.Attribute("class") == "line"));
        Assert.DoesNotContain(picture.Descendants(), e => e.Name.LocalName is "script" or "image" || e.Attribute("href") is not null);
    }

    /// <summary>Plots a standalone report file to standard output.</summary>
    [Fact]
    public async Task Plot_OfUnevaluatedRounds_ShowsHowLongTheyTook()
    {
        new RunReport { Rounds = [.. Rounds(5_000, _ => null)] }.Write(Folder["old.json"]);
        var (exitCode, output, error) = await ConsoleRun.InvokeAsync(["plot", Folder["old.json"]]);
        Assert.True(exitCode == ExitCode.Success, error);
        var line = Assert.Single(XDocument.Parse(output).Descendants(), e => (string?)e.Attribute("class") == "line");
        Assert.InRange(((string)line.Attribute("d")!).Count(c => c == 'L'), 600, 1500);
    }

    [Fact]
    public async Task Plot_Json_HasTheFileOrThePicture()
    {
        new RunReport { Rounds = [.. Rounds(3, _ => 0.5)] }.Write(Folder["report.json"]);
        var written = await PlotCommand.Create().FactsAsync(Folder.Path, "--out", Folder["c.svg"]);
        Assert.Equal(await File.ReadAllTextAsync(written.Text("file")), (await PlotCommand.Create().FactsAsync(Folder.Path)).Text("svg"));
    }

    private static IEnumerable<ReportedRound> Rounds(int count, Func<int, double?> accuracy) =>
        Enumerable
            .Range(1, count)
            .Select(n => new ReportedRound
            {
                Round = (ulong)n,
                Seconds = n == 3 ? 90 : 1.5,
                Accuracy = accuracy(n),
                Loss = accuracy(n) is null ? null : 1.0 / n,
            });
}
