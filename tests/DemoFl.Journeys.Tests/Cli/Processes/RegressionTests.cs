using System.Globalization;

namespace DemoFl.Cli.Tests.Processes;

/// <summary><c>demofl stats regression</c> with nodes as their owners start them.</summary>
[Slow]
public sealed class RegressionTests : FolderTests
{
    private const string Schema = """
        { "fields": [
          { "name": "age", "type": "integer" },
          { "name": "sex", "type": "string", "categories": ["m", "f"] },
          { "name": "note", "type": "string" },
          { "name": "pressure", "type": "number" }
        ], "target": "pressure" }
        """;

    /// <summary>Pressure is 90 + age / 2, minus 7 for women, with alternating noise of ±1 that is independent of the features.</summary>
    [Fact]
    public async Task Regression_OfThreeOwners_FindsWhatTheirTablesWereMadeWith()
    {
        File.WriteAllText(Folder["schema.json"], Schema);
        using var server = Demofl.Start(
            "stats regression --json --port 0",
            ["--schema", Folder["schema.json"], "--folder", Folder["run"], "--set", "election-window=50ms", .. Small.Patient]
        );
        string address = (await server.EventAsync("listening")).Text("address");
        using var alice = Node(
            address,
            "alice",
            "",
            ["age,sex,pressure", .. Rows(i => $"{AgeOf(i)},{(IsWoman(i) ? "f" : "m")},{PressureOf(i)}")]
        );

        // One party uses another unit and has missing values.
        File.WriteAllText(
            Folder["mapping.json"],
            """{ "fields": { "pressure": { "column": "kPa", "factor": 10, "missing": ["-9"] }, "sex": { "codes": { "1": "m", "2": "f" } } } }"""
        );
        using var bob = Node(
            address,
            "bob",
            $",mapping={Folder["mapping.json"]}",
            ["sex;age;kPa", .. Rows(i => $"{(IsWoman(i) ? 2 : 1)};{AgeOf(i)};{PressureOf(i) / 10}"), .. Enumerable.Repeat("1;50;-9", 40)]
        );
        using var carol = Node(
            address,
            "carol",
            "",
            ["pressure,age,sex", .. Rows(i => $"{PressureOf(i)},{AgeOf(i)},{(IsWoman(i) ? "F" : "M")}")]
        );
        foreach (var node in new[] { alice, bob, carol })
        {
            await node.EndAsync().SucceededAsync();
        }

        Assert.Equal(ExitCode.Success, (await server.EndAsync()).ExitCode);
        var regression = server.Events("regression").Single();
        Assert.Equal((600, 40), ((int)regression["rows"]!, (int)regression["incomplete"]!["count"]!));
        Assert.Equal(["(intercept)", "age", "sex=f"], regression["coefficients"]!.AsArray().Select(c => c!.AsObject().Text("name")));
        Assert.Equal([90, 0.5, -7], regression["coefficients"]!.AsArray().Select(c => Math.Round((double)c!["value"]!, 9)));
        Assert.Equal(Math.Sqrt(600.0 / 597), Math.Sqrt((double)regression["dispersion"]!), 1e-9);
        Assert.Equal("600 rows used", server.Events("finished").Single().Text("reason"));
    }

    /// <summary>A fit that fails on collinear columns reports the reason.</summary>
    [Fact]
    public async Task Regression_WithAColumnTwice_SaysWhichToLeaveOut()
    {
        File.WriteAllText(
            Folder["schema.json"],
            Schema.Replace("\"note\", \"type\": \"string\"", "\"months\", \"type\": \"number\"", StringComparison.Ordinal)
        );
        using var server = Demofl.Start(
            "stats regression --port 0 --json",
            ["--schema", Folder["schema.json"], "--folder", Folder["run"], "--set", "election-window=50ms", .. Small.Patient]
        );
        string address = (await server.EventAsync("listening")).Text("address");
        string[] table =
        [
            "age,months,sex,pressure",
            .. Rows(i => $"{AgeOf(i)},{AgeOf(i) * 12},{(IsWoman(i) ? "f" : "m")},{PressureOf(i)}"),
        ];
        using var alice = Node(address, "alice", "", table);
        using var bob = Node(address, "bob", "", table);
        using var carol = Node(address, "carol", "", table);
        Assert.Equal(ExitCode.Failed, (await server.EndAsync()).ExitCode);
        Assert.Equal("'months' is collinear with 'age'; leave one of them out", server.Events("finished").Single().Text("reason"));
    }

    [Theory]
    [InlineData("--columns sex,height", "'height' is no input that a regression can use; the schema has age, sex.")]
    [InlineData("--family binomial", "The family binomial is for two categories, and the target 'pressure' has numbers.")]
    [InlineData("--min-rows 0", "--min-rows is 0; it must be 1 to 1000000.")]
    public async Task Regression_ThatCannotBeMeant_SaysWhy(string options, string message)
    {
        File.WriteAllText(Folder["schema.json"], Schema);
        var (exitCode, _, error) = await Demofl.RunAsync(
            $"stats regression {options}",
            "--schema",
            Folder["schema.json"],
            "--folder",
            Folder["run"]
        );
        Assert.Equal(ExitCode.Usage, exitCode);
        Assert.StartsWith(message, error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Regression_OfASchemaWithoutTarget_SaysHowToNameOne()
    {
        File.WriteAllText(Folder["schema.json"], Schema.Replace(", \"target\": \"pressure\"", "", StringComparison.Ordinal));
        var (exitCode, _, error) = await Demofl.RunAsync("stats regression", "--schema", Folder["schema.json"], "--folder", Folder["run"]);
        Assert.Equal(ExitCode.Usage, exitCode);
        Assert.StartsWith(
            "The schema has no target; name the column that is to be explained by \"target\".",
            error,
            StringComparison.Ordinal
        );
    }

    private static int AgeOf(int row) => 20 + (row / 4 % 50);

    private static bool IsWoman(int row) => row % 4 > 1;

    private static double PressureOf(int row) => 90 + (AgeOf(row) / 2.0) - (IsWoman(row) ? 7 : 0) + (row % 2 == 0 ? 1 : -1);

    private static IEnumerable<string> Rows(Func<int, FormattableString> row) =>
        Enumerable.Range(0, 200).Select(i => row(i).ToString(CultureInfo.InvariantCulture));

    private RunningProgram Node(string address, string name, string options, string[] table)
    {
        File.WriteAllLines(Folder[$"{name}.csv"], table);
        return Demofl.Start([
            "node",
            "--json",
            "--allow",
            "regression",
            "--server",
            address,
            "--name",
            name,
            "--data",
            $"csv:{Folder[$"{name}.csv"]}{options}",
            "--keys",
            Folder["keys"],
        ]);
    }
}
