using System.Collections.Immutable;
using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;

namespace DemoFl.Learning;

/// <summary>A point that all vectors pull to themselves, step by step, each with a strength that follows from how far it is.</summary>
internal static class PulledPoint
{
    /// <summary>Always as many, so that everybody ends at the same point.</summary>
    private const int Steps = 50;

    /// <summary>The point is remembered every so many steps. Once it is as near as doubles go, it stands still or goes round in a circle, mostly a shorter one.</summary>
    private const int LongestCircle = 4;

    /// <summary>By the vectors' distances: what is left of the point in the next one, and each vector's share in it.</summary>
    private delegate (double Left, double[] Shares) SharesAt(double[] distances);

    /// <summary>By Weiszfeld's steps: each vector pulls with one strength, however far it is.</summary>
    public static RuleOutcome GeometricMedianOf(ImmutableArray<long>[] vectors) => Of(vectors, distances =>
    {
        double[] pulls = Array.ConvertAll(distances, distance => 1 / Math.Max(1, distance));
        double all = pulls.Sum();
        return (0, Array.ConvertAll(pulls, pull => pull / all));
    });

    /// <summary>
    /// The paper's steps, from 0: the mean of all pulls, none of which is longer than tau. The paper leaves tau open; here it is the distance of the vector in the middle, which
    /// the false ones cannot set as long as they are fewer than half.
    /// </summary>
    public static RuleOutcome ClippedCentreOf(ImmutableArray<long>[] vectors) => Of(vectors, distances =>
    {
        double tau = distances.Order().ElementAt((distances.Length - 1) / 2);
        double[] shares = Array.ConvertAll(distances, distance => (distance > tau ? tau / distance : 1) / distances.Length);
        return (1 - shares.Sum(), shares);
    });

    /// <summary>The vectors are read a hundred times, and memory is what that waits for: where half as many bytes hold them, those are read.</summary>
    private static RuleOutcome Of(ImmutableArray<long>[] vectors, SharesAt sharesAt) =>
        NarrowVectors.Of(vectors) is { } narrow ? Walk(narrow, sharesAt) : Walk(vectors, sharesAt);

    private static RuleOutcome Walk<T>(ImmutableArray<T>[] vectors, SharesAt sharesAt)
        where T : unmanaged, IBinaryInteger<T>
    {
        double[] point = new double[vectors[0].Length], distances = new double[vectors.Length];

        // They pull in fours: the last may have to stand in for others, with no share.
        ImmutableArray<T>[] fours = [.. vectors, .. Enumerable.Repeat(vectors[^1], -vectors.Length & 3)];
        double[] earlier = new double[point.Length];
        for (int step = 0, steps = Steps; step < steps; step++)
        {
            if (step % LongestCircle == 0)
            {
                point.CopyTo(earlier, 0);
            }

            Distances.Measure(vectors, point, distances);
            var (left, shares) = sharesAt(distances);
            Array.Resize(ref shares, fours.Length);
            Stretches.ForEach(point.Length, (from, to) => Move(point.AsSpan(from..to), from, left, fours, shares));
            if (point.AsSpan().SequenceEqual(earlier))
            {
                // Whole circles change nothing: the last step's point is the same, to the last bit.
                steps = step + 1 + ((steps - step - 1) % ((step % LongestCircle) + 1));
            }
        }

        return new RuleOutcome(Array.ConvertAll(point, value => (long)Math.Round(value)), 1, []);
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization | MethodImplOptions.NoInlining)]
    private static void Move<T>(Span<double> point, int from, double left, ImmutableArray<T>[] fours, double[] shares)
        where T : unmanaged, IBinaryInteger<T>
    {
        for (int i = 0; i < point.Length; i++)
        {
            point[i] *= left;
        }

        var lanes = MemoryMarshal.Cast<double, Vector512<double>>(point);
        for (int v = 0; v < fours.Length; v += 4)
        {
            ReadOnlySpan<InlineArray8<T>> a = Several(v), b = Several(v + 1), c = Several(v + 2), d = Several(v + 3);
            Vector512<double> ofA = Vector512.Create(shares[v]), ofB = Vector512.Create(shares[v + 1]), ofC = Vector512.Create(shares[v + 2]), ofD = Vector512.Create(shares[v + 3]);
            for (int i = 0; i < lanes.Length; i++)
            {
                lanes[i] = lanes[i] + Pull(ofA, a[i]) + Pull(ofB, b[i]) + Pull(ofC, c[i]) + Pull(ofD, d[i]);
            }
        }

        for (int i = lanes.Length * Vector512<double>.Count; i < point.Length; i++)
        {
            for (int v = 0; v < fours.Length; v++)
            {
                point[i] += shares[v] * double.CreateTruncating(fours[v][from + i]);
            }
        }

        ReadOnlySpan<InlineArray8<T>> Several(int v) => NumberLanes.Eights(fours[v].AsSpan()[from..]);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Vector512<double> Pull<T>(Vector512<double> share, in InlineArray8<T> numbers)
        where T : unmanaged => share * NumberLanes.ToDoubles(in numbers);
}
