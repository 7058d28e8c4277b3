namespace DemoFl.Cli.Tests.Errors;

/// <summary>What the machine or the other end of a connection has against a command.</summary>
public sealed class ErrorPlaceTests : FolderTests
{
    [Theory]
    [InlineData("--port")]
    [InlineData("--http-port")]
    public async Task Server_PortInUse_NamesThePortAndItsOption(string option)
    {
        using var other = new TakenPort();
        string[] line = option == "--port" ? Bad.ServerLine(Folder, port: $"{other.Number}") : [.. Bad.ServerLine(Folder), option, $"{other.Number}"];
        var (exitCode, _, error) = await ConsoleRun.InvokeAsync(line);
        ErrorTable.AssertSays(
            "Cannot listen on {address}:{port}: {reason}. Stop what uses the port, or name another by {option}; 0 takes a free one.", exitCode, error);
        Assert.Contains($":{other.Number}: another program listens there. ", error, StringComparison.Ordinal);
        Assert.Contains($"by {option};", error, StringComparison.Ordinal);
        Assert.False(File.Exists(Folder["run", "journal"]));
    }

    /// <summary>Nobody, not even root, makes files in /proc.</summary>
    [LinuxFact]
    public async Task Command_FolderThatCannotBeWritten_NamesItsOptionAndTheFix()
    {
        const string Row = "{option} {folder} cannot be used: nothing can be written in {folder}, {reason}. Name a folder that can be written.";
        string[][] lines =
        [
            Bad.RunLine(Folder, "/proc/demofl"), Bad.ServerLine(Folder, "/proc/demofl"), [.. Bad.NodeLine(Folder), "--keys", "/proc/demofl"],
            ["data", "make", "--spec", Bad.Grey, "--out", "/proc/demofl"], ["model", "export", Bad.Checkpoint(Folder), "--out", "/proc/demofl/m.npz"],
            ["demo", "--folder", "/proc/demofl"],
        ];
        foreach (string[] line in lines)
        {
            var (exitCode, _, error) = await ConsoleRun.InvokeAsync(line);
            ErrorTable.AssertSays(Row, exitCode, error);
        }
    }
}
