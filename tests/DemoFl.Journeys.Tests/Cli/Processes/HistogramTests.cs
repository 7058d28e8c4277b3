namespace DemoFl.Cli.Tests.Processes;

/// <summary><c>demofl stats histogram</c> with nodes as their owners start them.</summary>
[Slow]
public sealed class HistogramTests : FolderTests
{
    [Fact]
    public async Task Histogram_OfThreeTables_CountsWhatTheyHoldTogether()
    {
        using var server = Demofl.Start(
            "stats histogram --column age --json --port 0",
            ["--folder", Folder["run"], "--set", "election-window=50ms", .. Small.Patient]
        );
        string address = (await server.EventAsync("listening")).Text("address");

        // One table has a missing value, which would make it unusable for training.
        using var alice = Node(address, "alice", "id,age\n1,31\n2,\n3,47\n");
        using var bob = Node(address, "bob", "age;id\n52;7\n33;8\n");
        using var carol = Node(address, "carol", "id,height,age\n1,170,38\n");
        foreach (var node in new[] { alice, bob, carol })
        {
            await node.EndAsync().SucceededAsync();
        }

        Assert.Equal(ExitCode.Success, (await server.EndAsync()).ExitCode);
        Assert.Equal("6 rows counted", server.Events("finished").Single().Text("reason"));
        var bars = server.Events("round")[^1]["plot"]!["bars"]!.AsArray().Select(b => b!.AsObject()).ToArray();
        Assert.Equal(6, bars.Sum(b => (double)b["value"]!));
        Assert.Equal(("missing", 1), (bars[^1].Text("label"), (int)(double)bars[^1]["value"]!));
    }

    /// <summary>The second round's request depends on the first round's sum, which must be recovered from the run folder.</summary>
    [Fact]
    public async Task Histogram_ServerKilledBetweenItsRounds_CountsTheSame()
    {
        // A machine that pauses this process may let both rounds pass before the kill.
        for (int attempt = 1; ; attempt++)
        {
            string[] place = ["--folder", Folder[$"run{attempt}"], "--set", "election-window=50ms", .. Small.Patient];
            using var killed = Demofl.StartProcess($"stats histogram --column age --json --port {ReservedPorts.ForRestarts()}", place);
            string address = (await killed.EventAsync("listening")).Text("address");
            using var alice = Node(address, "alice", "age\n31\n47\n");
            using var bob = Node(address, "bob", "age\n52\n33\n");
            using var carol = Node(address, "carol", "age\n38\n");
            await killed.EventAsync("round");
            killed.Signal("KILL");
            await killed.EndAsync();
            if (killed.Events("round").Length > 1 && attempt < 10)
            {
                continue;
            }

            using var server = Demofl.Start($"stats histogram --column age --json --resume --port {new Uri(address).Port}", place);
            Assert.Equal(ExitCode.Success, (await server.EndAsync()).ExitCode);
            Assert.Equal("5 rows counted", server.Events("finished").Single().Text("reason"));
            Assert.Equal(5, Assert.Single(server.Events("round"))["plot"]!["bars"]!.AsArray().Sum(b => (double)b!["value"]!));
            Assert.Equal(ExitCode.Success, (await carol.EndAsync()).ExitCode);
            return;
        }
    }

    [Theory]
    [InlineData("stats histogram --column age --from 3", "Give --from and --to together, the smaller first, or neither.")]
    [InlineData("stats histogram --column age --from 3 --to 3", "Give --from and --to together, the smaller first, or neither.")]
    [InlineData(
        "stats histogram --column age --set lr=1",
        "lr is set, but does not apply to task histogram. Leave it out, or set another task."
    )]
    [InlineData(
        "node --server http://127.0.0.1:1 --data generated --allow medians",
        "--allow medians is not a known task. Choose from "
            + "cox, curves, evaluate, functions, histogram, joint-trees, regression, sealed-trees, statistics, "
            + "study, survival, table-one, trees, validate."
    )]
    public async Task Command_ThatCannotBeMeant_SaysWhy(string command, string message)
    {
        string[] place = command.StartsWith("node", StringComparison.Ordinal) ? ["--keys", Folder["keys"]] : [];
        var (exitCode, _, error) = await Demofl.RunAsync(command, place);
        Assert.Equal(ExitCode.Usage, exitCode);
        Assert.StartsWith(message, error, StringComparison.Ordinal);
    }

    private RunningProgram Node(string address, string name, string table)
    {
        File.WriteAllText(Folder[$"{name}.csv"], table);
        return Demofl.Start(
            "node --json --allow histogram",
            ["--server", address, "--name", name, "--data", $"csv:{Folder[$"{name}.csv"]}", "--keys", Folder["keys"]]
        );
    }
}
