using DemoFl.Tables;

namespace DemoFl.Cli.Tests.Data;

/// <summary>Three clinics agree on a schema and check their tables against it, by the commands that people type.</summary>
public sealed class OwnTableTests : FolderTests
{
    private const string Identifier = "Not learned from: patient - the row identifier (primaryKey).\n";

    private string SchemaPath => Folder["schema.json"];

    private string MappingPath => Folder["mapping.json"];

    [Fact]
    public async Task Describe_CategoryThatALaterTableAdds_SaysHowToRemoveTheEmptyOther()
    {
        string first = Table("first.csv", "ward,sick", i => $"{(i < 3 ? "icu" : "general")},{i % 2}");
        string second = Table("second.csv", "ward,sick", i => $"{(i % 4 < 2 ? "icu" : "general")},{i % 2}");
        await ConsoleRun.InvokeAsync("data", "describe", first, "--target", "sick", "--out", SchemaPath);

        Assert.DoesNotContain("--reset-other", await ExtendAsync(first), StringComparison.Ordinal);
        Assert.Contains("--reset-other", await ExtendAsync(second), StringComparison.Ordinal);
        await ExtendAsync(first, "--reset-other");

        Assert.DoesNotContain("other", await File.ReadAllTextAsync(SchemaPath), StringComparison.Ordinal);

        async Task<string> ExtendAsync(string table, params string[] flags) =>
            (await ConsoleRun.InvokeAsync(["data", "describe", table, "--with", SchemaPath, "--out", SchemaPath, .. flags])).Output;
    }

