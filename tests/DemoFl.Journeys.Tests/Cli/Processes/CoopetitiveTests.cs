using DemoFl.Trees;

namespace DemoFl.Cli.Tests.Processes;

/// <summary>Coopetitive trees with one process per party: training reveals no sum.</summary>
[Slow]
public sealed class CoopetitiveTests : FolderTests
{
    private static readonly string[] Names = ["east", "north", "south"];

    [LinuxFact]
    public async Task Run_ALeaderDiesAndComesBack_TreesGrowAllTheSame()
    {
        string schema = Folder.Write(
            "schema.json",
            """
            {"fields": [{"name": "months", "type": "number"}, {"name": "abroad", "type": "boolean"}, {"name": "fraud", "type": "boolean"}], "target": "fraud"}
            """
        );
        var random = new Random(5);
        foreach (string name in Names)
        {
            Folder.Write(
                $"{name}.csv",
                "months,abroad,fraud\n"
                    + string.Concat(
                        Enumerable
                            .Range(0, 300)
                            .Select(_ =>
                            {
                                int months = random.Next(100);
                                bool abroad = random.Next(4) == 0;
                                return $"{months},{(abroad ? "true" : "false")},{(months < 20 || (abroad && random.Next(5) > 0) ? "true" : "false")}\n";
                            })
                    )
            );
        }

        string[] job =
        [
            "model=trees",
            $"schema={schema}",
            "layout=coopetitive",
            "parties=3",
            "rounds=4",
            "max-depth=2",
            "max-bin=8",
            "lr=0.5",
            "close-deadline=5s",
            "election-window=0ms",
        ];
        using var server = Demofl.Start(
            "server --json --port 0",
            ["--folder", Folder["run"], .. job.SelectMany(s => new[] { "--set", s })]
        );
        string address = (await server.EventAsync("listening")).Text("address");
        var nodes = Names.ToDictionary(n => n, n => Start(n, address));
        await server.EventAsync("round");
        nodes["north"].Signal("KILL");
        nodes["north"].Dispose();
        nodes["north"] = Start("north", address);

        var (exitCode, output, error) = await server.EndAsync();

        Assert.True(exitCode == ExitCode.Success, output + error);
        var model = TreesFile.Read(Folder["run", "model.json"]);
        Assert.Equal(4, model.Trees.Length);
        Assert.True(model.Predict([5, 0])[1] > 0.7 && model.Predict([90, 0])[1] < 0.3);
        foreach (var node in nodes.Values)
        {
            node.Dispose();
        }
    }

    private Started Start(string name, string address) =>
        Demofl.StartProcess(
            "node --json --allow joint-trees",
            ["--server", address, "--name", name, "--keys", Folder["keys"], "--data", $"csv:{Folder[$"{name}.csv"]}"]
        );
}
