namespace DemoFl.Cli.Tests.Python;

/// <summary>A strategy in Python beside the server: the example of docs/develop/extending.md.</summary>
[Slow]
public sealed class StrategyTests : FolderTests
{
    private static string Example =>
        File.ReadAllText(Path.Combine(Repository.Root, "docs", "develop", "extending.md")).Split("```python\n")[1].Split("```")[0];

    [PythonFact("grpc", "google.protobuf", "numpy")]
    public async Task Run_StrategyOfTheDocument_MakesTheModelAndChoosesWhoTakesPart()
    {
        using var strategy = Interpreter.Start(
            "-m",
            "demofl",
            $"{Folder.Write("halfway.py", Example)}:Halfway",
            "--listen",
            $"unix:{Folder["strategy"]}"
        );
        await strategy.LineAsync(l => l.StartsWith("strategy ready", StringComparison.Ordinal));
        string[] job = Small.Job("parties=6", "fraction=0.5", "rounds=4", "epochs=5", $"strategy=unix:{Folder["strategy"]}");
        using var server = Demofl.Start("server --json --port 0", ["--folder", Folder["run"], .. job]);
        string address = (await server.EventAsync("listening")).Text("address");
        var nodes = new[] { "ada", "bob", "eve", "kim", "lea", "max" }.Select(name => Small.Node(Folder, address, name)).ToArray();

        var (exitCode, output, error) = await server.EndAsync();

        Assert.True(exitCode == ExitCode.Success, output + error);
        Assert.Equal([3, 3, 3, 3], server.Events("round").Select(r => r.Number("intersection")));
        Assert.InRange((double)server.Events("round").Last()["accuracy"]!, 0.6, 1);
        Array.ForEach(nodes, n => n.Dispose());
    }
}
