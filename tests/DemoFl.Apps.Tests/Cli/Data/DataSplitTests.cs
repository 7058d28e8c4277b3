namespace DemoFl.Cli.Tests.Data;

public sealed class DataSplitTests : FolderTests
{
    private const string Grey = "generated:classes=4,train=60,test=20,size=6";

    [Theory]
    [InlineData("idx", "iid")]
    [InlineData("idx", "shards:2")]
    [InlineData("csv", "dirichlet:0.3")]
    public async Task Split_AnyScheme_DealsEveryExampleOnceAsThePartitionerDoes(string format, string scheme)
    {
        // Whole pixels, so that every format keeps the values exactly.
        var spec = (await DataCommand.Create().FactsAsync("make", "--spec", Grey, "--out", Folder["whole"])).Text("spec");
        var facts = await DataCommand.Create().FactsAsync(
            "split", spec, "--parties", "3", "--scheme", scheme, "--seed", "5", "--format", format, "--out", Folder["parts"]);

        var whole = Datasets.Load(spec).Train;
        var expected = Partitioner.SplitShuffled(whole, scheme, 3, 5);
        var parties = facts["parties"]!.AsArray().Select(party => party!.AsObject()).ToArray();
        Assert.Equal(["party-01", "party-02", "party-03"], parties.Select(party => party.Text("name")));
        Assert.Equal(60, parties.Sum(party => party.Number("examples")));
        for (var i = 0; i < parties.Length; i++)
        {
            var share = Datasets.Load(parties[i].Text("spec")).Train;
            Assert.Equal(4, share.Classes);
            Assert.Equal(Examples.Of(whole.Subset(expected[i])), Examples.Of(share));
            Assert.Equal(CountsOf(share),
                parties[i]["labels"]!.AsObject().ToDictionary(entry => entry.Key, entry => entry.Value!.GetValue<int>()));
        }
    }

    [Fact]
    public async Task Split_Images_GivesEveryPartyTheTestPartAndATestFolder()
    {
        var facts = await DataCommand.Create().FactsAsync("split", Grey, "--parties", "2", "--out", Folder["parts"]);
        var test = Datasets.Load(Grey).Test;
        foreach (var spec in new[] { facts["parties"]![1]!["spec"]!, facts["test"]!["spec"]! })
            Assert.Equal(test.Labels, Datasets.Load(spec.GetValue<string>()).Test.Labels);
    }

    [Fact]
    public async Task Split_Done_PrintsATableAndLeavesARecord()
    {
        var (output, _) = await DataCommand.Create().RunAsync("split", Grey, "--parties", "2", "--out", Folder["parts"]);
        var lines = output.Split('\n');
        Assert.Equal(["party", "examples", "0", "1", "2", "3"], Words(lines[0]));
        Assert.StartsWith("party-01", lines[1], StringComparison.Ordinal);
        Assert.Equal(30, Words(lines[1]).Skip(2).Sum(int.Parse));
        Assert.StartsWith("test", lines[3], StringComparison.Ordinal);

        var record = JsonNode.Parse(await File.ReadAllTextAsync(Folder["parts", "split.json"]))!.AsObject();
        Assert.Equal((Grey, "iid"), (record.Text("spec"), record.Text("scheme")));
    }

