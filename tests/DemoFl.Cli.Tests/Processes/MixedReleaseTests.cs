namespace DemoFl.Cli.Tests.Processes;

/// <summary>Two builds that speak different versions of the protocol.</summary>
public sealed class MixedReleaseTests : FolderTests
{
    public MixedReleaseTests()
    {
        Directory.CreateDirectory(Folder["this"]);
        Directory.CreateDirectory(Folder["next"]);
        foreach (string file in Directory.EnumerateFiles(AppContext.BaseDirectory).Where(f => Path.GetExtension(f) is ".dll" or ".json"))
        {
            File.Copy(file, Folder["this", Path.GetFileName(file)]);
            File.Copy(file, Folder["next", Path.GetFileName(file)]);
        }

        File.Copy(Path.Combine(AppContext.BaseDirectory, "NextRelease", "DemoFl.Protocol.dll"), Folder["next", "DemoFl.Protocol.dll"], overwrite: true);
    }

    [Theory]
    [InlineData("this", "next", "the node speaks protocol version 2, the server 1; run the same release on both")]
    [InlineData("next", "this", "the node speaks protocol version 1, the server 2; run the same release on both")]
    public async Task Node_OfAnotherVersion_IsToldSoAndEnds(string serverRelease, string nodeRelease, string words)
    {
        using var server = Demofl.StartRelease(Folder[serverRelease], "server --json --port 0", ["--folder", Folder["run"], .. Small.Job()]);
        string address = (await server.EventAsync("listening")).Text("address");
        using var node = Demofl.StartRelease(Folder[nodeRelease], "node --json --name alice", "--server", address, "--keys", Folder["keys"], "--data", Small.Data);
        var (exitCode, _, error) = await node.EndAsync();
        Assert.Equal(ExitCode.Refused, exitCode);
        Assert.Contains(words, error, StringComparison.Ordinal);
    }
}
