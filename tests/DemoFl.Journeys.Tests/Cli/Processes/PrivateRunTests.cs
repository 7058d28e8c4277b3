namespace DemoFl.Cli.Tests.Processes;

/// <summary>Differential privacy end to end: planning, a local run, and budget accounting in the owners' disclosure logs.</summary>
[Slow]
public sealed class PrivateRunTests : FolderTests
{
    private const string Schema = """
        {"fields": [{"name": "dose", "type": "number", "constraints": {"minimum": 0, "maximum": 100}}, {"name": "ward", "type": "string", "categories": ["a", "b"]},
         {"name": "sick", "type": "boolean"}], "target": "sick"}
        """;

    private static readonly string[] Rows =
    [
        .. Enumerable.Range(0, 3_000).Select(i => $"{i % 97},{(i % 3 == 0 ? "a" : "b")},{(i % 97 > 40 ? "yes" : "no")}"),
    ];

    [Fact]
    public async Task Run_OfAllRowsHere_LearnsAndKeepsNoDisclosureLog()
    {
        await Demofl
            .RunAsync(
                "run --set epsilon=3 --set parties=3 --set processes=3 --set election-window=50ms --json"
                    + $" --set heartbeat={Timeouts.Heartbeat}",
                [
                    "--folder",
                    Folder["run"],
                    "--set",
                    $"data=csv:{Write("all.csv", Rows)}",
                    "--set",
                    $"schema={Folder.Write("schema.json", Schema)}",
                ]
            )
            .SucceededAsync();
        var report = JsonNode.Parse(await File.ReadAllTextAsync(Folder["run/report.json"]))!;
        Assert.InRange((double)report["rounds"]!.AsArray()[^1]!["accuracy"]!, 0.85, 1);
        Assert.Empty(Directory.GetFiles(Folder.Path, "all.csv.*book"));
    }

    [Fact]
    public async Task Nodes_OfOwners_AddUpWhatTheirTablesTell()
    {
        using var server = Demofl.Start(
            "server --json --port 0 --set epsilon=2 --set parties=3 --set rounds=5 --set election-window=50ms"
                + $" --set heartbeat={Timeouts.Heartbeat}",
            ["--folder", Folder["run"], "--set", $"schema={Folder.Write("schema.json", Schema)}"]
        );
        string address = (await server.EventAsync("listening")).Text("address");

        // Each table ends with a row that violates the schema, which must not make its node leave.
        RunningProgram[] nodes =
        [
            .. Enumerable
                .Range(0, 3)
                .Select(i =>
                    Demofl.Start(
                        $"node --server {address} --name n{i}",
                        [
                            "--keys",
                            Folder["keys"],
                            "--data",
                            $"csv:{Write($"{i}.csv", Rows[(i * 1_000)..((i + 1) * 1_000)].Append("250,unlisted,"))}",
                            "--policy",
                            Folder.Write("policy.yaml", "max-epsilon: 2.01\n"),
                        ]
                    )
                ),
        ];
        foreach (var node in nodes)
        {
            await node.EndAsync().SucceededAsync();
            node.Dispose();
        }

        Assert.Equal(ExitCode.Success, (await server.EndAsync()).ExitCode);
        var told = await PrivacyCommand.Create().FactsAsync("book", Folder["1.csv"]);
        Assert.Equal(2, (double)told["epsilon"]!, 4);
    }

    [Fact]
    public async Task Plan_OfAJob_SaysWhatNoiseItTakesAndCosts()
    {
        var plan = await PrivacyCommand
            .Create()
            .FactsAsync("plan", "--set", "epsilon=1", "--set", $"schema={Folder.Write("schema.json", Schema)}", "--rows", "200");
        Assert.Equal((20, 3, 200, 3), (plan.Number("rounds"), plan.Number("leaders"), plan.Number("rows"), plan.Number("inputs")));
        Assert.InRange((double)plan["noise"]!, 16.6, 16.8);
        Assert.InRange((double)plan["renyiEpsilon"]!, 1, 1.2);
        Assert.InRange((double)plan["errorWithout"]!, 0, 0.2);
        Assert.InRange((double)plan["errorWith"]!, 0, 1);
        var (text, _) = await PrivacyCommand
            .Create()
            .RunAsync("plan", "--set", "epsilon=1", "--set", $"schema={Folder["schema.json"]}", "--rows", "200");
        Assert.Contains(
            "noise     standard deviation 16.7 times the sensitivity per row, on every coordinate, from each of 3 leaders\n",
            text,
            StringComparison.Ordinal
        );
        Assert.Matches(@" (0|0\.0*[1-9]\d\d|[1-9][\d.]{3}) % without noise", text);
    }

    private string Write(string name, IEnumerable<string> rows) => Folder.Write(name, $"dose,ward,sick\n{string.Join('\n', rows)}\n");
}