    /// <summary>Rows are dealt out, and nothing in them changes: not the columns' names, and not the classes' numbers where a share lacks some.</summary>
    [Fact]
    public async Task Split_ATable_KeepsNamesValuesAndClasses()
    {
        string[] rows = [.. Enumerable.Range(0, 30).Select(i => $"{i - 4.5},{i * i},{(i < 10 ? "=no" : "yes, soon")}")];
        var spec = $"csv:{Folder.Write("table.csv", "dose,-age,outcome\n" + string.Join('\n', rows).Replace("yes, soon", "\"yes, soon\"", StringComparison.Ordinal))}";
        var facts = await DataCommand.Create().FactsAsync("split", spec, "--parties", "3", "--scheme", "shards:1", "--out", Folder["parts"]);

        Assert.Equal("csv", facts.Text("format"));
        Assert.Equal("dose,'-age,outcome", (await File.ReadAllLinesAsync(Folder["parts", "party-01", "train.csv"]))[0]);
        var shares = facts["parties"]!.AsArray().Select(party => Datasets.Load(party!["spec"]!.GetValue<string>()).Train).ToArray();
        Assert.All(shares, share => Assert.Equal(["=no", "yes, soon"], share.Names!.Classes));
        Assert.Equal(["dose", "-age"], shares[0].Names!.Features);
        Assert.Equal(Examples.Of(Datasets.Load(spec).Train.Unscaled!), shares.SelectMany(share => Examples.Of(share.Unscaled!)).Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task Split_KeepColumnOrder_WritesTheRowsAsTheyWere()
    {
        string[] lines = ["dose,outcome,age", "1.5,no,40", "2.5,yes,50", "3.5,no,60"];
        var spec = $"{Folder.Write("table.csv", string.Join('\n', lines))},label=outcome,test=0";
        var facts = await DataCommand.Create().FactsAsync("split", spec, "--parties", "1", "--keep-column-order", "--out", Folder["parts"]);

        var written = await File.ReadAllLinesAsync(Folder["parts", "party-01", "train.csv"]);
        Assert.Equal(lines, written.Skip(1).Order(StringComparer.Ordinal).Prepend(written[0]));
        Assert.Equal(["dose", "age"], Datasets.Load((string)facts["parties"]![0]!["spec"]!).Train.Names!.Features);
    }

    [Theory]
    [InlineData("id,code,x,seen,y\n20261218001,007,0.1234567890123,2026-01-31,no\n20261218002,\"a, b\",1.50,NA,yes\n-3,-,,,no", "")]
    [InlineData("cost;dose;outcome\n1.304;-1,5;no\n980;2,25;yes\n１２;0,125;no", ",decimal=comma")]
    [InlineData("cost,outcome\n\"1,304\",0.0\n980.5,1.0\n7,1.0", ",decimal=point")]
    public async Task Split_TextFile_CopiesEveryCell(string table, string option)
    {
        string spec = $"{Folder.Write("table.csv", table)},test=0.3";
        var facts = await DataCommand.Create().FactsAsync("split", spec, "--parties", "2", "--out", Folder["parts"]);

        string[] lines = table.Split('\n');
        string[][] parts = [LinesOf("party-01", "train.csv"), LinesOf("party-02", "train.csv"), LinesOf("party-02", "test.csv")];
        Assert.All(parts, part => Assert.Equal(lines[0], part[0]));
        Assert.Equal(lines[1..].Order(StringComparer.Ordinal), parts.SelectMany(part => part[1..]).Order(StringComparer.Ordinal));
        Assert.Matches($"classes=[^,]*{option}$", (string)facts["parties"]![0]!["spec"]!);
    }

    [Fact]
    public async Task Split_Query_WritesEveryDigitAndNoFormula()
    {
        const string Row = "9007199254740993 AS id, 20261218001 AS visit, 0.1 + 0.2 AS dose, '=1+1' AS note, NULL AS age, 'no' AS outcome";
        Folder.Write("empty.db", "");
        string query = Folder.Write("rows.sql", $"-- connection: Data Source=empty.db\nSELECT {Row}");
        await DataCommand.Create().FactsAsync("split", query, "--parties", "1", "--out", Folder["parts"]);
        Assert.Equal("9007199254740993,20261218001,0.30000000000000004,'=1+1,,no", LinesOf("party-01", "train.csv")[1]);
    }

    [Fact]
    public async Task Split_ScikitLearnFile_NamesTheClassesOfItsFirstLine()
    {
        string table = Folder.Write("table.csv", "2,2,well,sick\n20261218001,5,1\n20261218002,6,0");
        var facts = await DataCommand.Create().FactsAsync("make", "--spec", $"{table},test=0", "--out", Folder["parts"]);
        Assert.Equal(["20261218001,5,sick", "20261218002,6,well", "x1,x2,label"], LinesOf("", "train.csv").Order(StringComparer.Ordinal));
        Assert.Equal(["well", "sick"], Datasets.Load(facts.Text("spec")).Train.Names!.Classes);
    }

    [Theory]
    [InlineData("0", "iid", "--parties is 0")]
    [InlineData("1001", "iid", "--parties is 1001")]
    [InlineData("61", "iid", "use fewer parties")]
    [InlineData("2", "shard:2", "'shard:2'")]
    public async Task Split_WrongNumberOrScheme_SaysWhichAndWritesNothing(string parties, string scheme, string word)
    {
        await DataCommand.Create().RefusesAsync(
            ["split", Grey, "--parties", parties, "--scheme", scheme, "--out", Folder["parts"]], ExitCode.Usage, word);
        Assert.Empty(Folder.Files);
    }

    [Fact]
    public async Task Split_OntoAFile_NamesIt() =>
        await DataCommand.Create().RefusesAsync(
            ["split", Grey, "--parties", "2", "--out", Folder.Write("parts", "")], ExitCode.Usage, Folder["parts"], "is a file");

    private string[] LinesOf(string party, string file) => File.ReadAllLines(Folder["parts", party, file]);

    private static string[] Words(string line) => line.Split(' ', StringSplitOptions.RemoveEmptyEntries);

    private static Dictionary<string, int> CountsOf(Dataset data) => data.Labels.ToArray().CountBy(label => $"{label}").ToDictionary();
}
