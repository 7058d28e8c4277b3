using System.Collections.Immutable;
using System.Numerics;

namespace DemoFl.Learning;

/// <summary>The coordinate-wise median and trimmed mean.</summary>
internal static class CoordinateWiseRules
{
    /// <summary>Coordinates per parallel work item.</summary>
    private const int BlockLength = 1 << 10;

    /// <summary>Sums the values that remain after trimming.</summary>
    /// <param name="vectors">Vectors of equal length.</param>
    /// <param name="ends">The number of values trimmed at each end; fewer than half.</param>
    public static RuleOutcome Of(ImmutableArray<long>[] vectors, int ends)
    {
        long[] sum = new long[vectors[0].Length];
        var network = new SortingNetwork(vectors.Length);
        Parallel.For(0, (sum.Length + BlockLength - 1) / BlockLength, block =>
        {
            var values = new Vector<long>[vectors.Length];
            for (int i = block * BlockLength; i < Math.Min(sum.Length, (block + 1) * BlockLength); i += Vector<long>.Count)
            {
                for (int v = 0; v < values.Length; v++)
                {
                    values[v] = IntegerSimd.At(vectors[v].AsSpan(), i);
                }

                network.Sort(values);
                var middle = Vector<long>.Zero;
                foreach (var value in values.AsSpan(ends, values.Length - (2 * ends)))
                {
                    middle += value;
                }

                IntegerSimd.Put(middle, sum, i);
            }
        });
        return new RuleOutcome(sum, vectors.Length - (2 * ends), []);
    }
}
