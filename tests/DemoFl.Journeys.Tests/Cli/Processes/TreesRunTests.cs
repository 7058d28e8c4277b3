using DemoFl.Trees;

namespace DemoFl.Cli.Tests.Processes;

/// <summary>Boosted trees end to end, locally and across separate owners.</summary>
[Slow]
public sealed class TreesRunTests : FolderTests
{
    private const string Schema =
        """{"fields": [{"name": "dose", "type": "number"}, {"name": "ward", "type": "string", "categories": ["a", "b"]}, {"name": "days", "type": "number"}], "target": "days"}""";

    private static readonly string[] Rows =
    [
        .. Enumerable.Range(0, 400).Select(i => $"{i % 97}.{i / 97},{(i % 3 == 0 ? "a" : "b")},{(i % 97 > 40 ? 10 : 2) + (i % 3 * 5)}"),
    ];

    [Fact]
    public async Task Run_ThenOwnersTheSameRows_LeaveTheSameModel()
    {
        string schema = Folder.Write("schema.json", Schema),
            all = Write("all.csv", Rows);
        string[] job =
        [
            "--set",
            "model=trees",
            "--set",
            $"schema={schema}",
            "--set",
            "parties=3",
            "--set",
            "rounds=3",
            "--set",
            "max-depth=3",
            "--set",
            "election-window=50ms",
            .. Small.Patient,
        ];
        await Demofl
            .RunAsync("run --set processes=3 --json", ["--folder", Folder["here"], "--set", $"data=csv:{all}", .. job])
            .SucceededAsync();

        using var server = Demofl.Start("server --json --port 0", ["--folder", Folder["there"], .. job]);
        string address = (await server.EventAsync("listening")).Text("address");
        Range[] parts = [0..50, 50..300, 300..];
        RunningProgram[] nodes =
        [
            .. new[] { "alice", "bob", "carol" }.Select(
                (name, i) =>
                    Demofl.Start(
                        $"node --server {address} --name {name} --allow trees",
                        ["--keys", Folder["keys"], "--data", $"csv:{Write($"{name}.csv", Rows[parts[i]])}"]
                    )
            ),
        ];
        foreach (var node in nodes)
        {
            await node.EndAsync().SucceededAsync();
            node.Dispose();
        }

        Assert.Equal(ExitCode.Success, (await server.EndAsync()).ExitCode);
        Assert.Equal(Folder["there/model.json"], server.Events("finished").Single().Text("checkpoint"));
        foreach (string name in new[] { TreesFile.Json, TreesFile.Binary })
        {
            Assert.Equal(await File.ReadAllBytesAsync(Folder[$"here/{name}"]), await File.ReadAllBytesAsync(Folder[$"there/{name}"]));
        }

        Assert.True(File.Exists(Folder["alice.csv.book"]));
        Assert.Empty(Directory.GetFiles(Folder.Path, "all.csv.*book"));
    }

    private string Write(string name, IEnumerable<string> rows) => Folder.Write(name, $"dose,ward,days\n{string.Join('\n', rows)}\n");
}
