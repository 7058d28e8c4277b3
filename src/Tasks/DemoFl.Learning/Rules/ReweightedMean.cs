using System.Collections.Immutable;
using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;

namespace DemoFl.Learning;

/// <summary>Iteratively reweighted means, with weights that depend on distance: the geometric median and centred clipping.</summary>
internal static class ReweightedMean
{
    /// <summary>A fixed iteration count, so that every node computes the same result.</summary>
    private const int Steps = 50;

    /// <summary>
    /// The snapshot interval for cycle detection. At the limit of double precision the iterate reaches a fixed point or a cycle, usually
    /// shorter than this.
    /// </summary>
    private const int MaxCycle = 4;

    /// <summary>Maps the distances to the weights of the current iterate and of each vector in the next iterate.</summary>
    private delegate (double Left, double[] Weights) WeightsAt(double[] distances);

    /// <summary>Weiszfeld's algorithm: each vector is weighted by its inverse distance.</summary>
    public static RuleOutcome GeometricMedianOf(ImmutableArray<long>[] vectors) => Of(vectors, distances =>
        {
            double[] inverses = Array.ConvertAll(distances, distance => 1 / Math.Max(1, distance));
            double all = inverses.Sum();
            return (0, Array.ConvertAll(inverses, inverse => inverse / all));
        });

    /// <summary>
    /// Centred clipping, starting at 0: each iteration adds the mean difference, with each difference clipped to L2 norm tau. The paper
    /// leaves tau open; here it is the median distance, which a Byzantine minority cannot control.
    /// </summary>
    public static RuleOutcome ClippedCentreOf(ImmutableArray<long>[] vectors) => Of(vectors, distances =>
        {
            double tau = distances.Order().ElementAt((distances.Length - 1) / 2);
            double[] weights = Array.ConvertAll(distances, distance => (distance > tau ? tau / distance : 1) / distances.Length);
            return (1 - weights.Sum(), weights);
        });

    /// <summary>The hundred passes over the vectors are memory-bound, so 32-bit copies are used when the values fit.</summary>
    private static RuleOutcome Of(ImmutableArray<long>[] vectors, WeightsAt weightsAt) =>
        NarrowVectors.Of(vectors) is { } narrow ? Iterate(narrow, weightsAt) : Iterate(vectors, weightsAt);

    private static RuleOutcome Iterate<T>(ImmutableArray<T>[] vectors, WeightsAt weightsAt)
        where T : unmanaged, IBinaryInteger<T>
    {
        double[] point = new double[vectors[0].Length],
            distances = new double[vectors.Length];

        // Pad to a multiple of four by repeating the last vector with weight 0.
        ImmutableArray<T>[] padded = [.. vectors, .. Enumerable.Repeat(vectors[^1], -vectors.Length & 3)];
        double[] earlier = new double[point.Length];
        for (int step = 0, steps = Steps; step < steps; step++)
        {
            if (step % MaxCycle == 0)
            {
                point.CopyTo(earlier, 0);
            }

            Distances.Measure(vectors, point, distances);
            var (left, weights) = weightsAt(distances);
            Array.Resize(ref weights, padded.Length);
            ParallelChunks.ForEach(point.Length, (from, to) => Move(point.AsSpan(from..to), from, left, padded, weights));
            if (point.AsSpan().SequenceEqual(earlier))
            {
                // Skip complete cycles: the final iterate is bit-identical.
                steps = step + 1 + ((steps - step - 1) % ((step % MaxCycle) + 1));
            }
        }

        return new RuleOutcome(Array.ConvertAll(point, value => (long)Math.Round(value)), 1, []);
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization | MethodImplOptions.NoInlining)]
    private static void Move<T>(Span<double> point, int from, double left, ImmutableArray<T>[] padded, double[] weights)
        where T : unmanaged, IBinaryInteger<T>
    {
        for (int i = 0; i < point.Length; i++)
        {
            point[i] *= left;
        }

        var lanes = MemoryMarshal.Cast<double, Vector512<double>>(point);
        for (int v = 0; v < padded.Length; v += 4)
        {
            ReadOnlySpan<InlineArray8<T>> a = SliceOf(v),
                b = SliceOf(v + 1),
                c = SliceOf(v + 2),
                d = SliceOf(v + 3);
            Vector512<double> ofA = Vector512.Create(weights[v]),
                ofB = Vector512.Create(weights[v + 1]),
                ofC = Vector512.Create(weights[v + 2]),
                ofD = Vector512.Create(weights[v + 3]);
            for (int i = 0; i < lanes.Length; i++)
            {
                var sum = lanes[i];
                sum += Weighted(ofA, a[i]);
                sum += Weighted(ofB, b[i]);
                sum += Weighted(ofC, c[i]);
                sum += Weighted(ofD, d[i]);
                lanes[i] = sum;
            }
        }

        for (int i = lanes.Length * Vector512<double>.Count; i < point.Length; i++)
        {
            for (int v = 0; v < padded.Length; v++)
            {
                point[i] += weights[v] * double.CreateTruncating(padded[v][from + i]);
            }
        }

        ReadOnlySpan<InlineArray8<T>> SliceOf(int v) => IntegerSimd.Eights(padded[v].AsSpan()[from..]);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Vector512<double> Weighted<T>(Vector512<double> weight, in InlineArray8<T> numbers)
        where T : unmanaged => weight * IntegerSimd.ToDoubles(in numbers);
}
