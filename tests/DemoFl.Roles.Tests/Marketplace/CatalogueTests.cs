using System.Net;
using System.Text.Json.Nodes;
using DemoFl.Market;
using DemoFl.Marketplace.Members;
using DemoFl.Marketplace.Pages;
using DemoFl.Tables;
using Account = DemoFl.Market.Account;

namespace DemoFl.Marketplace.Tests;

/// <summary>From an owner's file, through the catalogue, to the buyer's model file.</summary>
public sealed class CatalogueTests : FolderTests
{
    private static readonly SchemaField Age = new("age", FieldType.Number),
        Cost = new("cost", FieldType.Number);

    [Fact]
    public void Catalogue_CountsOwnersAndMergesSpellings()
    {
        SchemaField Sex(string name, params string[] levels) => new(name, FieldType.Category) { Levels = [.. levels] };
        SharedTable Table(int owner, int rows, params SchemaField[] fields) =>
            new("id", new Account($"0x{owner:x40}"), "", "", new TableSchema([.. fields]).ToJson(), new Dictionary<string, Usual>(), rows);
        Assert.Empty(new OfferedColumns([Table(1, 50, Age, Cost), Table(1, 50, Age, Cost), Table(2, 50, Age, Cost)]).All);

        var offered = new OfferedColumns([
            Table(1, 50, Age, Cost, Sex("birth sex", "Female", "Male")),
            Table(2, 50, Age, Cost, Sex("Birth_Sex", "male", "female")),
            Table(3, 50, Age, Cost, Sex("birth sex", "FEMALE", "other")),
            Table(3, 60, Age, Cost),
            Table(4, 3, Age, Cost),
        ]);
        Assert.Equal<string>(["Female", "Male", "other"], offered.All[2].Field.Levels);
        Assert.Equal([(3, 3), (4, 2)], offered.Collections().Select(c => (c.Tables.Length, c.Columns.Length)));
        Assert.Equal([50, 50, 60], offered.OwnersFor(offered.Choose("cost", ["age"])).Select(t => t.Rows));
    }

    [Slow]
    [Fact]
    public async Task Share_ThroughSchemaAndMapping_PublishesWhatThePreviewShowed()
    {
        await using var market = await TriedMarket.OpenAsync(clinics: 0);
        await using var pages = await MemberPages.StartAsync(market.Buyer, IPAddress.Loopback, 0, null, _ => { });
        using var ana = new PageClient(pages);
        await ana.SignUpAsync("Ana");
        const string Rows = "months;cost;seen;name\n360;1,234;31.01.2026;a\n486;2,345;01.02.2026;b\n600;3,456;02.02.2026;c\n";
        string draft = (string)(await ana.CallAsync("POST", "tables/drafts?file=visits.csv&decimal=comma", Rows))["draft"]!,
            schema = new TableSchema([Age, Cost, new("seen", FieldType.Date) { Parts = [DatePart.Day] }], "cost").ToJson(),
            mapping = """{"decimal":"comma","fields":{"age":{"column":"months","factor":0.125}}}""";
        var request = new ShareTableRequest(draft, "Visits", ["age", "cost", "seen"], new RulesView(0, [], [], true), schema, mapping);
        var wrong = request with { Mapping = mapping.Replace("months", "name", StringComparison.Ordinal) };
        await Assert.ThrowsAsync<HttpRequestException>(() => ana.CallAsync("POST", "tables", wrong));

        var preview = await ana.CallAsync("POST", $"tables/drafts/{draft}/preview", request);
        Assert.Equal("""["45","1.234","2026-01-31T00:00:00"]""", preview["rows"]![0]!.ToJsonString());
        Assert.Empty(await market.Buyer.OthersAsync(default));
        var shown = JsonNode.Parse((string)preview["published"]!["json"]!)!;
        shown["id"] = (string)(await ana.CallAsync("POST", "tables", request))["id"]!;
        var listed = JsonNode.Parse(await ana.Web.GetStringAsync(new Uri(market.Server.Address, "v1/tables")))![0]!;
        Assert.True(JsonNode.DeepEquals(shown, listed), $"{shown} {listed}");
        Assert.Equal((2, 20485), ((int)listed["usual"]!["cost"]!["centre"]!, (int)listed["usual"]!["seen"]!["centre"]!));
    }

    [Theory]
    [InlineData(false, "cost")]
    [InlineData(true, "linear score of cost=high")]
    public void ModelFile_PredictsLikeTheWeightsAndImputesTheMeans(bool isYesNo, string predicts)
    {
        SchemaField ward = new("ward", FieldType.Category) { Levels = ["a", "b"] },
            seen = new("seen", FieldType.Date) { Parts = [DatePart.Weekday] },
            target = isYesNo ? Cost with { Type = FieldType.YesNo, Levels = ["1", "high"] } : Cost;
        var usual = new Dictionary<string, Usual> { ["age"] = new(50, 10), ["cost"] = new(100, 20) };
        var columns = new ModelColumns(new TableSchema([Age, ward, seen, target], "cost"), usual);
        string path = Folder.Write("rows.csv", "age,ward,seen,cost\n41,a,2026-01-01,1\n,,,1\n58,a,2026-01-02,1\n63,b,2026-01-04,1\n");
        var rows = columns.Read(path).Rows;
        double[] weights = [.. columns.Names.Select((_, i) => Math.Cos(i))],
            expected = [.. rows.Select(r => columns.Target.Centre + (columns.Target.Spread * weights.Zip(r, (w, x) => w * x).Sum()))];
        var bought = new BoughtModel(columns, weights, [.. weights.Select((_, i) => rows.Average(row => row[i]))]);
        File.WriteAllBytes(Folder["model"], bought.ToSafetensors());

        var model = TableModel.Open(Folder["model"]);
        using var read = model.OpenRows(path);
        double[] actual = [.. model.Answer(read).Select(answer => (double)answer.Outputs.Span[0])];
        Assert.Equal([expected[0], expected.Average(), .. expected[1..]], actual, (double a, double b) => Math.Abs(a - b) < 1e-4);
        Assert.Equal(predicts, model.Task.Target.Name);
    }

    [Fact]
    public void ModelFile_ColumnThatFloat32CannotResolve_KeepsItsValues()
    {
        var schema = new TableSchema([new("serial", FieldType.Number), Cost], "cost");
        var columns = new ModelColumns(schema, new Dictionary<string, Usual> { ["serial"] = new(1e9, 2) });
        string path = Folder.Write("rows.csv", "serial,cost\n1000000001,1\n999999996,1\n,1\n");
        Assert.Equal([0.5, -2], columns.Read(path).Rows.Select(row => row[1]));

        File.WriteAllBytes(Folder["model"], new BoughtModel(columns, [1, 2], [0, 0.25]).ToSafetensors());
        var model = TableModel.Open(Folder["model"]);
        using var rows = model.OpenRows(path);
        Assert.Equal([2f, -3f, 1.5f], model.Answer(rows).Select(answer => answer.Outputs.Span[0]));
    }

    [Fact]
    public void ModelFile_FractionInAColumnOfIntegers_IsNotReadAsBlank()
    {
        var schema = new TableSchema([Age with { Type = FieldType.Integer }, Cost], "cost");
        var model = new BoughtModel(new ModelColumns(schema, new Dictionary<string, Usual>()), [1, 2], [0, 0]).Open();
        using var rows = model.OpenRows(Folder.Write("rows.csv", "age,cost\n5.5,1\n"));
        Assert.Equal([12f], model.Answer(rows).Select(answer => answer.Outputs.Span[0]));
    }
}
