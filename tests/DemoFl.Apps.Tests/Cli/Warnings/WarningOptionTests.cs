using DemoFl.Cli.Tests.Errors;
using DemoFl.Diagnostics;

namespace DemoFl.Cli.Tests.Warnings;

public sealed class WarningOptionTests : FolderTests
{
    private const string NoteLine = "Note: Plain. [plain-aggregation]\n";

    [Fact]
    public async Task FailOnWarning_Warning_EndsWithItsOwnCodeAfterTheOutput()
    {
        string[] line = ["run", "--dry-run", "--folder", Folder["run"], .. Small.Job("leaders=2", "heartbeat=1m"), "--fail-on-warning"];

        var (exitCode, output, error) = await ConsoleRun.InvokeAsync(line);

        ErrorTable.AssertSays(
            "--fail-on-warning is set, and there are warnings: {codes}. The result is kept. "
                + "Fix their causes, or list them in --ignore-warning.",
            exitCode,
            error
        );
        Assert.Matches("warnings: heartbeat-too-slow\\.", error);
        Assert.Matches(@"(?m)^Warning: .* \[heartbeat-too-slow\]$", output);
        Assert.DoesNotMatch("Warning", await ConsoleRun.InvokeAsync([.. line, "--ignore-warning=heartbeat-too-slow"]).SucceededAsync());
    }

    [Theory]
    [InlineData(ExitCode.Failed)]
    [InlineData(ExitCode.Interrupted)]
    public async Task FailOnWarning_CommandThatFails_KeepsItsExitCode(int exitCode) =>
        Assert.Equal(exitCode, (await WarnAsync(["--fail-on-warning"], exitCode)).ExitCode);

    [Theory]
    [InlineData("--ignore-warning totals-skipped --ignore-warning answer-failed")]
    [InlineData("--ignore-warning totals-skipped,answer-failed")]
    [InlineData("--ignore-warning totals-skipped,not-a-sum,answer-failed")]
    public async Task FailOnWarning_OnlyANoteAndIgnoredCodes_Succeeds(string options) =>
        Assert.Equal((ExitCode.Success, NoteLine), await WarnAsync(["--fail-on-warning", .. options.Split(' ')]));

    [Fact]
    public async Task Options_InAConfigurationFile_Apply()
    {
        string config = Folder.Write("node.yaml", "fail-on-warning: true\nignore-warning: [totals-skipped]\n");

        var failure = await Assert.ThrowsAsync<CliException>(() => WarnAsync(["--config", config]));

        Assert.Equal(ExitCode.Warned, failure.ExitCode);
        Assert.Contains("warnings: answer-failed.", failure.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("totals-skiped", "; did you mean '{code}'?")]
    [InlineData("qqqqqqqqqqqqqqqq", ".")]
    public async Task IgnoreWarning_UnknownCode_IsRefusedBeforeAnyWork(string code, string hint)
    {
        var (exitCode, _, error) = await ConsoleRun.InvokeAsync("keys", "token", "--out", Folder["tokens.txt"], "--ignore-warning", code);

        ErrorTable.AssertSays(
            $"--ignore-warning: '{{text}}' is not a code{hint} "
                + "A warning ends with its code in brackets, and docs/reference/diagnostics.md lists all codes.",
            exitCode,
            error
        );
        Assert.Empty(Folder.Files);
    }

    [Fact]
    public async Task Diagnostics_AsText_AreOneLineEach()
    {
        const string Expected = "Warning: Totals. [totals-skipped]\nWarning: Two\uFFFDlines. [answer-failed]\n" + NoteLine;

        Assert.Equal((ExitCode.Success, Expected), await WarnAsync([]));
    }

    [Fact]
    public async Task Diagnostics_AsJson_AreOneObjectEachAndIncludeIgnoredOnes()
    {
        const string Expected = """
            {"event":"diagnostic","code":"totals-skipped","severity":"warning","audience":"owner","subject":"a","text":"Totals."}
            {"event":"diagnostic","code":"answer-failed","severity":"warning","audience":"owner","subject":"b","text":"Two\nlines."}
            {"event":"diagnostic","code":"plain-aggregation","severity":"note","audience":"operator","subject":"","text":"Plain."
            """;

        var (_, error) = await WarnAsync(["--diagnostics", "json", "--ignore-warning", "plain-aggregation"]);

        Assert.Equal(Expected + ",\"ignored\":true}\n", error);
    }

    /// <summary>Parses a node's options, and runs a stand-in that reports two warnings, a repeat and a note.</summary>
    private static async Task<(int ExitCode, string Error)> WarnAsync(string[] options, int exitCode = ExitCode.Success)
    {
        var root = CommandLine.RootFor(["node"]);
        var parsed = root.Read(["node", .. options]);
        Assert.Empty(parsed.Errors);
        using var error = new StringWriter { NewLine = "\n" };
        return (await root.Diagnostics.RunAsync(parsed, error, ReportAsync), error.ToString());

        Task<int> ReportAsync()
        {
            var totals = TableCodes.TotalsSkipped.Of("a", "Totals");
            DiagnosticSink.Report(totals, NodeCodes.AnswerFailed.Of("b", "Two\nlines"), totals, GeneralCodes.PlainAggregation.Of("Plain"));
            return Task.FromResult(exitCode);
        }
    }
}
