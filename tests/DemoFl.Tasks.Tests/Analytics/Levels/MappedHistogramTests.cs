using DemoFl.Learning;

namespace DemoFl.Analytics.Tests.Levels;

public sealed class MappedHistogramTests : InMemoryFolderTests
{
    private const string Mapping =
        """{"fields": {"kg": {"column": "g", "factor": 0.001, "missing": ["0"]}, "sex": {"codes": {"1": "f"}}}}""";

    private static readonly int[] Grams = [.. Enumerable.Range(0, 60).Select(row => row % 3 * 2000)];

    private string Options => $",mapping={Folder.Write("mapping.json", Mapping)}";

    [Theory]
    [InlineData("", true)]
    [InlineData(" level=audited", true)]
    [InlineData(" epsilon=1", false)]
    public async Task Histogram_MappedColumn_EqualsThatOfACorrectedTable(string level, bool hasTotals)
    {
        string job = $"histogram column=kg range=0,6 bins=2{level}";
        string[] corrected = ["patient_id,kg", .. Grams.Select((grams, row) => $"p{row / 2},{(grams == 0 ? "" : $"{grams / 1000}")}")];
        string[] own = ["patient_id,g", .. Grams.Select((grams, row) => $"p{row / 2},{grams}")];
        own = hasTotals ? [.. own, $"Total,{Grams.Sum()}"] : own;
        var expected = new Hospitals(Folder, Hospitals.Schema, [corrected, corrected, corrected]) { KeepsBooks = false };
        var mapped = new Hospitals(Folder, Hospitals.Schema, [own, own, own]) { KeepsBooks = false, Options = Options };

        await expected.AskAsync(job);
        await mapped.AskAsync(job);

        Assert.Equal(expected.Seen[^1].Sum, mapped.Seen[^1].Sum);
    }

    [Fact]
    public void LoadColumn_AgreedName_HasItsUnitAndTheMissingCodes() => Assert.Equal([double.NaN, 2], Load("KG", allowed: "g"));

    [Theory]
    [InlineData("kg", "does not let")]
    [InlineData("g", "by its name in the schema")]
    [InlineData("sex", "as categories")]
    public void LoadColumn_BarredOrRecodedColumn_IsRefused(string name, string reason) =>
        Assert.Matches(reason, Assert.Throws<NoAnswerException>(() => Load(name, allowed: name)).Message);

    private double[] Load(string name, string allowed) =>
        Datasets.LoadColumn(Folder.Write("t.csv", "g,sex\n0,1\n2000,1\n") + Options, name, new DatasetLimits([allowed]));
}
