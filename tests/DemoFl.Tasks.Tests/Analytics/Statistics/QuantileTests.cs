using System.Security.Cryptography;
using DemoFl.Privacy;
using DemoFl.Tables;

namespace DemoFl.Analytics.Tests.Statistics;

[Slow]
public sealed class QuantileTests : InMemoryFolderTests
{
    /// <summary>Inverse distribution functions.</summary>
    private static readonly Dictionary<string, Func<double, double>> Shapes = new()
    {
        ["even"] = p => 100 + (800 * p),
        ["skewed"] = p => 33 * Math.Pow(p / (1 - p), 0.8),
        ["both tails"] = p => Math.Tan(Math.PI * (p - 0.5)),
        ["narrow"] = p => 999.9 + (0.2 * p),
        ["two clusters"] = p => p < 0.5 ? p : 5_000 + (100 * p),
        ["tiny"] = p => 1e-7 * p,
    };

    [Theory]
    [InlineData("even", 300, 0.45)]
    [InlineData("skewed", 450, 0.3)]
    [InlineData("skewed", 6_000, 0.04)]
    [InlineData("both tails", 6_000, 0.04)]
    [InlineData("narrow", 6_000, 0.04)]
    [InlineData("two clusters", 6_000, 0.04)]
    [InlineData("tiny", 6_000, 0.04)]
    public async Task QuantileRange_AnyShape_HoldsTheQuantileAndFewRows(string shape, int rows, double maxShare)
    {
        double[] values = [.. Enumerable.Range(0, rows).Select(i => Shapes[shape]((i + 0.5) / rows))];

        var field = await AskAsync(values);

        Assert.All(field.Cells, cell => Assert.InRange(cell.Rows.Rows, 10, maxShare * rows));
        foreach (double share in new[] { 0.05, 0.25, 0.5, 0.75, 0.95 })
        {
            var (from, to) = field.QuantileRange(share)!.Value;
            Assert.InRange(values[(int)Math.Ceiling(share * rows) - 1], from, to);
            Assert.InRange(field.Quantile(share)!.Value, from, to);
        }
    }

    [Theory]
    [InlineData(0, 1)]
    [InlineData(1, 0)]
    [InlineData(-1, 7)]
    [InlineData(7, -1)]
    public async Task Mean_OneValueDominates_IsStillRevealed(double common, double rare)
    {
        double[] values = [.. Enumerable.Range(0, 20_000).Select(i => i < 150 ? rare : common)];

        Assert.Equal(values.Average(), (await AskAsync(values)).Mean!.Value, 1e-9);
    }

    private async Task<FieldStatistics> AskAsync(double[] values)
    {
        var play = new StatisticsOwners(Folder, new TableSchema([new("x", FieldType.Number), new("note", FieldType.Text)]));
        foreach (var owner in values.Index().GroupBy(row => row.Index % 3))
        {
            string path = play.Join($"owner{owner.Key}", owner.Select(row => new[] { row.Item, double.NaN }));

            // The bins follow from noisy counts, and the noise from the key of the owner's log.
            using var log = File.Create(OwnerTableSource.BookOf(path, parts: 1, part: 0));
            (DisclosureLogFile.Create() with { Key = SHA256.HashData([(byte)owner.Key]) }).Write(log);
        }

        return (await play.AskAsync()).Fields[0];
    }
}
