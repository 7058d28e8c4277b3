using DemoFl.Analytics.Disclosure;
using DemoFl.Learning;
using DemoFl.Privacy;
using DemoFl.Rounds;

namespace DemoFl.Analytics.Tests.Levels;

/// <summary>The constants that the preparation of training writes into everybody's model.</summary>
public sealed class PreparationLevelTests : InMemoryFolderTests
{
    private Hospitals Sites => field ??= new(Folder);

    [Theory]
    [InlineData("")]
    [InlineData("0")]
    [InlineData("7")]
    public async Task Strict_APlantedValue_IsInNoSum(string others)
    {
        SetLoad(Sites, _ => others);
        Sites.Rows[1].Add("50,48213,mayor,m,50");
        var (moments, scales, _) = await PrepareAsync(Sites);
        Assert.Equal((others == "7" ? 7 : 0, 0, 0), (moments[1].Mean, moments[1].Deviation, scales[1]));
        Assert.Equal(451, moments[0].Count);
    }

    [Fact]
    public async Task Audited_APlantedValue_IsNotInTheModel()
    {
        Sites.Rows[1].Add("50,48213,mayor,m,50");
        Assert.Contains("ignores 'load'", (await PrepareAsync(Sites, ProtectionLevel.Audited)).Warnings, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Strict_AfterAWithdrawal_IsUsableAndHidesThePatient()
    {
        var before = await PrepareAsync(Sites);
        Assert.DoesNotContain("noise", before.Warnings, StringComparison.Ordinal);
        List<double> errors = [];
        foreach (var (index, row) in Sites.Rows[1][..21].Index())
        {
            Sites.Rows[1].RemoveAt(index);
            var after = await PrepareAsync(Sites);
            Assert.Contains("scales have noise", after.Warnings, StringComparison.Ordinal);
            Assert.Equal(before.Moments[0].Mean, after.Moments[0].Mean, 6.0);
            double age = double.Parse(row.Split(',')[0], System.Globalization.CultureInfo.InvariantCulture);
            errors.Add(Math.Abs((450 * before.Moments[0].Mean) - (449 * after.Moments[0].Mean) - age));
            Sites.Rows[1].Insert(index, row);
        }

        // Guessing the mean age would be off by 15 years.
        Assert.InRange(errors.Average(), 30, 500);
    }

    [Fact]
    public async Task Strict_WithDropoutsOrOtherSites_HasNoiseThatRepeats()
    {
        var exact = await PrepareAsync(Sites);
        var noisy = await PrepareAsync(Sites, dropouts: 1);
        Assert.NotEqual(exact.Moments[0].Mean, noisy.Moments[0].Mean);
        Assert.Equal(noisy.Moments, (await PrepareAsync(Sites, dropouts: 1)).Moments);
        Sites.Rows.RemoveAt(2);
        Assert.Contains("scales have noise", (await PrepareAsync(Sites)).Warnings, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Strict_OnAllRows_CannotBeDifferencedWithStatistics()
    {
        await PrepareAsync(Sites);
        Sites.Rows[1].RemoveAt(3);
        Assert.Contains("in fewer than 10 rows", await Sites.RefusalAsync("statistics"), StringComparison.Ordinal);
        Sites.Rows[1].RemoveRange(0, 30);
        await Sites.AskAsync("statistics");
        Sites.Rows[1].RemoveAt(3);
        Assert.Contains("scales have noise", (await PrepareAsync(Sites)).Warnings, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Strict_ManySmallSites_GetScalesFromBoundsAndNoisyCounts()
    {
        var sites = new Hospitals(Folder, sites: 16, rows: 9);
        SetLoad(sites, row => $"{600 + (40 * row)}");
        var (moments, scales, warnings) = await PrepareAsync(sites);
        Assert.All(moments, column => Assert.Equal(0, column.Count));
        Assert.Equal([1f / 60, 1f / 768], scales[..2]);
        Assert.Contains("bounds or noisy counts", warnings, StringComparison.Ordinal);
    }

    private static void SetLoad(Hospitals sites, Func<int, string> valueOf)
    {
        foreach (var (site, row) in sites.Rows.SelectMany(site => Enumerable.Range(0, site.Count), (site, row) => (site, row)))
        {
            site[row] = site[row].Replace(",,", $",{valueOf(row)},", StringComparison.Ordinal);
        }
    }

    private static async Task<(ColumnMoments[] Moments, float[] Scales, string Warnings)> PrepareAsync(
        Hospitals sites,
        ProtectionLevel level = ProtectionLevel.Strict,
        int dropouts = 0
    )
    {
        var task = new TableTask(Hospitals.ParsedSchema());
        var request = sites.OrderOf(new(QueryLevels.SubjectOf(TableRun.Preparation, level), default, 1), dropouts);
        var preparation = TablePreparation.For(task, request);
        int width = task.Inputs.All.Length;
        var parties =
            from source in sites.Rows.Select((_, site) => sites.SourceOf(site))
            let rows = Datasets.Load($"csv:{source.Path},test=0", task, DatasetLimits.None).Train
            select new PreparationParty(task, rows) { Log = new(() => source.Book, 10) };
        var order = sites.OrderOf(new(QueryLevels.SubjectOf(TableRun.Preparation, level), default, preparation.Length), dropouts);
        long[] sum = (await sites.SumAsync(parties, order, new SubjectState(ReadOnlyMemory<byte>.Empty))).Integers();
        float[] layer = new float[PreparationLayer.LengthFor(width)];
        string warnings = string.Concat(preparation.Apply(sum, sites.Rows.Count, layer, out _));
        Assert.All(layer, constant => Assert.InRange(constant, 0, 1000));
        return (Array.ConvertAll(preparation.Columns, c => ColumnMoments.Read(sum.AsSpan(c.Moments))), layer[width..(2 * width)], warnings);
    }
}
