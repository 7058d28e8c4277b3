using System.Numerics;

namespace DemoFl.Market.Tests;

public sealed class RegressionTests(MarketKey made) : IClassFixture<MarketKey>
{
    private const int Owners = 3;

    private static readonly RegressionOrder Order = new(Columns: 4, Steps: 60, StepLength: 0.4, RowSize: 5, LabelSize: 10);

    private readonly PaillierKey _key = made.Key;

    [Slow]
    [Fact]
    public void Train_Encrypted_GivesWhatPlainTrainingGives()
    {
        var tables = Enumerable.Range(0, Owners).Select(Table).ToArray();
        double[] plain = Plain(tables, Order),
            sealedOnes = Train(tables, out _);
        double expected = Error(tables, plain),
            found = Error(tables, sealedOnes);
        Assert.InRange(expected, 0.001, 0.1);
        Assert.InRange(found / expected, 1 - 1e-6, 1 + 1e-6);
        Assert.All(plain.Zip(sealedOnes), pair => Assert.Equal(pair.First, pair.Second, 1e-6));
    }

    /// <summary>Momentum converges faster, and encrypted training still matches plaintext training.</summary>
    [Slow]
    [Fact]
    public void Train_WithMomentum_GivesWhatPlainTrainingGivesAndComesNearer()
    {
        var tables = Enumerable.Range(0, Owners).Select(Table).ToArray();
        var order = RegressionOrder.WithRamp(4, 60, rowSize: 5.2, labelSize: 10);
        double[] plain = Plain(tables, order),
            sealedOnes = Train(tables, order, out _);
        Assert.All(plain.Zip(sealedOnes), pair => Assert.Equal(pair.First, pair.Second, 1e-5));
        double without = Error(tables, Plain(tables, order with { RampsMomentum = false }));
        Assert.True(Error(tables, plain) < 0.9 * without, $"{Error(tables, plain)} with momentum, {without} without.");
    }

    [Slow]
    [Fact]
    public void Train_Twice_LeavesNoExactSumsToTheBuyer()
    {
        // The buyer decrypts full integers. If their low bits carried information, two runs would agree in them.
        var tables = Enumerable.Range(0, Owners).Select(Table).ToArray();
        var order = Order with { Steps = 8 };
        Train(tables, order, out var first);
        Train(tables, order, out var second);
        int random = RegressionOrder.BitsAfter(order.Steps) - RegressionOrder.KnownBits;
        Assert.All(first.Weights.Zip(second.Weights), pair =>
        {
            BigInteger difference = _key.Open(pair.First) - _key.Open(pair.Second);
            Assert.InRange(difference.GetBitLength(), random - 40, random + 24);
        });
    }

    [Fact]
    public void Answer_ToOneModelTwice_HasNothingInCommon()
    {
        var (rows, labels) = Table(0);
        var owner = new RegressionOwner(_key.Public, Order, rows, labels, share: 1);
        var start = FirstModel.Of(_key, [0, 0, 0, 0]);

        // A ciphertext mod n depends only on its randomness, not on the plaintext's random bits.
        Assert.Empty(Randomness().Intersect(Randomness()));

        IEnumerable<BigInteger> Randomness() => owner.Answer(start).Weights.Select(w => w % _key.Public.N);
    }

    [Fact]
    public void Answer_AModelOfAnotherOrder_IsRefused()
    {
        var (rows, labels) = Table(0);
        var owner = new RegressionOwner(_key.Public, Order, rows, labels, share: 1);
        var start = FirstModel.Of(_key, [0, 0, 0, 0]);
        Assert.Throws<ArgumentException>(() => owner.Answer(start with { Steps = Order.Steps }));
        Assert.Throws<ArgumentException>(() => owner.Answer(start with { Weights = [.. start.Weights.Skip(1)] }));
        Assert.Throws<ArgumentException>(() => owner.Answer(start with { Weights = [0, 1, 2, 3] }));
    }

