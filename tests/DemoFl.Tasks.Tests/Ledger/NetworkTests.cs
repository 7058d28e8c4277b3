using DemoFl.Learning;

namespace DemoFl.Ledger.Tests;

/// <summary>Ledgers that train an MLP.</summary>
public sealed class NetworkTests : IDisposable
{
    private readonly SyntheticLedger _made = new(holders: 4);

    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    public void GradientOn_TwoHiddenLayers_IsTheClippedDerivativeOfTheExportedModelsLoss(int classes)
    {
        var terms = _made.Terms with { Hidden = [5, 4], Classes = classes, Clip = 1e6 };
        var example = new Dataset(new InputShape(1, 1, 3), classes, [0.9f, -0.4f, 1.3f], [1]);
        long[] weights = [.. DenseNetwork.Initial(terms).Select((w, i) => w + ((long)i << 25))];
        var network = new DenseNetwork(terms, weights);
        double[] gradient = network.GradientOn(example);

        var exported = Evaluator.Evaluate(Models.Parse("mlp:5,4", example.Input, classes), network.ToTensors(), example, default);
        Assert.Equal(exported.Loss, network.Evaluate(example).Loss, 1e-5);
        Assert.Contains(gradient[..20], value => Math.Abs(value) > 1e-4);
        Assert.All(gradient, (value, i) => Assert.Equal((LossWith(i, 1 << 12) - LossWith(i, -1 << 12)) * (1 << 19), value, 1e-6));
        double[] clipped = new DenseNetwork(terms with { Clip = 1e-4 }, weights).GradientOn(example);
        Assert.Equal(1e-4, Math.Sqrt(clipped.Sum(v => v * v)), 1e-15);

        double LossWith(int at, long change) =>
            new DenseNetwork(terms, [.. weights.Select((w, i) => i == at ? w + change : w)]).Evaluate(example).Loss;
    }

    /// <summary>Stored ledgers verify only while every processor and release derives these weights.</summary>
    [Fact]
    public void Initial_OfASeed_NeverChanges() =>
        Assert.Equal("16d8c445", Contribution.HashOf(DenseNetwork.Initial(_made.Terms with { Hidden = [5, 4], Seed = 1 })).ToString()[..8]);

    [Fact]
    public void Blocks_OnXor_LearnItAndAreRecomputedBitForBit()
    {
        var terms = _made.Terms with { Hidden = [12], Seed = 7, Rule = new(RuleKind.Mean, 0), LearningRate = 0.05 };
        var state = LedgerState.Begin(terms);
        var replayed = LedgerState.Begin(LedgerTerms.Read(terms.ToBytes()));
        Holder[] holders = [.. Enumerable.Range(0, 4).Select(i => new Holder(i, _made.KeyOf(i), Xor(i)))];
        while (state.Height < 60)
        {
            var vectors = Array.ConvertAll(holders, holder => holder.Contribute(state));
            var block = Block.Read(new Block(state.Next(vectors, 0), [.. vectors], 0, []).ToBytes(), replayed.Terms);
            state = state.Judge(block.Head, vectors).Next!;
            replayed = replayed.Judge(block.Head, block.Contributions).Next!;
        }

        Assert.InRange(state.Network.ErrorOn(Xor(9)), 0, 0.1);
        Assert.Equal(state.Network.ToTensors(), replayed.Network.ToTensors());
    }

    public void Dispose() => _made.Dispose();

    private static Dataset Xor(int seed)
    {
        var random = new Random(seed);
        float[] features = [.. Enumerable.Range(0, 600).Select(_ => (2 * random.NextSingle()) - 1)];
        return new Dataset(new InputShape(1, 1, 3), 2, features, [.. features.Chunk(3).Select(x => x[0] * x[1] > 0 ? 1 : 0)]);
    }
}
