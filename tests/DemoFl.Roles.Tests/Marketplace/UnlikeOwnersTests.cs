using DemoFl.Market;
using DemoFl.Marketplace.Members;
using DemoFl.Marketplace.Pages;
using DemoFl.Tables;
using Account = DemoFl.Market.Account;

namespace DemoFl.Marketplace.Tests;

/// <summary>Owners who spell or measure a column differently give the right model, or no sale.</summary>
public sealed class UnlikeOwnersTests : FolderTests
{
    [Theory]
    [InlineData("nein ja", "No Yes", "0 1")]
    [InlineData("0 1", "non oui", "FALSE TRUE")]
    [InlineData("N Y", "negative positive", "nie tak")]
    public void YesAndNo_InEachOwnersWords_AreOneFeature(params string[] spellings)
    {
        var tables = spellings.Select((words, owner) => Share(owner, words)).ToArray();
        var offered = new OfferedColumns(tables.Select((table, owner) => table.Shown() with { Owner = AccountOf(owner) }));
        var drafted = offered.Choose("cost", ["kind"]);
        var columns = new ModelColumns(ViewOfMember.SchemaOf(drafted.Schema.ToJson()), drafted.Usual);

        Assert.Equal(2, columns.Names.Count);
        Assert.Empty(new ColumnDifferences(offered, columns, []).Warnings(includesEvident: true));
        foreach (var (owner, table) in tables.Index())
        {
            Assert.True(table.Has(columns));
            Assert.Equal(Enumerable.Range(0, 60).Select(i => i % 2.0), columns.Read(Folder[$"{owner}.csv"]).Rows.Select(row => row[1]));
        }
    }

    [Theory]
    [InlineData("male female", "männlich weiblich", "male female", "refused")]
    [InlineData("male female other", "M F other", "male female", "refused")]
    [InlineData("north south", "Nord Süd", "north south", "refused")]
    [InlineData("never former current", "never ex current", "never current", "warned")]
    [InlineData("north south", "North SOUTH", "north south east", "accepted")]
    [InlineData("north south", "east west", "north south east west", "accepted")]
    public void Categories_OfThreeOwners_AreJudged(string first, string second, string third, string expected)
    {
        string[] spellings = [first, second, third];
        var offered = new OfferedColumns(spellings.Select((words, owner) => Share(owner, words).Shown() with { Owner = AccountOf(owner) }));
        Assert.Equal(expected, VerdictOn(offered, "kind"));
    }

    [Theory]
    [InlineData(90, 10, "accepted")]
    [InlineData(100, 100, "accepted")]
    [InlineData(160, 20, "warned")]
    [InlineData(0, 1000, "warned")]
    [InlineData(0, 1, "warned")]
    [InlineData(70_000, 10_000, "refused")]
    [InlineData(0.07, 0.01, "refused")]
    [InlineData(340, 10, "refused")]
    [InlineData(700, 100, "refused")]
    [InlineData(400, 100, "warned")]
    public void Scales_OfThreeOwners_AreJudged(double centre, double spread, string expected)
    {
        string schema = new TableSchema([new("weight", FieldType.Number), new("cost", FieldType.Number)]).ToJson();
        SharedTable Table(int owner, Usual usual) =>
            new("id", AccountOf(owner), "", "", schema, new Dictionary<string, Usual> { ["weight"] = usual }, 50);
        var offered = new OfferedColumns([Table(1, new(70, 10)), Table(2, new(centre, spread)), Table(3, new(80, 20))]);
        Assert.Equal(expected, VerdictOn(offered, "weight"));
    }

