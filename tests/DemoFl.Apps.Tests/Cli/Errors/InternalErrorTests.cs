using System.CommandLine;
using DemoFl.Protocol;

namespace DemoFl.Cli.Tests.Errors;

/// <summary>An <see cref="ArgumentException"/> is the user's mistake only if their input has caused it.</summary>
public sealed class InternalErrorTests : FolderTests
{
    [Fact]
    public async Task Command_Bug_IsAnInternalError()
    {
        (Action Bug, string Place)[] bugs =
        [
            (() => _ = new Hash256(new byte[3]), nameof(Hash256)),
            (() => new List<int>().RemoveAt(0), nameof(InternalErrorTests)),
            (() => _ = new List<int> { Capacity = -1 }, nameof(InternalErrorTests)),
            (() => File.Delete(null!), nameof(InternalErrorTests)),
        ];
        foreach (var (bug, place) in bugs)
        {
            var command = new Command("broken");
            command.SetRefusingAction((_, _) => bug());
            var failure = await Assert.ThrowsAsync<CliException>(() => command.RunAsync());
            ErrorTable.AssertSays(
                "Internal error in {method}: {reason}. This is a bug in DemoFl; please report it.",
                failure.ExitCode,
                failure.Message
            );
            Assert.Contains(place, failure.Message, StringComparison.Ordinal);
        }
    }

    [Theory]
    [InlineData("data split generated:train=20,test=10 --parties 30 --out OUT", "20 examples are too few")]
    [InlineData("data example trial --out ", "The value cannot be an empty string")]
    public async Task Command_MistakeThatALibraryFinds_IsTheUsers(string line, string message)
    {
        var (exitCode, _, error) = await ConsoleRun.InvokeAsync([.. line.Split(' ').Select(word => word == "OUT" ? Folder["out"] : word)]);
        Assert.StartsWith(message, error, StringComparison.Ordinal);
        Assert.Equal(ExitCode.Usage, exitCode);
    }

    [Fact]
    public async Task Command_EmptyJobPath_IsTheUsersMistake()
    {
        var (exitCode, _, error) = await ConsoleRun.InvokeAsync(["run", ""]);
        ErrorTable.AssertSays(
            "The job file's path is empty. Name a file, or leave the argument out.",
            exitCode,
            error.Split('\r', '\n')[0]
        );
    }

    [Slow]
    [LinuxFact]
    public async Task Command_FileSizeLimit_IsNoBug()
    {
        using var limited = Demofl.StartWithFileLimit(8, "data example trial --out", Folder["out"]);
        var (exitCode, _, error) = await limited.EndAsync();
        Assert.StartsWith("Specified file length was too large", error, StringComparison.Ordinal);
        Assert.Equal(ExitCode.Usage, exitCode);
    }

    [Fact]
    public void PublicApi_UsersMistake_ThrowsExactlyArgumentException()
    {
        var thrown = Assert.Throws<ArgumentException>("token", () => new Identity.AdminToken("short"));
        Assert.Equal(ExitCode.Usage, Refusals.CodeOf(thrown));
    }
}
