using System.Numerics;

namespace DemoFl.Market.Tests;

public sealed class JointErrorTests(MarketKey made) : IClassFixture<MarketKey>
{
    private static readonly RegressionOrder Order = new(Columns: 3, Steps: 50, StepLength: 0.4, RowSize: 3, LabelSize: 10);
    private static readonly double[] Weights = [0.5, -1.25, 2];

    private readonly PaillierKey _key = made.Key;

    [Fact]
    public void Exact_TwoValidators_IsTheMeanSquaredErrorOfAllRows()
    {
        var tables = new[] { Table(1, 12), Table(2, 20) };
        double expected = tables
            .SelectMany(t => t.Rows.Zip(t.Labels))
            .Average(pair => Math.Pow(pair.First.Zip(Weights, (x, w) => x * w).Sum() - pair.Second, 2));
        var model = FirstModel.Of(_key, Weights);
        int dropped = RegressionValidator.Dropped(Order, model.Steps);
        BigInteger squares = BigInteger.Zero;
        foreach (var (rows, labels) in tables)
        {
            var masked = new RegressionValidator(_key.Public, Order, new PreparedRows(rows, labels, 0)).Ask(model);
            var opened = _key.Open(masked.Values).Numbers;
            squares +=
                JointError.Squares(opened, dropped)
                + _key.Open(masked.Complete([.. opened.Select(d => _key.Public.Encrypt(d >> dropped))]));
        }

        Assert.Equal(1, JointError.Exact(squares, 32, Order) / expected, 1e-6);
    }

    [Slow]
    [Fact]
    public async Task Sale_UnequalValidatorsWithCollinearColumns_PublishesTheErrorOfAllRows()
    {
        PreparedRows RowsOf(int count, int seed)
        {
            var (rows, labels) = Table(seed, count);
            rows = [.. rows.Select(r => new[] { 1, r[1], seed % 2 * (1 - r[1]) })];
            return new(rows, [.. labels.Select(y => y / (1 + (seed * seed)))], 0);
        }

        PreparedRows[] owners = [.. new[] { 20, 20, 20, 100, 700 }.Select(RowsOf)];
        using var sale = await TriedSale.OpenAsync(_key, DiabetesOwners.Request(DiabetesOwners.Columns("age", "bmi"), steps: 1), owners);
        var found = await sale.RunAsync();
        var weights = sale.Weights();
        var residuals = owners[3..].SelectMany(o => o.Rows.Zip(o.Labels, (row, y) => row.Zip(weights, (x, w) => x * w).Sum() - y));
        Assert.Equal(Sale.Whole(JointError.Rounded(residuals.Average(e => e * e))), found.Last);
    }

    [Fact]
    public void Ask_Twice_ShowsTheBuyerNothingOfAnError()
    {
        var (rows, labels) = Table(1, 12);
        var validator = new RegressionValidator(_key.Public, Order, new PreparedRows(rows, labels, 0));
        var model = FirstModel.Of(_key, Weights);
        BigInteger first = _key.Open(validator.Ask(model).Values[0]),
            second = _key.Open(validator.Ask(model).Values[0]);

        // A residual has about 60 bits; the masks are 40 bits longer.
        Assert.True(
            BigInteger.Abs(first - second).GetBitLength()
                > RegressionOrder.BitsAfter(0) + RegressionOrder.RowBits + RegressionOrder.MaskBits
        );
    }

    [Theory]
    [InlineData(2896.2, 2900)]
    [InlineData(0.012345, 0.0123)]
    [InlineData(0, 0)]
    public void Rounded_KeepsThreeDigits(double error, double told) => Assert.Equal(told, JointError.Rounded(error), 1e-12);

    private static (double[][] Rows, double[] Labels) Table(int seed, int count)
    {
        var random = new Random(seed);
        double[][] rows =
        [
            .. Enumerable.Range(0, count).Select(_ => (double[])[1, (random.NextDouble() * 2) - 1, (random.NextDouble() * 2) - 1]),
        ];
        return (rows, [.. rows.Select(_ => random.NextDouble() * 9)]);
    }
}
