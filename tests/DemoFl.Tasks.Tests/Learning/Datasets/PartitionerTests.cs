using FsCheck.Fluent;

namespace DemoFl.Learning.Tests.Datasets;

[Trait("Seeds", "Shifted")]
public sealed class PartitionerTests
{
    [Theory]
    [InlineData("iid")]
    [InlineData("shards:1")]
    [InlineData("shards:2")]
    [InlineData("dirichlet:0.001")]
    [InlineData("dirichlet:0.5")]
    [InlineData("dirichlet:100")]
    [InlineData("dirichlet-equal:0.001")]
    [InlineData("dirichlet-equal:1")]
    [InlineData("dirichlet-equal:1000000")]
    public void Split_AnySizes_GivesEveryExampleToExactlyOnePartyAndLeavesNoneEmpty(string scheme)
    {
        var cases =
            from parties in Gen.Choose(1, 40)
            from count in Gen.Choose(80, 300)
            from classes in Gen.Choose(1, 12)
            from seed in Gen.Choose(0, int.MaxValue)
            select (parties, count, classes, seed);
        Prop.ForAll(cases.ToArbitrary(), c =>
        {
            var data = Labelled(c.count, c.classes, (ulong)c.seed);
            var parts = Partitioner.Split(data, scheme, c.parties, (ulong)c.seed);
            return parts.Length == c.parties
                && parts.All(part => part.Length > 0)
                && parts.SelectMany(part => part).Order().SequenceEqual(Enumerable.Range(0, c.count))
                && parts.Zip(Partitioner.Split(data, scheme, c.parties, (ulong)c.seed)).All(pair => pair.First.SequenceEqual(pair.Second));
        }).CheckSeeded();
    }

    [Fact]
    public void Split_Iid_GivesEqualSizesAndOtherSeedsOtherSplits()
    {
        var data = Labelled(103, 5, 1);
        Assert.All(Partitioner.Split(data, "iid", 10, 1), part => Assert.InRange(part.Length, 10, 11));
        Assert.NotEqual(Partitioner.Split(data, "iid", 10, 1)[0], Partitioner.Split(data, "iid", 10, 2)[0]);
    }

    // FedAvg, section 3: most clients have examples of two digits only.
    [Fact]
    public void Split_TwoShards_GivesEachPartyFewLabels()
    {
        var data = Labelled(2_000, 10, 1);
        var parts = Partitioner.Split(data, "shards:2", 20, 3);
        Assert.All(parts, part => Assert.InRange(part.Select(data.LabelOf).Distinct().Count(), 1, 4));
        Assert.All(parts, part => Assert.Equal(100, part.Length));
    }

    [Fact]
    public void Split_DirichletAlpha_GoesFromSkewedToEven()
    {
        var data = Labelled(5_000, 10, 1);
        Assert.True(Skew(data, 0.1) > 2 * Skew(data, 1));
        Assert.True(Skew(data, 1) > 2 * Skew(data, 100));
    }

    // What a run was begun with, it is resumed with, whatever release does it.
    [Fact]
    public void Split_Dirichlet_StaysWhatTheFirstReleaseMadeIt() => Assert.Equal(
        [[7, 23, 22], [17, 20, 4, 6, 18, 1, 9]], Partitioner.Split(Labelled(24, 3, 1), "dirichlet:0.5", 4, 7).Take(2));

    // Of proportions from Dir(alpha * p) the mean is p, and the variance p (1 - p) / (alpha + 1).
    [Theory]
    [InlineData(0.5)]
    [InlineData(9)]
    [InlineData(99)]
    public void Split_DirichletEqual_SpreadsEachPartysProportionsAroundAllExamples(double alpha)
    {
        const int parties = 400, each = 200;
        var data = new Dataset(new InputShape(1, 1, 1), 3, new float[parties * each], [.. Enumerable.Range(0, parties * each).Select(i => Math.Min(i % 5, 2))]);
        var parts = Partitioner.Split(data, FormattableString.Invariant($"dirichlet-equal:{alpha}"), parties, 3);
        Assert.All(parts, part => Assert.Equal(each, part.Length));
        foreach (var (label, prior) in (ValueTuple<int, double>[])[(0, 0.2), (2, 0.6)])
        {
            var spread = parts.Average(part => Math.Pow((part.Count(i => data.LabelOf(i) == label) / (double)each) - prior, 2));
            // Drawn examples add their own variance to that of the proportions.
            var expected = prior * (1 - prior) * ((1 / (alpha + 1)) + (alpha / (alpha + 1) / each));
            Assert.InRange(spread / expected, 0.7, 1.3);
        }
    }

    [Theory]
    [InlineData("")]
    [InlineData("random")]
    [InlineData("iid:2")]
    [InlineData("shards")]
    [InlineData("shards:0")]
    [InlineData("shards:1.5")]
    [InlineData("dirichlet:0")]
    [InlineData("dirichlet:-1")]
    [InlineData("dirichlet:x")]
    [InlineData("dirichlet:1:0")]
    [InlineData("dirichlet:1:")]
    [InlineData("dirichlet-equal:1:2")]
    [InlineData("dirichlet-equal")]
    [InlineData("dirichlet-equal:0")]
    public void Split_UnknownScheme_ListsWhatIsKnown(string scheme)
    {
        var error = Assert.Throws<FormatException>(() => Partitioner.Split(Labelled(10, 2, 1), scheme, 2, 1));
        Assert.Contains("'iid', 'shards:S'", error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("iid", 11)]
    [InlineData("shards:2", 6)]
    [InlineData("dirichlet:1", 11)]
    [InlineData("dirichlet:1:4", 3)]
    [InlineData("dirichlet-equal:1", 11)]
    public void Split_TooFewExamples_SaysSo(string scheme, int parties)
    {
        var error = Assert.Throws<ArgumentException>(() => Partitioner.Split(Labelled(10, 2, 1), scheme, parties, 1));
        Assert.Contains($"10 examples are too few for {parties} parties", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Split_DirichletWithALeastSize_FillsOnlyTheSmallPartsAndLosesNoExample()
    {
        var data = Labelled(1_000, 10, 1);

        var free = Partitioner.Split(data, "dirichlet:0.05", 20, 1);
        var filled = Partitioner.Split(data, "dirichlet:0.05:15", 20, 1);

        Assert.Contains(free, part => part.Length < 15);
        Assert.Equal(Enumerable.Range(0, 1_000), filled.SelectMany(part => part).Order());
        Assert.All(free.Zip(filled), pair => Assert.InRange(pair.Second.Length, 15, Math.Max(15, pair.First.Length)));
    }

    // How far, on average, a party's share of a class is from an even share.
    private static double Skew(Dataset data, double alpha)
    {
        var parts = Partitioner.Split(data, FormattableString.Invariant($"dirichlet:{alpha}"), 10, 7);
        return parts.Average(part => Enumerable.Range(0, 10).Average(label => Math.Abs(part.Count(i => data.LabelOf(i) == label) - 50)));
    }

    private static Dataset Labelled(int count, int classes, ulong seed)
    {
        var random = new SeededRandom(seed, 99);
        var labels = Enumerable.Range(0, count).Select(_ => random.NextBelow(classes)).ToArray();
        return new Dataset(new InputShape(1, 1, 1), classes, new float[count], labels);
    }
}
