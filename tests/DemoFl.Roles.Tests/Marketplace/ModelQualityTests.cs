using System.Net;
using DemoFl.Market;
using DemoFl.Marketplace.Members;
using DemoFl.Marketplace.Pages;
using DemoFl.Tables;

namespace DemoFl.Marketplace.Tests;

/// <summary>A sale gives a good model, or tells its buyer why it may not.</summary>
[Long]
public sealed class ModelQualityTests : FolderTests
{
    [Theory]
    [InlineData(501, 500, 490, null)]
    [InlineData(500, 520, 510, null)]
    [InlineData(500, 500, 450, "The rows of bob disagree with the validators': the validated R² is 0.50 with them, and 0.55 without")]
    [InlineData(995, 995, 995, "The model does not clearly beat predicting the mean")]
    [InlineData(1200, 1200, 1100, "The model does not clearly beat predicting the mean")]
    [InlineData(500, 700, 510, "The trainers' and validators' rows disagree")]
    [InlineData(510, 500, 510, "Training has not converged")]
    public void Errors_OfAFinishedSale_NameTheFinding(long earlier, long last, long withoutBob, string? expected)
    {
        var found = new Findings(1000, Math.Min(earlier, last), [2000, withoutBob]);
        string? warning = ModelWarnings.OfErrors(found, [new(0, 1000), new(80, earlier), new(100, last)], ["alice", "bob"])?.Text;
        Assert.Equal(expected, warning?[..(expected?.Length ?? 0)]);
    }

    [Theory]
    [InlineData(50, true)]
    [InlineData(300, false)]
    public void Rows_FewForTheWeights_AreWarnedOf(int training, bool warns) =>
        Assert.Equal(warns, ModelWarnings.OfFewRows(new Findings(1000, 500, []), 11, training, 2 * training) is not null);

    [Theory]
    [InlineData(1_000_000, 0)]
    [InlineData(1_000_000, 100)]
    [InlineData(300, 0)]
    [InlineData(10, 0)]
    [InlineData(10, 600)]
    public void Duplicates_AmongRowsThatAreEqualByChance_AreCounted(int values, int copied)
    {
        var random = new Random(1);
        string[] rows = [.. Enumerable.Range(0, 600).Select(_ => $"{random.Next(4)},{random.Next(values)}")];
        Assert.Equal(
            copied,
            DuplicateRows.CountIn(Folder.Write("rows.csv", string.Join('\n', ["grade,cost", .. rows, .. rows[..copied]])))
        );
    }

    [Theory]
    [InlineData(60, 60)]
    [InlineData(120, 0)]
    public void Duplicates_OfDistinctCustomers_AreNone(int customers, int expected)
    {
        var draft = DraftOf("customer,age,premium", i => $"C{i % customers},{i % 60}.5,{i % 60 * 3}.5", ["age", "premium"]);
        Assert.Equal(expected, draft.TableAt(Folder["copy.csv"], "Tariffs", new()).Duplicates);
    }

    [Theory]
    [InlineData("yes")]
    [InlineData("1")]
    public void TickBox_InTheLastColumn_HasNoBlanks(string tick) =>
        Assert.DoesNotContain("", DraftOf("cost,smokes", i => $"{i}.5,{(i % 3 == 0 ? tick : "")}").Rows().Select(row => row[1]));

    [Fact]
    public void Dataset_WithAColumnOfAnotherType_NamesIt()
    {
        var table = DraftOf("grade,cost", i => $"{i % 7}.5,{i}.5").TableAt(Folder["copy.csv"], "Visits", new());
        Assert.StartsWith("'grade' has another type", table.MismatchWith(ColumnsWith("grade")), StringComparison.Ordinal);
        Assert.Null(table.MismatchWith(ColumnsWith("ward")));

        static ModelColumns ColumnsWith(string category)
        {
            var field = new SchemaField(category, FieldType.Category) { Levels = ["1", "2", "3"] };
            return new(new TableSchema([field, new("cost", FieldType.Number)], "cost"), new Dictionary<string, Usual>());
        }
    }

