namespace DemoFl.Cli.Tests.Processes;

/// <summary><c>demofl stats tables</c> with nodes as their owners start them.</summary>
[Slow]
public sealed class TablesTests : FolderTests
{
    private const string Schema = """
        { "fields": [
          { "name": "age", "type": "integer" },
          { "name": "sex", "type": "string", "categories": ["m", "f"] },
          { "name": "well", "type": "boolean", "falseValues": ["no"], "trueValues": ["yes"] }
        ], "target": "well" }
        """;

    [Fact]
    public async Task Tables_OfThreeOwners_AreDescribedAsIfTheyWereOne()
    {
        File.WriteAllText(Folder["schema.json"], Schema);
        using var server = Demofl.Start(
            "stats tables --cross sex,well --json --port 0",
            [
                "--schema",
                Folder["schema.json"],
                "--folder",
                Folder["run"],
                "--page",
                Folder["page.html"],
                "--set",
                "election-window=50ms",
                .. Small.Patient,
            ]
        );
        string address = (await server.EventAsync("listening")).Text("address");

        // One party uses different names and codes, with a mapping.
        File.WriteAllText(
            Folder["mapping.json"],
            """{ "fields": { "age": { "column": "years", "missing": ["-9"] }, "sex": { "codes": { "1": "m", "2": "f" } } } }"""
        );
        using var alice = Node(
            address,
            "alice",
            "",
            ["age,sex,well", .. Rows(i => $"{20 + (i % 50)},{(i % 2 == 0 ? "m" : "f")},{(i % 4 < 2 ? "no" : "yes")}")]
        );
        using var bob = Node(
            address,
            "bob",
            "",
            ["well;age;sex", .. Rows(i => $"{(i % 4 < 2 ? 0 : 1)};{20 + (i % 50)};{(i % 2 == 0 ? "M" : "F")}")]
        );
        using var carol = Node(
            address,
            "carol",
            $",mapping={Folder["mapping.json"]}",
            ["sex,years,well", .. Rows(i => $"{(i % 2 == 0 ? 1 : 2)},{(i % 5 == 0 ? -9 : 20 + (i % 50))},{(i % 4 < 2 ? "no" : "yes")}")]
        );
        foreach (var node in new[] { alice, bob, carol })
        {
            await node.EndAsync().SucceededAsync();
        }

        Assert.Equal(ExitCode.Success, (await server.EndAsync()).ExitCode);
        var statistics = server.Events("statistics").Single();
        Assert.Equal(600, (int)statistics["rows"]!["count"]!);
        var age = statistics["columns"]![0]!;
        int[] ages = [.. Enumerable.Range(0, 200).SelectMany(i => Enumerable.Repeat(20 + (i % 50), i % 5 == 0 ? 2 : 3))];
        Assert.Equal((ages.Length, 40), ((int)age["values"]!["count"]!, (int)age["missing"]!["count"]!));
        Assert.Equal(ages.Average(), (double)age["mean"]!, 1e-9);
        Assert.Equal(
            """[{"count":150,"exact":true},{"count":150,"exact":true},{"count":0,"exact":true}]""",
            statistics["crossed"]![0]!["rows"]![0]!.ToJsonString()
        );
        Assert.Equal("600 rows counted", server.Events("finished").Single().Text("reason"));
        Assert.Contains("<h1>600 rows of all tables</h1>", File.ReadAllText(Folder["page.html"]), StringComparison.Ordinal);
        Assert.True(File.Exists(Folder["alice.csv.book"]));
    }

    /// <summary>An owner's refusal reaches the analyst, with advice.</summary>
    [Fact]
    public async Task Tables_WhereAnOwnerWantsMoreRows_SaysSo()
    {
        File.WriteAllText(Folder["schema.json"], Schema);
        using var server = Demofl.Start(
            "stats tables --port 0 --json",
            ["--schema", Folder["schema.json"], "--folder", Folder["run"], "--set", "election-window=50ms", .. Small.Patient]
        );
        string address = (await server.EventAsync("listening")).Text("address");
        string[] table = ["age,sex,well", .. Rows(i => $"{20 + (i % 50)},m,yes")];
        using var alice = Node(address, "alice", "", table);
        using var bob = Node(address, "bob", "", table, "--min-rows", "50");
        using var carol = Node(address, "carol", "", table);
        var (exitCode, _, _) = await server.EndAsync();
        Assert.Equal(ExitCode.Failed, exitCode);
        Assert.Contains(server.Events("refused"), e => e.Text("reason").Contains("ask with --min-rows 50", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("--cross sex", "cross sex is not two fields of the schema with a comma between them; it has sex, well.")]
    [InlineData(
        "--cross sex,sex",
        "'sex' and 'sex' cannot be crossed: a contingency table needs two categorical columns and at most 10000 cells."
    )]
    [InlineData("--min-rows 0", "--min-rows is 0; it must be 1 to 1000000.")]
    public async Task Tables_ThatCannotBeMeant_SayWhy(string options, string message)
    {
        File.WriteAllText(Folder["schema.json"], Schema);
        var (exitCode, _, error) = await Demofl.RunAsync(
            $"stats tables {options}",
            "--schema",
            Folder["schema.json"],
            "--folder",
            Folder["run"]
        );
        Assert.Equal(ExitCode.Usage, exitCode);
        Assert.StartsWith(message, error, StringComparison.Ordinal);
    }

    private static IEnumerable<string> Rows(Func<int, string> row) => Enumerable.Range(0, 200).Select(row);

    private RunningProgram Node(string address, string name, string options, string[] table, params string[] more)
    {
        File.WriteAllLines(Folder[$"{name}.csv"], table);
        return Demofl.Start([
            "node",
            "--json",
            "--allow",
            "statistics",
            "--server",
            address,
            "--name",
            name,
            "--data",
            $"csv:{Folder[$"{name}.csv"]}{options}",
            "--keys",
            Folder["keys"],
            .. more,
        ]);
    }
}
