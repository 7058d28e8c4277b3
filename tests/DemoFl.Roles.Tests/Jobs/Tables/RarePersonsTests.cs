using DemoFl.Analytics;
using DemoFl.Consent;
using DemoFl.Tables;

namespace DemoFl.Jobs.Tests;

/// <summary>The findings of rare classes and extreme values are judged by the total over all sites.</summary>
public sealed class RarePersonsTests : FolderTests
{
    private const int Rows = 200;

    [Theory]
    [InlineData(1, new[] { 0, 0 }, true)]
    [InlineData(3, new[] { 3, 3 }, true)]
    [InlineData(3, new[] { 3, 3, 3, 3, 3 }, false)]
    [InlineData(1, new[] { 9, 0 }, false)]
    [InlineData(0, new[] { 1, 0 }, false)]
    public void Require_AClass_AsksOnlyIfItIsRareAtAllSitesTogether(int own, int[] others, bool asks)
    {
        int cases = own + others.Sum();
        var totals = TargetCensus.Rounded([(Rows * (1 + others.Length)) - cases, cases]);

        Assert.Equal(asks, Asks(Cases(own), persons: null, totals));
    }

    [Theory]
    [InlineData(2, true)]
    [InlineData(3, false)]
    public void Require_WithoutACensus_AsksForOneOrTwoPersons(int own, bool asks) => Assert.Equal(asks, Asks(Cases(own), null, default));

    [Theory]
    [InlineData(0, false)]
    [InlineData(3, true)]
    [InlineData(9, true)]
    [InlineData(10, false)]
    public void Require_ARoundMayLackSites_TheTotalsClearNoSmallClass(int own, bool asks) =>
        Assert.Equal(asks, Asks(Cases(own), persons: null, TargetCensus.Rounded([1000, 200]), isPartial: true));

    [Fact]
    public void Require_OnePersonWithManyRows_CountsOnce()
    {
        var persons = new Persons("id", [.. Enumerable.Range(0, Rows).Select(row => (ulong)Math.Max(row, 29))]);
        long[] own = TargetCensus.Count(Task.Objective, Cases(30), persons);

        Assert.True(Asks(Cases(30), persons, TargetCensus.Rounded(own)));
    }

    [Fact]
    public void Require_Approved_CoversTheSamePersonsButNoFurtherOne()
    {
        Assert.True(Asks(Cases(1), null, default));
        Source.Approvals.Decide(Assert.Single(Source.Approvals.All), RequestState.Approved);

        Assert.False(Asks(Cases(1), null, default));
        Assert.True(Asks(Cases(2), null, default));
    }

    [Theory]
    [InlineData(0.5, 0)]
    [InlineData(1.0, 0)]
    [InlineData(1.25, 3)]
    public void Dominates_LogNormalLabValues_IsRare(double sigma, int mostOfHundred)
    {
        var random = new Random(1);

        int flagged = Enumerable.Range(0, 100).Count(_ => IsDominated([.. Enumerable.Range(0, 3).Select(_ => LogNormal(random, sigma))]));

        Assert.InRange(flagged, 0, mostOfHundred);
    }

    [Fact]
    public void Dominates_OneExtremeValue_OnlyIfTheOtherSitesDoNotVaryAsMuch()
    {
        var random = new Random(1);
        double[][] sites = [.. Enumerable.Range(0, 3).Select(_ => LogNormal(random, 0.5))];
        sites[0][7] = 500;

        Assert.True(IsDominated(sites));
        Assert.False(IsDominated([sites[0], .. sites[1..].Select(site => Array.ConvertAll(site, value => 300 * value))]));
    }

    private static TableTask Task { get; } =
        new(
            TableSchema.Parse(
                """
                {"fields": [{"name": "age", "type": "number"}, {"name": "ill", "type": "string", "categories": ["no", "yes"]}],
                 "target": "ill"}
                """u8
            )
        );

    private OwnerTableSource Source => OwnerTableSource.WithoutRows(Folder["table.book"]);

    private static float[] Cases(int count) => [.. Enumerable.Range(0, Rows).Select(row => row < count ? 1f : 0)];

    private static double[] LogNormal(Random random, double sigma)
    {
        return [.. Enumerable.Range(0, Rows).Select(_ => Math.Exp(sigma * Normal()))];

        double Normal() => Math.Sqrt(-2 * Math.Log(1 - random.NextDouble())) * Math.Cos(2 * Math.PI * random.NextDouble());
    }

    private static bool IsDominated(double[][] sites)
    {
        double[] all = [.. sites.SelectMany(site => site)];
        double mean = all.Average();
        double stdDev = Math.Sqrt(all.Average(value => Math.Pow(value - mean, 2)));
        return sites.Any(site => DominantPerson.Find(site, persons: null)!.Dominates(sites.Length, stdDev));
    }

    private bool Asks(float[] targets, Persons? persons, ValueList<int> totals, bool isPartial = false)
    {
        var rare = new RarePersons(Source, Task, targets, persons, minRows: 10);
        if (isPartial)
        {
            rare.NotePartialRounds();
        }

        try
        {
            rare.Require(totals, parties: 3, layer: []);
            return false;
        }
        catch (NoAnswerException)
        {
            return true;
        }
    }
}
