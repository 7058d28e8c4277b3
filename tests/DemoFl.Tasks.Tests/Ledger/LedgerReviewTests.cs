using DemoFl.Learning;

namespace DemoFl.Ledger.Tests;

/// <summary>One party's evaluation of a finished ledger.</summary>
public sealed class LedgerReviewTests
{
    private const int Columns = 5;

    [Theory]
    [InlineData(1)]
    [InlineData(300)]
    public async Task RelativeSize_WithOrWithoutAnOutlier_IsTheShareOfTheRows(float factor)
    {
        Dataset[] parties = [RowsOf(200, row => row == 0 ? factor : 1), RowsOf(490, _ => 1), RowsOf(510, _ => 1)];
        var review = await ReviewAsync(parties, blocks: 2);
        Assert.Equal(0.5, review.RelativeSize(parties[0]), 0.15);
    }

    [Fact]
    public async Task ShortfallOn_PartyWithOtherUnits_IsFound()
    {
        Dataset[] parties = [RowsOf(200, _ => 1000), RowsOf(490, _ => 1), RowsOf(510, _ => 1)];
        var review = await ReviewAsync(parties, blocks: 10);
        Assert.NotNull(review.ShortfallOn(parties[0], arePooled: false));
    }

    /// <summary>Rows whose first column is multiplied by a factor. The first row's label goes against that column.</summary>
    private static Dataset RowsOf(int count, Func<int, float> factorOf)
    {
        var random = new Random(count);
        float[] features = [.. Enumerable.Range(0, count * Columns).Select(_ => (4 * random.NextSingle()) - 2)];
        int[] labels = new int[count];
        features[0] = 1;
        for (int row = 0; row < count; row++)
        {
            float logit = features.Skip(row * Columns).Take(Columns).Sum();
            labels[row] = row > 0 && random.NextDouble() < 1 / (1 + Math.Exp(-logit)) ? 1 : 0;
            features[row * Columns] *= factorOf(row);
        }

        return new Dataset(new InputShape(1, 1, Columns), 2, features, labels);
    }

    private static async Task<LedgerReview> ReviewAsync(Dataset[] parties, int blocks)
    {
        using var ledger = new SyntheticLedger(parties.Length);
        var terms = ledger.Terms with { Columns = Columns, Clip = 1000, LearningRate = 1, RateSchedule = LearningRateSchedule.Adaptive };
        var holders = parties.Select((rows, i) => new Holder(i, ledger.KeyOf(i), rows));
        var seen = new SyntheticLedger.Seen();
        await LocalLedger.RunAsync(stop: null, LedgerStart.Of(terms), [.. holders], blocks, seen, CancellationToken.None);
        var chain = seen.Blocks.Select(added => (added.State, (Block?)added.Block));
        return new LedgerReview(chain.Prepend((LedgerState.Begin(terms), null)), seen.State);
    }
}
