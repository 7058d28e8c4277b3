using DemoFl.Cli.Tests.Errors;

namespace DemoFl.Cli.Tests.Processes;

/// <summary>A model of 41 MB, and a heap of 64 MiB.</summary>
[Slow]
public sealed class MemoryLimitTests : FolderTests
{
    private const string Data = "generated:train=12,test=4,size=32";
    private const string Server = $"server --json --port 0 --set data={Data} --set model=mlp:10000 --folder";

    [Fact]
    public async Task Server_ModelCannotFit_SaysWhatItNeeds()
    {
        var (exitCode, _, error) = await RunWithLittleMemoryAsync(Server);

        ErrorTable.AssertSays(
            "The server has too little memory for a model of {size}, which needs a limit of about {size} or more. "
                + "It may use {size}; raise its limit, or train a smaller model.",
            exitCode,
            error
        );
    }

    [Fact]
    public async Task Node_ModelCannotFit_SaysWhatItNeedsAndDoesNotJoin()
    {
        using var server = Demofl.StartProcess(Server, [Folder["hub"]]);
        string address = (await server.EventAsync("listening")).Text("address");

        var (_, _, error) = await RunWithLittleMemoryAsync($"node --server {address} --data {Data} --keys");

        Assert.Contains("does not take part: it has too little memory for a model of 41.4 MB", error, StringComparison.Ordinal);
    }

    private Task<(int ExitCode, string Output, string Error)> RunWithLittleMemoryAsync(string line)
    {
        var start = Started.Command(Started.Host, [TestedProgram.Path, .. line.Split(' '), Folder["small"]]);
        start.Environment["DOTNET_GCHeapHardLimit"] = "4000000";
        return Started.RunAsync(start);
    }
}