    [Fact]
    public void Check_MoreStepsThanTheKeyHolds_NamesHowManyFit()
    {
        var refusal = Assert.Throws<ArgumentException>(() => (Order with { Steps = 70 }).Check(_key.Public, 0));
        string most = refusal.Message.Split("Order ")[1].Split(' ')[0];
        int steps = int.Parse(most, System.Globalization.CultureInfo.InvariantCulture);
        Assert.InRange(steps, 60, 69);
        (Order with { Steps = steps }).Check(_key.Public, 0);
        Assert.Throws<ArgumentException>(() => (Order with { Steps = steps + 1 }).Check(_key.Public, 0));
    }

    [Fact]
    public void Check_DivergentLearningRate_IsRefused() =>
        Assert.Contains(
            "up to 0.4",
            Assert.Throws<ArgumentException>(() => (Order with { StepLength = 0.41 }).Check(_key.Public, 0)).Message,
            StringComparison.Ordinal
        );

    [Fact]
    public void Owner_WithRowsBeyondTheOrder_IsRefused()
    {
        var (rows, labels) = Table(0);
        Assert.Throws<ArgumentException>(() =>
            new RegressionOwner(_key.Public, Order, [.. rows.Select(r => r.Select(x => x * 9).ToArray())], labels, share: 1)
        );
        Assert.Throws<ArgumentException>(() => new RegressionOwner(_key.Public, Order, rows, [.. labels.Select(l => l * 9)], share: 1));
    }

    private static (double[][] Rows, double[] Labels) Table(int owner)
    {
        var random = new Random(owner);
        double[][] rows =
        [
            .. Enumerable
                .Range(0, 200)
                .Select(_ =>
                    (double[])[1, random.NextDouble() - 0.5 + (owner * 0.1), (random.NextDouble() * 2) - 1, random.NextDouble() - 0.5]
                ),
        ];
        return (rows, [.. rows.Select(r => 2 + (3 * r[1]) - r[2] + (0.5 * r[3]) + (0.2 * (random.NextDouble() - 0.5)))]);
    }

    private double[] Train((double[][] Rows, double[] Labels)[] tables, out SealedModel model) => Train(tables, Order, out model);

    private double[] Train((double[][] Rows, double[] Labels)[] tables, RegressionOrder order, out SealedModel model)
    {
        RegressionOwner[] owners = [.. tables.Select(t => new RegressionOwner(_key.Public, order, t.Rows, t.Labels, 1.0 / Owners))];
        model = FirstModel.Of(_key, [0.1, -0.2, 0.3, 0]);
        var before = model;
        for (int i = 0; i < order.Steps; i++)
        {
            var last = model;
            var sum = SealedModel.Add(_key.Public, [.. owners.Select(o => o.Answer(last))]);
            model = sum.GoOn(_key.Public, last, before, order.MomentumAfter(i));
            before = last;
        }

        return model.Open(_key);
    }

    private static double[] Plain((double[][] Rows, double[] Labels)[] tables, RegressionOrder order)
    {
        double[] weights = [0.1, -0.2, 0.3, 0],
            before = weights;
        (double[] Row, double Label)[] all = [.. tables.SelectMany(t => t.Rows.Zip(t.Labels))];
        for (int i = 0; i < order.Steps; i++)
        {
            double[] gradient = new double[weights.Length];
            foreach (var (row, label) in all)
            {
                double residual = Residual(weights, row, label);
                for (int j = 0; j < gradient.Length; j++)
                {
                    gradient[j] += residual * row[j] / all.Length;
                }
            }

            (weights, before) = (
                [.. weights.Select((w, j) => w - (order.StepLength * gradient[j]) + (order.MomentumAfter(i) * (w - before[j])))],
                weights
            );
        }

        return weights;
    }

    private static double Error((double[][] Rows, double[] Labels)[] tables, double[] weights) =>
        tables.SelectMany(t => t.Rows.Zip(t.Labels)).Average(pair => Math.Pow(Residual(weights, pair.First, pair.Second), 2));

    private static double Residual(double[] weights, double[] row, double label) => weights.Zip(row, (w, x) => w * x).Sum() - label;
}
