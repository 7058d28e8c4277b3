using DemoFl.Analytics.Studies;
using DemoFl.Analytics.Tests.Levels;
using DemoFl.Jobs;

namespace DemoFl.Analytics.Tests.Studies;

/// <summary>The values that a site keeps between rounds are never those of another table, question or set of weights.</summary>
public sealed class PreparedRowsTests : InMemoryFolderTests
{
    private const string First = "cox | formula=Surv(time, died) ~ arm + age | weights=v | derive=v = w | level=audited";

    [Theory]
    [InlineData("cox | formula=Surv(time, died) ~ arm + age | weights=v | derive=v = 4 - w")]
    [InlineData("cox | formula=Surv(time, died) ~ arm + age | weights=v | derive=v = w | where=age > 45")]
    [InlineData("cox | formula=Surv(time, died == 0) ~ arm + age | weights=v | derive=v = w")]
    [InlineData("cox | formula=Surv(visits, died) ~ arm + age | weights=v | derive=v = w")]
    [InlineData("cox | formula=Surv(time, died) ~ arm + age + strata(stage) | weights=v | derive=v = w")]
    public async Task Answer_AnotherQuestionToTheSameParties_IsThatOfNewOnes(string question)
    {
        var sites = Trial.In(Folder);
        var parties = PartiesOf(sites);
        double[] first = await CoefficientsAsync(sites, parties, First);

        double[] second = await CoefficientsAsync(sites, parties, $"{question} | level=audited");

        Assert.NotEqual(first, second);
        Assert.Equal(await CoefficientsAsync(sites, PartiesOf(sites), $"{question} | level=audited"), second);
    }

    [Fact]
    public async Task Answer_ATableThatIsReadAgain_HasItsNewRows()
    {
        var sites = Trial.In(Folder);
        var parties = PartiesOf(sites);
        double[] first = await CoefficientsAsync(sites, parties, First);
        sites.Rows[0].RemoveRange(0, 40);
        Array.ForEach(parties, party => party.CloseTable());

        double[] second = await CoefficientsAsync(sites, parties, First);

        Assert.NotEqual(first, second);
        Assert.Equal(await CoefficientsAsync(sites, PartiesOf(sites), First), second);
    }

    private static StudyParty[] PartiesOf(Hospitals sites) =>
        [.. sites.Rows.Select((_, site) => new StudyParty(() => sites.SourceOf(site) with { KeepsBook = false }, minRows: 10))];

    private static async Task<double[]> CoefficientsAsync(Hospitals sites, StudyParty[] parties, string job)
    {
        var values = sites.ValuesOf(job);
        var made = JobFactory.Make(values);
        var last = await sites.NextRun(made, new DirectSites(parties)).FinishAsync(made.Begin!);
        return sites.ResultOf(values, last).Column("coefficients", "coefficient");
    }
}
