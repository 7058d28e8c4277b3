namespace DemoFl.Market.Tests;

/// <summary>Training with ramped momentum, against least squares by Gaussian elimination.</summary>
[Slow]
public sealed class ConvergenceTests(MarketKey made) : IClassFixture<MarketKey>
{
    /// <summary>Owners have unequal sizes. Columns are off by the factor and the shift that a coarse centre and scale can leave.</summary>
    [Theory]
    [InlineData(1, 0, 16)]
    [InlineData(3, 0.5, 22)]
    [InlineData(10, 0, 20)]
    [InlineData(10, 0.5, 34)]
    [InlineData(10, 0.9, 100)]
    [InlineData(50, 0.5, 100)]
    public void Ramp_OnKindsOfData_FallsToLeastSquaresWithoutSwinging(int features, double correlation, int steps)
    {
        var owners = Owners(features, correlation, noise: 0.3);
        double bound = owners.Max(o => RowSize.Of(RegressionOwner.Sums(features + 1, o.Rows, o.Labels).Squares));
        var order = RegressionOrder.WithRamp(features + 1, steps, bound, labelSize: 8);
        double[] errors = [.. Descend(owners, steps, order.StepLength, order.MomentumAfter).Select(w => Rmse(owners, w))];

        Assert.InRange(errors[^1] / Rmse(owners, LeastSquares(owners)), 1 - 1e-9, 1.02);
        Assert.All(Enumerable.Range(1, steps - 1), step => Assert.InRange(errors[step] / errors.Take(step).Min(), 0, 1.01));
    }

    /// <summary>The target is almost exactly linear, so any oscillation that remains dominates the error.</summary>
    [Fact]
    public async Task Sale_OneFeatureAndTwentySteps_SellsTheLeastSquaresLine()
    {
        var owners = Owners(features: 1, correlation: 0, noise: 0.003);
        using var sale = await TriedSale.OpenAsync(made.Key, DiabetesOwners.Request(DiabetesOwners.Columns("bmi"), steps: 20), owners);
        await sale.RunAsync();
        double[] sold = [.. sale.Buyer.Open(sale.Progress.Sold[0])];
        var trainers = owners[..2];

        Assert.InRange(Rmse(trainers, sold) / Rmse(trainers, LeastSquares(trainers)), 1 - 1e-9, 1.01);

        // The rate and the momentum are part of the protocol: the server and every witness must use exactly these.
        double rate = 1.75 / sale.Sale.Consents.Values.Max(c => c.RowSize);
        double[] expected = Descend(trainers, 20, rate, k => Math.Floor(256.0 * k / (k + 14)) / 256).Last();
        Assert.All(expected.Zip(sold), pair => Assert.Equal(pair.First, pair.Second, 1e-7));
        Assert.Equal(
            (rate, 0, 17 / 256.0),
            (sale.Sale.Order.StepLength, sale.Sale.Order.MomentumAfter(0), sale.Sale.Order.MomentumAfter(1))
        );
    }

    private static PreparedRows[] Owners(int features, double correlation, double noise)
    {
        var random = new Random(features);
        double[] truth = Draw(() => Normal() / Math.Sqrt(features)),
            scales = Draw(() => 0.7 + (0.7 * random.NextDouble())),
            shifts = Draw(() => random.NextDouble() - 0.5);
        return [Owner(20 * (features + 1)), Owner(40 * (features + 1)), Owner(10 * (features + 1))];

        double Normal() => Math.Sqrt(-2 * Math.Log(1 - random.NextDouble())) * Math.Cos(2 * Math.PI * random.NextDouble());
        double[] Draw(Func<double> next) => [.. Enumerable.Range(0, features).Select(_ => next())];
        double[] Row(double common) =>
            [1, .. scales.Zip(shifts, (s, by) => by + (s * ((Math.Sqrt(correlation) * common) + (Math.Sqrt(1 - correlation) * Normal()))))];
        PreparedRows Owner(int count)
        {
            double[][] rows = [.. Enumerable.Range(0, count).Select(_ => Row(Normal()))];
            return new PreparedRows(rows, [.. rows.Select(row => 0.3 + Dot(truth, row[1..]) + (noise * Normal()))], 0);
        }
    }

    /// <summary>The weights after each step of heavy-ball gradient descent on the pooled rows.</summary>
    private static IEnumerable<double[]> Descend(PreparedRows[] owners, int steps, double rate, Func<int, double> momentum)
    {
        double[][] system = NormalEquations(owners);
        double[] weights = new double[system.Length],
            before = weights;
        for (int k = 0; k < steps; k++)
        {
            double[] next =
            [
                .. weights.Select((w, i) => w - (rate * (Dot(weights, system[i]) - system[i][^1])) + (momentum(k) * (w - before[i]))),
            ];
            (weights, before) = (next, weights);
            yield return weights;
        }
    }

    private static double[] LeastSquares(PreparedRows[] owners)
    {
        double[][] system = NormalEquations(owners);
        for (int pivot = 0; pivot < system.Length; pivot++)
        {
            double[] unit = Array.ConvertAll(system[pivot], x => x / system[pivot][pivot]);
            system = [.. system.Select((row, i) => i == pivot ? unit : [.. row.Zip(unit, (x, u) => x - (row[pivot] * u))])];
        }

        return [.. system.Select(row => row[^1])];
    }

    /// <summary>The rows of [X'X X'y] / n.</summary>
    private static double[][] NormalEquations(PreparedRows[] owners)
    {
        double[][] rows = [.. owners.SelectMany(o => o.Rows.Zip(o.Labels, (x, y) => (double[])[.. x, y]))];
        int[] columns = [.. Enumerable.Range(0, rows[0].Length)];
        return [.. columns[..^1].Select(i => Array.ConvertAll(columns, j => rows.Average(row => row[i] * row[j])))];
    }

    private static double Rmse(PreparedRows[] owners, double[] weights) =>
        Math.Sqrt(owners.SelectMany(o => o.Rows.Zip(o.Labels, (x, y) => Math.Pow(Dot(weights, x) - y, 2))).Average());

    private static double Dot(double[] weights, double[] row)
    {
        double sum = 0;
        for (int i = 0; i < weights.Length; i++)
        {
            sum += weights[i] * row[i];
        }

        return sum;
    }
}
