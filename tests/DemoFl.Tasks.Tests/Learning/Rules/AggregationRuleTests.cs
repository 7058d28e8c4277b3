using System.Collections.Immutable;

namespace DemoFl.Learning.Tests.Rules;

/// <summary>Compares each aggregation rule with a naive implementation of its paper's definition.</summary>
public sealed class AggregationRuleTests
{
    private const int Unit = 1 << 20;

    /// <summary>Five vectors agree and two are outliers. Only the mean is affected.</summary>
    [Theory]
    [InlineData("mean", false, 0)]
    [InlineData("nearest:4", true, 3)]
    [InlineData("median", true, 0)]
    [InlineData("geometric-median", true, 0)]
    [InlineData("centred-clipping", true, 0)]
    [InlineData("trimmed-mean:2", true, 0)]
    [InlineData("krum:2", true, 6)]
    [InlineData("multi-krum:2", true, 2)]
    public void Of_TwoOfSevenAreFalse_IsNearTheOthers(string rule, bool isNear, int leftOut)
    {
        ImmutableArray<long>[] vectors =
        [
            [10 * Unit, 4 * Unit],
            [11 * Unit, 5 * Unit],
            [-9_000L * Unit, -7_000L * Unit],
            [9 * Unit, 4 * Unit],
            [10 * Unit, 3 * Unit],
            [800L * Unit, -90_000L * Unit],
            [10 * Unit, 4 * Unit],
        ];
        var outcome = AggregationRule.Parse(rule)!.Of(vectors);
        double[] mean = MeanOf(outcome);
        Assert.Equal(isNear, Math.Abs(mean[0] - 10) < 1.5 && Math.Abs(mean[1] - 4) < 1.5);
        Assert.Equal(leftOut, outcome.LeftOut.Length);
        Assert.Equal(rule, AggregationRule.Parse(rule)!.ToString());
    }

    [Theory]
    [InlineData("median")]
    [InlineData("trimmed-mean:1")]
    public void Of_FourVectors_TakesTheTwoInTheMiddle(string rule)
    {
        var outcome = AggregationRule
            .Parse(rule)!
            .Of([
                [1],
                [90],
                [4],
                [2],
            ]);
        Assert.Equal((6, 2), (outcome.Sum[0], outcome.Count));
    }

    [Fact]
    public void Choose_MostPointOneWay_LeavesTheOthersOut()
    {
        ImmutableArray<long>[] vectors =
        [
            [100, 10, 0],
            [-3, 900_000_000, 5],
            [200, -10, 3],
            [90, 0, -9],
            [-70, 3, 1],
            [0, 0, 0],
        ];
        Assert.Equal([0, 2, 3], NearestDirections.Choose(vectors, 3));
        Assert.Equal([0, 1, 2, 3, 4, 5], NearestDirections.Choose(vectors, 6));
    }

    [Theory]
    [MemberData(nameof(Oracles))]
    public void Of_AnyVectors_IsWhatThePaperSays(string rule, Func<double[][], double[]> oracle)
    {
        for (int seed = 1; seed <= 20; seed++)
        {
            var random = new Random(seed);
            double[][] vectors =
            [
                .. Enumerable
                    .Range(0, 9)
                    .Select(v =>
                        Enumerable
                            .Range(0, 6)
                            .Select(_ => Math.Round(Unit * (v < 6 ? 3 + random.NextDouble() : 40 * (random.NextDouble() - 0.5))))
                            .ToArray()
                    ),
            ];
            double[] expected = oracle(vectors),
                actual = MeanOf(AggregationRule.Parse(rule)!.Of([.. vectors.Select(v => v.Select(x => (long)x).ToImmutableArray())]));
            Assert.All(expected.Zip(actual), pair => Assert.Equal(pair.First / Unit, pair.Second, 0.000_01));
        }
    }

    public static TheoryData<string, Func<double[][], double[]>> Oracles =>
        new()
        {
            { "mean", MeanOf },
            { "median", vectors => ByNumber(vectors, sorted => sorted[4]) },
            { "trimmed-mean:2", vectors => ByNumber(vectors, sorted => sorted[2..^2].Average()) },
            { "krum:2", vectors => vectors.MinBy(v => KrumScore(vectors, v, 2))! },
            { "multi-krum:2", vectors => MeanOf([.. vectors.OrderBy(v => KrumScore(vectors, v, 2)).Take(7)]) },
            {
                "nearest:5",
                vectors => MeanOf([.. vectors.OrderByDescending(v => Product(Direction(v), Sum([.. vectors.Select(Direction)]))).Take(5)])
            },
            { "centred-clipping", ClippedCentre },
        };