    [Fact]
    public async Task DescribeAndCheck_ThreeClinics_FitWithWhatIsProposed()
    {
        string[] wards = ["North", "South", "East"];
        string first = Table("first.csv", "patient,age,Temperature(°C),chol,ward,seen,sick", i =>
            $"A{i},{30 + (i % 40)},{36 + (i % 30 / 10d)},{150 + (i * 2)},{wards[i % 2]},2026-01-{(i % 28) + 1:00},{i % 2}"
        );
        string second = Table("second.csv", "sick;seen;ward;chol;Temperature(°F);age;patient", i =>
            $"{i % 2};{(i % 28) + 1}.01.2026;{wards[i % 3].ToUpperInvariant()};{(i % 4 == 0 ? "0" : $"{160 + i}")};{98 + (i % 3)},5;{40 + (i % 30)};B{i}"
        );
        string third = Table("third.csv", "patient,age,Temperature(°C),chol,ward,seen,sick,note", i =>
            $"C{i},{(i % 5 == 0 ? -9 : 60)},37,{200 + i},north,{(i % 12) + 1}/{(i % 28) + 1}/2026,{(i == 9 ? "NA" : $"{i % 2}")},x"
        );

        var (exitCode, output, error) = await ConsoleRun.InvokeAsync("data", "describe", first, "--target", "sick", "--out", SchemaPath);
        Assert.Equal((0, ""), (exitCode, error));
        Assert.Equal($"{SchemaPath} has 7 columns, of which 'sick' is the target.\n{Identifier}", output);

        Assert.Equal(ExitCode.Failed, (await ConsoleRun.InvokeAsync("data", "check", second, "--schema", SchemaPath)).ExitCode);
        (_, output, _) = await ConsoleRun.InvokeAsync("data", "describe", second, "--with", SchemaPath, "--out", SchemaPath);
        Assert.Contains(
            "schema:\n  'chol' can also be less than 50, to 0\n  'ward' can also be 'EAST'\n",
            output,
            StringComparison.Ordinal
        );
        Assert.Contains("chol  Is 0 a value", output, StringComparison.Ordinal);

        (exitCode, output, error) = await ConsoleRun.InvokeAsync("data", "check", second, "--schema", SchemaPath, "--out", MappingPath);
        Assert.Equal((0, ""), (exitCode, error));
        Assert.Matches(@"Temperature\(°C\) +times 0.555556, minus 17.7778 +°F to °C\n", output);
        Assert.EndsWith(
            "The proposals are guesses. Review them before you use the mapping.\n"
                + $"It fits with {MappingPath}. Next: start your node with --data {second},mapping={MappingPath}\n",
            output,
            StringComparison.Ordinal
        );
        Assert.Empty(TableMapping.Read(MappingPath).Of("chol").Missing);

        (exitCode, output, _) = await ConsoleRun.InvokeAsync("data", "check", third, "--schema", SchemaPath);
        Assert.Equal(0, exitCode);
        Assert.StartsWith(
            $"{third}: 60 rows; 1 without 'sick', which are not used for training.\n{Identifier}"
                + "Not learned from: note - not in the schema.\n",
            output,
            StringComparison.Ordinal
        );
        Assert.EndsWith(
            "It fits with what is proposed. Write that by --out mapping.json, and look at it.\n",
            output,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task Check_RareCategory_FitsAndIsDroppedOnlyOnRequest()
    {
        string table = Table("a.csv", "ward,sick", i => $"{(i == 0 ? "East" : "North")},{i % 2}");
        await ConsoleRun.InvokeAsync("data", "describe", table, "--out", SchemaPath);
        var (exitCode, output, _) = await ConsoleRun.InvokeAsync("data", "check", table, "--schema", SchemaPath);
        Assert.Equal(0, exitCode);
        Assert.Contains("'East' in line 2, which the schema's \"rareAs\" reads as '(other)'", output, StringComparison.Ordinal);
        await ConsoleRun.InvokeAsync("data", "check", table, "--schema", SchemaPath, "--rare-as-missing", "--out", MappingPath);
        Assert.Equal(["East"], TableMapping.Read(MappingPath).Of("ward").Missing.AsEnumerable());
    }

    /// <summary>Standard output contains only the schema.</summary>
    [Fact]
    public async Task Describe_Json_HasTheSchemaAndTheUnusedColumns()
    {
        var (exitCode, output, error) = await ConsoleRun.InvokeAsync(
            "data",
            "describe",
            Table("a.csv", "id,age,sick", i => $"A{i},{30 + (i % 40)},{i % 2}"),
            "--json"
        );
        var facts = System.Text.Json.Nodes.JsonNode.Parse(output)!;
        Assert.Equal((0, "", "sick", "id"), (exitCode, error, $"{facts["schema"]!["target"]}", $"{facts["notLearned"]![0]!["column"]}"));
    }

    [Fact]
    public async Task Describe_WithoutAFile_PrintsTheSchemaAndAsksOnTheErrorStream()
    {
        var (exitCode, output, error) = await ConsoleRun.InvokeAsync(
            "data",
            "describe",
            Table("a.csv", "rooms,sick", i => $"{(i / 2 % 4) + 1},{i % 2}")
        );
        Assert.Equal(0, exitCode);
        Assert.Equal(2, TableSchema.Parse(System.Text.Encoding.UTF8.GetBytes(output)).Fields.Length);
        Assert.Equal(
            """
            The schema has 2 columns, of which 'sick' is the target.

            Settle these in the schema, and remove each "question" there:
              rooms  Integers from 1 to 4: a quantity, or category codes? Codes need "categories": ["1", "2", "3", "4"].
              sick   The last column: is it the target? If not, put the name of the right one after 'target'.

            """.ReplaceLineEndings("\n"),
            error
        );
    }

    [Fact]
    public async Task Check_AsJson_HasTheSameFacts()
    {
        await File.WriteAllTextAsync(
            SchemaPath,
            new TableSchema(
                [new("a", FieldType.Number) { Minimum = 1 }, new("b", FieldType.YesNo) { Levels = ["no", "yes"] }],
                "b"
            ).ToJson()
        );
        var (exitCode, output, _) = await ConsoleRun.InvokeAsync(
            "data",
            "check",
            Table("a.csv", "a,b,c", i => $"{(i == 0 ? -9 : 2)},{(i == 1 ? "never" : "no")},1"),
            "--schema",
            SchemaPath,
            "--json"
        );
        var facts = JsonNode.Parse(output)!.AsObject();
        Assert.Equal(
            (ExitCode.Failed, false, 60, 1),
            (exitCode, facts["fits"]!.GetValue<bool>(), facts.Number("rows"), facts.Number("withoutTarget"))
        );
        Assert.Equal("'-9' means missing", facts["proposals"]![0]!.AsObject().Text("what"));
        Assert.StartsWith("'b' has 'never' in line 3", facts["findings"]![0]!.AsObject().Text("text"), StringComparison.Ordinal);
        Assert.Equal("-9", facts["mapping"]!["fields"]!["a"]!["missing"]![0]!.GetValue<string>());
    }

    /// <summary>File, column and cell names are untrusted and must not inject terminal escape sequences.</summary>
    [Fact]
    public async Task DescribeAndCheck_TextThatSteersATerminal_PrintsNoneOfIt()
    {
        string table = Table("odd name.csv", "a\u001b[2J,\"say \"\"hi\"\"\u0007\",sick", i =>
            $"\u001b]0;{i % 2}\u0007,{(i / 2 % 3) + 1},{i % 2}"
        );
        var described = await ConsoleRun.InvokeAsync("data", "describe", table, "--out", SchemaPath);
        await File.WriteAllTextAsync(
            SchemaPath,
            (await File.ReadAllTextAsync(SchemaPath)).Replace("]0;1", "]0;7", StringComparison.Ordinal)
        );
        var check = await ConsoleRun.InvokeAsync("data", "check", table, "--schema", SchemaPath);
        Assert.Equal((0, ExitCode.Failed), (described.ExitCode, check.ExitCode));
        Assert.DoesNotContain(described.Output + described.Error + check.Output + check.Error, c => char.IsControl(c) && c != '\n');

        var printed = await ConsoleRun.InvokeAsync("data", "describe", table);
        Assert.DoesNotContain(printed.Output, c => char.IsControl(c) && c != '\n');
    }

    private string Table(string name, string heading, Func<int, FormattableString> row) =>
        Folder.Write(name, string.Join('\n', [heading, .. Enumerable.Range(0, 60).Select(i => FormattableString.Invariant(row(i))), ""]));
}
