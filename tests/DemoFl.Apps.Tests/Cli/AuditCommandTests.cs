using DemoFl.Cli.Tests.Errors;

namespace DemoFl.Cli.Tests;

/// <summary>What an operator is told about the audit that a server has written.</summary>
[Slow]
public sealed class AuditCommandTests : FolderTests
{
    [Fact]
    public async Task Verify_OfAServersAudit_SaysWhatWasDoneToIt()
    {
        using (var server = Demofl.Start("server --json --port 0", ["--folder", Folder["run"], .. Small.Job()]))
        {
            string address = (await server.EventAsync("listening")).Text("address");
            using var alice = Demofl.Start("node --json", ["--server", address, "--name", "alice", "--keys", Folder["keys"], "--data", Small.Data]);
            await server.EventAsync("waitingForNodes", e => e.Number("present") == 1);
            await ConsoleRun.InvokeAsync(["node", "--server", address, "--name", "bob", "--keys", Folder["keys"], "--data", Small.Data, "--min-k", "9"]);
        }

        string path = Folder["run", "audit.jsonl"];
        string[] lines = await File.ReadAllLinesAsync(path);
        Assert.Contains("\"kind\":\"admitted\"", lines[0], StringComparison.Ordinal);
        Assert.Contains("\"name\":\"alice\"", lines[0], StringComparison.Ordinal);
        Assert.Contains("\"name\":\"bob\"", lines[1], StringComparison.Ordinal);
        var (exitCode, output, _) = await ConsoleRun.InvokeAsync(["audit", "verify", Folder["run"]]);
        Assert.Equal(ExitCode.Success, exitCode);
        Assert.Contains($"{lines.Length} lines verified.", output, StringComparison.Ordinal);

        await SaysAsync("No line in {folder} has the SHA-256 {hash}: the log was truncated, or that line is older than line {n}.", "--holds", new string('a', 64));
        await File.WriteAllLinesAsync(path, lines[1..]);
        await SaysAsync("Verification failed: {file}:{line}: this is line {n} and follows line {n}.");
        await File.WriteAllLinesAsync(path, [lines[0].Replace("alice", "carol", StringComparison.Ordinal), .. lines[1..]]);
        await SaysAsync("Verification failed: {file}:{line}: line {n}, before it, is not as it was written.");
        await File.WriteAllLinesAsync(path, [lines[0], "{}", .. lines[1..]]);
        await SaysAsync("Verification failed: {file}:{line}: this line is not linked to the one before it.");
    }

    private async Task SaysAsync(string row, params string[] more)
    {
        var (exitCode, output, error) = await ConsoleRun.InvokeAsync(["audit", "verify", Folder["run"], .. more]);
        ErrorTable.AssertSays(row, exitCode, error);
        Assert.Empty(output);
    }
}