    /// <summary>A step in any direction increases the sum of distances.</summary>
    [Fact]
    public void Of_GeometricMedian_IsNearestToAll()
    {
        var random = new Random(3);
        double[][] vectors =
        [
            .. Enumerable.Range(0, 7).Select(_ => Enumerable.Range(0, 3).Select(_ => Math.Round(Unit * random.NextDouble())).ToArray()),
        ];
        double[] point =
        [
            .. MeanOf(AggregationRule.Parse("geometric-median")!.Of([.. vectors.Select(v => v.Select(x => (long)x).ToImmutableArray())]))
                .Select(x => x * Unit),
        ];
        double least = vectors.Sum(v => Length(Minus(v, point)));
        for (int i = 0; i < 6; i++)
        {
            double[] aside = [.. point];
            aside[i / 2] += i % 2 == 0 ? Unit / 50 : -Unit / 50;
            Assert.True(vectors.Sum(v => Length(Minus(v, aside))) > least);
        }
    }

    /// <summary>Equations 1 and 2 of FLTrust. If all trust scores are zero, so is the step.</summary>
    [Fact]
    public void Apply_VectorsBesideATrustedOne_CountByTheirAngle()
    {
        double[] trusted = [3 * Unit, 4 * Unit];
        double[][] vectors =
        [
            [30 * Unit, 40 * Unit],
            [Unit, 0],
            [-3 * Unit, -4 * Unit],
            [0, 0],
            [-4 * Unit, 2.5 * Unit],
        ];
        double[] scores = [.. vectors.Select(v => Length(v) == 0 ? 0 : Math.Max(0, Product(Direction(v), Direction(trusted))))];
        double[] expected = Sum([
            .. vectors.Select((v, i) => Length(v) == 0 ? v : Times(v, scores[i] / scores.Sum() * Length(trusted) / Length(v))),
        ]);

        var outcome = TrustScores.Apply(
            [.. vectors.Select(v => v.Select(x => (long)x).ToImmutableArray())],
            [.. trusted.Select(x => (long)x)]
        );
        Assert.All(expected.Zip(MeanOf(outcome)), pair => Assert.Equal(pair.First / Unit, pair.Second, 0.000_01));
        Assert.Equal([2, 3, 4], outcome.LeftOut);

        var nobody = TrustScores.Apply(
            [
                [-3, -4],
                [0, 0],
            ],
            [3, 4]
        );
        Assert.Equal([0, 0], nobody.Sum);
    }

    private static double[] ClippedCentre(double[][] vectors)
    {
        double[] centre = new double[vectors[0].Length];
        for (int step = 0; step < 50; step++)
        {
            double[] from = centre;
            double tau = vectors.Select(v => Length(Minus(v, from))).Order().ElementAt(4);
            centre = Sum([from, .. vectors.Select(v => Times(Minus(v, from), Math.Min(1, tau / Length(Minus(v, from))) / vectors.Length))]);
        }

        return centre;
    }

    private static double KrumScore(double[][] vectors, double[] own, int mayBeFalse) =>
        vectors.Where(v => v != own).Select(v => Math.Pow(Length(Minus(v, own)), 2)).Order().Take(vectors.Length - mayBeFalse - 2).Sum();

    private static double[] ByNumber(double[][] vectors, Func<double[], double> choose) =>
        [.. Enumerable.Range(0, vectors[0].Length).Select(i => choose([.. vectors.Select(v => v[i]).Order()]))];

    private static double[] MeanOf(RuleOutcome outcome) => [.. outcome.Sum.Select(s => (double)s / outcome.Count / Unit)];

    private static double[] MeanOf(double[][] vectors) => Times(Sum(vectors), 1.0 / vectors.Length);

    private static double[] Sum(double[][] vectors) => [.. Enumerable.Range(0, vectors[0].Length).Select(i => vectors.Sum(v => v[i]))];

    private static double[] Direction(double[] vector) => Times(vector, 1 / Length(vector));

    private static double[] Times(double[] vector, double factor) => [.. vector.Select(x => x * factor)];

    private static double[] Minus(double[] one, double[] other) => [.. one.Zip(other, (a, b) => a - b)];

    private static double Product(double[] one, double[] other) => one.Zip(other, (a, b) => a * b).Sum();

    private static double Length(double[] vector) => Math.Sqrt(Product(vector, vector));
}