    /// <summary>The cost is almost a function of the columns, in which a blank has its own effect.</summary>
    [Fact]
    public async Task Sale_OfTickBoxesBlankCategoriesAndDuplicates_PredictsWellWithoutAWarning()
    {
        string[] wards = ["east", "west", "north", ""];
        string Line(int i)
        {
            bool smokes = i % 3 == 0;
            bool insured = i % 5 < 2;
            int cost = (smokes ? 1000 : 0) + (insured ? 700 : 0) + (500 * (i % 4)) + i;
            return $"{(smokes ? "yes" : "")},{(insured ? "1" : "")},{wards[i % 4]},{cost}.5";
        }

        string Csv(int copies) =>
            string.Join('\n', Enumerable.Range(0, 60 * copies).Select(i => Line(i % 60)).Prepend("smokes,insured,ward,cost"));
        await using var market = await TriedMarket.OpenAsync(clinics: 0);
        for (int copies = 1; copies <= 3; copies++)
        {
            var owner = market.Join($"clinic {copies}");
            await market.Until(owner, m => m.Problem is null);
            var schema = new DatasetDraft(Folder.Write("rows.csv", Csv(copies)), null, null, null).WriteTo(Folder["copy.csv"]);
            await owner.ShareAsync(Folder["copy.csv"], "Visits", schema, new OwnerRules(), default);
            Assert.Equal(60 * (copies - 1), owner.Folder.Tables.Single().Duplicates);
        }

        string sale = await SellAsync(market, steps: 14);
        await using var pages = await MemberPages.StartAsync(market.Buyer, IPAddress.Loopback, 0, null, _ => { });
        using var ana = new PageClient(pages);
        await ana.SignUpAsync("Ana");
        Assert.All(market.Buyer.Known(sale).Consents, consent => Assert.Equal(60, consent.Rows));
        Assert.Empty((await ana.CallAsync("GET", $"orders/{sale}/model"))["warnings"]!.AsArray());

        // The cost's standard deviation is 810.
        Assert.InRange((double)(await ana.CallAsync("POST", $"orders/{sale}/predictions?file=new.csv", Csv(1)))["rmse"]!, 0, 120);
    }

    [Fact]
    public async Task Sale_WithOtherUnitsGapsAndNoSignal_KeepsItsWarningsAfterARestart()
    {
        await using var market = await TriedMarket.OpenAsync(clinics: 0);
        foreach (var (name, unit) in new[] { ("a", 1), ("b", 1), ("c", 2) })
        {
            await market.ListAsync(name, "weight,cost", i => i < 20 ? ",1.5" : $"{unit * (50 + (i / 2))}.5,{i % 2}.5", rows: 60);
        }

        await SellAsync(market, steps: 1);
        var odd = market.Owners.Last();
        await market.Until(odd, m => m.Sales.Single().Facts.Stage == SaleStage.Paid);
        await odd.WithdrawAsync(odd.Tables.Single().Id, default);
        await market.Until(await market.RestartAsync(market.Buyer), m => m.Sales.Any());
        Assert.Collection(
            (await new ViewOfMember(market.Buyer).ReadAsync(0, default)).Orders.Single().Status.Notices,
            units => Assert.Contains("but about 140 ± 10 at c", units, StringComparison.Ordinal),
            gaps => Assert.StartsWith("About 33 % of the owners' rows are left out", gaps, StringComparison.Ordinal),
            useless => Assert.StartsWith("The model does not clearly beat", useless, StringComparison.Ordinal)
        );
        Assert.All(market.Buyer.WarningsOf(market.Buyer.Sales.Single()), warning =>
            Assert.Single(market.Logged, line => line.Text.Contains($"{warning.Text} [{warning.Code}]", StringComparison.Ordinal))
        );
    }

    [Theory]
    [InlineData("age,weight,cost", "order without 'weight'")]
    [InlineData("age,cost,weight", "Share only the rows that have the target 'cost'")]
    public void Rows_MostlyIncomplete_NameTheColumnWithTheMostGaps(string header, string advice)
    {
        var schema = new TableSchema(
            [new("age", FieldType.Number), new("weight", FieldType.Number), new("cost", FieldType.Number)],
            "cost"
        );
        var columns = new ModelColumns(schema, new Dictionary<string, Usual>());
        string path = Folder.Write("rows.csv", $"{header}\n,1,1\n1,,1\n2,,1\n1,1,1\n");
        var refusal = Assert.Throws<InvalidDataException>(() => columns.Read(path));
        Assert.EndsWith($"{advice}, which is missing in 2 rows.", refusal.Message, StringComparison.Ordinal);
    }

    private DatasetDraft DraftOf(string heading, Func<int, string> line, string[]? columns = null) =>
        new(Folder.Write("rows.csv", string.Join('\n', Enumerable.Range(0, 120).Select(line).Prepend(heading))), null, null, columns);

    private static async Task<string> SellAsync(TriedMarket market, int steps)
    {
        var draft = await market.Buyer.DraftAsync("Costs", "research", "cost", null, default);
        string sale = await market.Buyer.OrderAsync(draft with { Steps = steps, Checks = 1 }, default);
        await market.AgreeAsync(sale);
        Assert.Equal(SaleStage.Paid, (await market.EndOfAsync(sale)).Stage);
        return sale;
    }
}
