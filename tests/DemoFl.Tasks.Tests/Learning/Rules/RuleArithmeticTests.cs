using System.Collections.Immutable;
using System.Numerics;
using System.Runtime.Intrinsics;

namespace DemoFl.Learning.Tests.Rules;

/// <summary>The SIMD arithmetic of aggregation rules is bit-identical to scalar code.</summary>
public sealed class RuleArithmeticTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(7)]
    [InlineData(16)]
    [InlineData(101)]
    public void Sort_AnyLists_PutsEachInOrder(int length)
    {
        var random = new Random(length);
        var lists = new Vector<long>[length];
        for (int i = 0; i < length; i++)
        {
            lists[i] = new Vector<long>([.. Enumerable.Range(0, Vector<long>.Count).Select(_ => random.NextInt64(-length, length))]);
        }

        long[][] expected = [.. Enumerable.Range(0, Vector<long>.Count).Select(lane => lists.Select(l => l[lane]).Order().ToArray())];
        new SortingNetwork(length).Sort(lists);
        Assert.All(expected.Index(), list => Assert.Equal(list.Item, lists.Select(l => l[list.Index])));
    }

    /// <summary>The second length leaves a remainder after the last block and register.</summary>
    [Theory]
    [InlineData(1, 5)]
    [InlineData(45, 1_027)]
    public void Measure_ManyVectors_AddsUpInOrder(int count, int length)
    {
        var random = new Random(count);
        ImmutableArray<long>[] vectors =
        [
            .. Enumerable
                .Range(0, count)
                .Select(_ => Enumerable.Range(0, length).Select(_ => random.NextInt64(-1L << 48, 1L << 48)).ToImmutableArray()),
        ];
        double[] point = [.. Enumerable.Range(0, length).Select(_ => random.NextDouble() * (1L << 40))],
            distances = new double[count];
        Distances.Measure(vectors, point, distances);
        Assert.Equal(
            vectors.Select(v =>
                Math.Sqrt(v.Zip(point).Aggregate(0.0, (sum, pair) => sum + ((pair.First - pair.Second) * (pair.First - pair.Second))))
            ),
            distances
        );
    }

    [Fact]
    public void Measure_NarrowVectors_GivesTheBitsOfWideOnes()
    {
        var random = new Random(1);
        ImmutableArray<long>[] vectors =
        [
            .. Enumerable
                .Range(0, 11)
                .Select(_ => Enumerable.Range(0, 1_027).Select(_ => random.NextInt64(int.MinValue, int.MaxValue)).ToImmutableArray()),
        ];
        double[] point = [.. Enumerable.Range(0, 1_027).Select(_ => random.NextDouble() * int.MaxValue)],
            wide = new double[11],
            narrow = new double[11];
        Distances.Measure(vectors, point, wide);
        Distances.Measure(NarrowVectors.Of(vectors)!, point, narrow);
        Assert.Equal(wide, narrow);
    }

    [Theory]
    [InlineData(int.MaxValue, true)]
    [InlineData(int.MinValue, true)]
    [InlineData(int.MaxValue + 1L, false)]
    [InlineData(int.MinValue - 1L, false)]
    public void NarrowVectors_OneNumberAtTheEdge_AreThereWhereItFits(long number, bool fits) =>
        Assert.Equal(
            fits ? (int?)number : null,
            NarrowVectors
                .Of([
                    [1, 2],
                    [3, 4],
                    [5, number],
                ])
                ?[2][1]
        );

    [Theory]
    [InlineData(0)]
    [InlineData(5)]
    [InlineData(4_905)]
    [InlineData(100_003)]
    public void ForEach_Coordinates_TakesEachOnce(int coordinates)
    {
        int[] taken = new int[coordinates];
        ParallelChunks.ForEach(coordinates, (from, to) =>
            Array.ForEach([.. Enumerable.Range(from, to - from)], coordinate => Interlocked.Increment(ref taken[coordinate]))
        );
        Assert.Equal(Enumerable.Repeat(1, coordinates), taken);
    }

    /// <summary>
    /// With 48-bit values the result shows a double's last bit, and thus where in its cycle the iteration stops. 31-bit values take the
    /// 32-bit path.
    /// </summary>
    [Slow]
    [Theory]
    [InlineData(48)]
    [InlineData(31)]
    public void GeometricMedianOf_PointsThatGoRoundInCircles_EndWhereAllFiftySteps(int bits)
    {
        for (int seed = 0; seed < Effort.Of(8, 20); seed++)
        {
            var random = new Random(seed);
            ImmutableArray<long>[] vectors =
            [
                .. Enumerable
                    .Range(0, 20)
                    .Select(_ => Enumerable.Range(0, 500).Select(_ => random.NextInt64(1L << (bits - 1), 1L << bits)).ToImmutableArray()),
            ];
            double[] point = new double[500],
                distances = new double[vectors.Length];
            for (int step = 0; step < 50; step++)
            {
                Distances.Measure(vectors, point, distances);
                double all = distances.Sum(distance => 1 / distance);
                point =
                [
                    .. point.Select(
                        (_, i) => vectors.Zip(distances).Aggregate(0.0, (sum, one) => sum + (1 / one.Second / all * one.First[i]))
                    ),
                ];
            }

            Assert.Equal(point.Select(value => (long)Math.Round(value)), ReweightedMean.GeometricMedianOf(vectors).Sum);
        }
    }

    /// <summary>The longest case has two segments, an incomplete last group and an incomplete last tile of four.</summary>
    [Theory]
    [InlineData(1, 5)]
    [InlineData(7, 130)]
    [InlineData(38, 8_195)]
    public void Between_ManyVectors_AddsUpEachPartInOrder(int count, int length)
    {
        var random = new Random(count);
        ImmutableArray<long>[] vectors =
        [
            .. Enumerable
                .Range(0, count)
                .Select(_ => Enumerable.Range(0, length).Select(_ => random.NextInt64(-1L << 48, 1L << 48)).ToImmutableArray()),
        ];
        int middle = length < 8_192 ? 0 : length / 2;
        var distances = SquaredDistances.Between(vectors);
        for (int one = 0; one < count; one++)
        {
            for (int other = 0; other < count; other++)
            {
                Assert.Equal(
                    Between(vectors[one].AsSpan()[..middle], vectors[other].AsSpan())
                        + Between(vectors[one].AsSpan()[middle..], vectors[other].AsSpan()[middle..]),
                    distances[one, other]
                );
            }
        }

        static double Between(ReadOnlySpan<long> one, ReadOnlySpan<long> other)
        {
            double sum = 0;
            for (int i = 0; i < one.Length; i++)
            {
                double apart = (double)one[i] - other[i];
                sum = Math.FusedMultiplyAdd(apart, apart, sum);
            }

            return sum;
        }
    }

    [Theory]
    [InlineData(0.5)]
    [InlineData(1.5)]
    [InlineData(-2.5)]
    [InlineData(-0.49999999999999994)]
    [InlineData(281474976710655.5)]
    [InlineData(-281474976710656.0)]
    public void Rounded_AnyNumber_IsWhatTheRuntimeRoundsTo(double number)
    {
        long expected = (long)Math.Round(number);
        Assert.Equal(expected, IntegerSimd.Rounded(Vector512.Create(number))[0]);
        Assert.Equal(expected, IntegerSimd.ToDoubles(Vector512.Create(expected))[0]);
    }
}
