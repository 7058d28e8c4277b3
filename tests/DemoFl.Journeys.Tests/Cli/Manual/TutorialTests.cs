using System.Globalization;
using System.Text.RegularExpressions;

namespace DemoFl.Cli.Tests.Manual;

/// <summary>The quickstart and the tutorials run as typed, to the results that they describe.</summary>
[Slow]
public sealed partial class TutorialTests(ITestOutputHelper log) : FolderTests
{
    [UnixFact]
    public async Task Quickstart_AsTyped_TrainsResumesAndPlots()
    {
        string output = await RunAsync(new Tutorial("quickstart.md"), needsProcesses: true);

        Assert.InRange(AccuracyIn(output), 90, 100);
        Assert.Single(Directory.GetFiles(Folder["run", "checkpoints"], "round-*15.safetensors"));
        Assert.Contains("Accuracy", File.ReadAllText(Folder["curves.svg"]), StringComparison.Ordinal);
    }

    [UnixFact]
    public async Task Hospitals_AsTyped_PrintsTheMappingPredictionsAndRegression()
    {
        var tutorial = new Tutorial("tutorial-hospitals.md");

        string output = await RunAsync(tutorial);

        Assert.Contains(tutorial.Quote("temp_f"), output, StringComparison.Ordinal);
        Assert.Contains(tutorial.Quote("odds ratio"), output, StringComparison.Ordinal);
        Assert.Contains("masked vectors left this node", output, StringComparison.Ordinal);
        Assert.Equal(4, Directory.GetFiles(Folder["hospitals"], "*.book").Length);

        // Training is stochastic, so the two probabilities match only approximately.
        string[][] quoted = [.. tutorial.Quote("P001").Split('\n').Select(line => line.Split(','))];
        string[][] predicted = [.. File.ReadLines(Folder["hospitals", "predictions.csv"]).Select(line => line.Split(','))];
        Assert.Equal(1 + 5, predicted.Length);
        Assert.Equal(quoted[0], predicted[0]);
        foreach (var (expected, actual) in quoted.Zip(predicted).Skip(1))
        {
            Assert.Equal(expected[..^2], actual[..^2]);
            Assert.Equal(Number(expected[^1]), Number(actual[^1]), 0.1);
        }
    }

    [Journey]
    [PythonFact("grpc", "google.protobuf", "torch")]
    public async Task PyTorch_AsTyped_LearnsTheCircle() =>
        Assert.InRange(AccuracyIn(await RunAsync(new Tutorial("tutorial-pytorch.md"))), 0.9, 1);

    [PythonFact("grpc", "google.protobuf")]
    public async Task Study_AsTyped_PrintsTheTablesAndWritesTheReport()
    {
        var tutorial = new Tutorial("tutorial-study.md");

        string output = await RunAsync(tutorial);

        string[] parts =
        [
            tutorial.Quote("SMD"),
            tutorial.Quote("hazard ratio"),
            "arm[T.drug]:sex[T.male]",
            tutorial.Quote("Finding"),
            "Risk      HIGH",
            "a plan is denied",
            "This amends the plan",
            "exactly: 7",
        ];
        Assert.All(parts, part => Assert.Contains(part, output, StringComparison.Ordinal));
        Assert.Matches("(?s)Table 1 by arm.*Survival curves.*Forest plot", File.ReadAllText(Folder["trial", "job-1", "result.html"]));
    }

    /// <summary>The page's script stops unless its Cox model is R's. Its driver writes to the input of a real process.</summary>
    [Journey]
    [RPackageFact]
    public async Task FromR_AsTyped_PrintsDataFrames()
    {
        var page = new Tutorial("../guides/r.md");

        Assert.Contains(page.Quote("hazard ratio"), await RunAsync(page, needsProcesses: true), StringComparison.Ordinal);
    }

    [RPackageFact]
    public async Task Paper_AsTyped_PrintsItsTablesAndDrawsItsFigures()
    {
        var page = new Tutorial("../guides/paper.md");

        Assert.Contains(page.Quote("hazard ratio"), await RunAsync(page), StringComparison.Ordinal);
        Assert.Contains("/Count 2", File.ReadAllText(Folder["figures.pdf"]), StringComparison.Ordinal);
    }

    [Journey]
    [UnixFact]
    public async Task Federation_AsTyped_TrainsFromKitsAndChangesMembers()
    {
        string output = await RunAsync(new Tutorial("tutorial-federation.md"));

        Assert.Contains("ok    clock     agrees with localhost:", output, StringComparison.Ordinal);
        Assert.Matches(@"(?m)^site +south +removed", output);
        Assert.Equal(2, Regex.Count(output, @"(?m)^ *[12] +job +succeeded .* ada\b"));
        Assert.Contains("[exposed-by-jobs]", File.ReadAllText(Folder["west", "node.log"]), StringComparison.Ordinal);

        // Guessing gets 51 %, and a model that reads the follow-up time over 75 %.
        Assert.InRange(AccuracyIn(output), 53, 68);
        Assert.Contains("Risk factors for death after treatment", output, StringComparison.Ordinal);
        Assert.Contains("masked vectors left this node", output, StringComparison.Ordinal);
    }

    /// <summary>The weekly run gives every page real processes. The stand-in for the program needs Python.</summary>
    private async Task<string> RunAsync(Tutorial tutorial, bool needsProcesses = false)
    {
        bool hosted = !needsProcesses && !Effort.IsExhaustive && File.Exists(Interpreter.Path);
        string output = await tutorial.RunAsync(Folder, hosted);
        log.WriteLine(output);
        return output;
    }

    private static double AccuracyIn(string output) => Number(Assert.Single(Accuracy().Matches(output)).Value);

    private static double Number(string text) => double.Parse(text, CultureInfo.InvariantCulture);

    [GeneratedRegex(@"(?<=^accuracy +)[\d.]+", RegexOptions.Multiline)]
    private static partial Regex Accuracy();

    /// <summary>Skipped, with the reason, without the R package, reticulate or a sandbox for site functions.</summary>
    [AttributeUsage(AttributeTargets.Method)]
    private sealed class RPackageFactAttribute : FactAttribute
    {
        public RPackageFactAttribute()
        {
            string[] libraries = (Environment.GetEnvironmentVariable("R_LIBS") ?? "").Split(Path.PathSeparator);
            bool hasPackage = Array.Exists(libraries, library => File.Exists(Path.Combine(library, "demofl", "DESCRIPTION")));
            Skip = hasPackage
                ? new Python.RFactAttribute("reticulate").Skip ?? new JobCode.Tests.SandboxFactAttribute().Skip
                : "Needs the R package on R_LIBS: run scripts/test-deps --r, and then scripts/test.";
        }
    }
}