    [Theory]
    [InlineData("warned", 120, 1, 800, 1, 350, 1)] // Each hospital's number of beds.
    [InlineData("warned", 0, 0.1, 2, 2, 1, 1)] // An event that is rare at one hospital.
    [InlineData("refused", 37, 1, 99, 1, 37, 1)] // Degrees Celsius and Fahrenheit.
    [InlineData("refused", 4, 2, 4000, 2000, 4, 2)] // Kilograms and grams.
    public void Integers_OfThreeOwners_AreJudged(string expected, double a, double ofA, double b, double ofB, double c, double ofC)
    {
        string schema = new TableSchema([new("count", FieldType.Integer), new("cost", FieldType.Number)]).ToJson();
        SharedTable Table(int owner, Usual usual) =>
            new("id", AccountOf(owner), "", "", schema, new Dictionary<string, Usual> { ["count"] = usual }, 50);
        var offered = new OfferedColumns([Table(1, new(a, ofA)), Table(2, new(b, ofB)), Table(3, new(c, ofC))]);
        Assert.Equal(expected, VerdictOn(offered, "count"));
    }

    [Fact]
    public void Dataset_WithCategoriesThatTheRequestLacks_JoinsOnlyWithAnotherListingsSchema()
    {
        var listed = Share(0, "male female");
        var schema = ViewOfMember.SchemaOf(listed.Schema);
        var columns = new ModelColumns(schema, listed.Usual);
        var late = Share(1, "männlich weiblich");
        Assert.False(late.Has(columns));
        Assert.Contains("does not know the category", late.MismatchWith(columns), StringComparison.Ordinal);

        var sharedAgain = new DatasetDraft(Folder["raw.csv"], schema, null, null).TableAt(Folder["again.csv"], "Visits", new());
        Assert.True(sharedAgain.Has(columns));
        Assert.Equal(columns.Read(Folder["0.csv"]).Rows, columns.Read(Folder["again.csv"]).Rows);
    }

    [Slow]
    [Fact]
    public async Task Order_WithAnOwnerInGrams_IsRefusedUnlessDeclaredAndNeverPaidFor()
    {
        await using var market = await TriedMarket.OpenAsync(clinics: 0);
        Task ListAsync(string name, double unit) => market.ListAsync(name, "weight,cost", i => $"{unit * (0.5 + i)},{i}.5");
        await ListAsync("a", 1000);
        await ListAsync("b", 1000);
        await ListAsync("c", 1000);
        var draft = await market.Buyer.DraftAsync("Costs", "research", "cost", null, default) with { Steps = 1, Checks = 1, Owners = 4 };
        string before = await market.Buyer.OrderAsync(draft, default);
        await ListAsync("late", 1);

        var refusal = await Assert.ThrowsAsync<InvalidDataException>(() => market.Buyer.OrderAsync(draft, default));
        Assert.StartsWith("The owners evidently use different units: 'weight'", refusal.Message, StringComparison.Ordinal);
        await market.AgreeAsync(before);
        var ended = await market.EndOfAsync(before);
        Assert.Contains(refusal.Message, ended.Reason, StringComparison.Ordinal);
        Assert.Null(ended.Terms);

        string declared = await market.Buyer.OrderAsync(draft with { Title = "Declared" }, ["weight"], default);
        await market.AgreeAsync(declared);
        Assert.Equal(SaleStage.Paid, (await market.EndOfAsync(declared)).Stage);
    }

    private static Account AccountOf(int owner) => new($"0x{owner + 1:x40}");

    private static string VerdictOn(OfferedColumns offered, string column)
    {
        var columns = offered.Choose("cost", [column]);
        var declared = new ColumnDifferences(offered, columns, [column]);
        Assert.Null(declared.Refusal);
        var found = new ColumnDifferences(offered, columns, []);
        if (found.Refusal is not null)
        {
            return "refused";
        }

        return found.Warnings(includesEvident: false).Any() ? "warned" : "accepted";
    }

    /// <summary>Shares 60 rows as the pages do, with these words in turn in the column "kind".</summary>
    private OwnTable Share(int owner, string words)
    {
        string[] categories = words.Split(' ');
        var lines = Enumerable.Range(0, 60).Select(i => $"{categories[i % categories.Length]},{i}.5").Prepend("kind,cost");
        var draft = new DatasetDraft(Folder.Write("raw.csv", string.Join('\n', lines)), null, null, null);
        return draft.TableAt(Folder[$"{owner}.csv"], "Visits", new());
    }
}
