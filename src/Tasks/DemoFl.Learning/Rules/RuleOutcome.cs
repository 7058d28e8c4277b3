using System.Collections.Immutable;

namespace DemoFl.Learning;

/// <summary>The result of an aggregation rule, as a sum and its divisor.</summary>
/// <param name="Sum">The coordinate-wise sum.</param>
/// <param name="Count">The divisor; at least 1.</param>
/// <param name="LeftOut">The indices of excluded vectors; empty for rules that use all vectors.</param>
internal sealed record RuleOutcome(long[] Sum, int Count, int[] LeftOut)
{
    /// <summary>Sums the selected vectors.</summary>
    internal static RuleOutcome SumOf(ImmutableArray<long>[] vectors, int[] chosen)
    {
        long[] sum = GC.AllocateUninitializedArray<long>(vectors[0].Length);
        ParallelChunks.ForEach(sum.Length, (from, to) =>
        {
            var own = sum.AsSpan(from..to);

            // Write before reading, for the reason given at Zeros.Of. Here each thread clears its own pages.
            own.Clear();
            IntegerSimd.Add(vectors, chosen, from, own);
        });
        return new RuleOutcome(sum, chosen.Length, [.. Enumerable.Range(0, vectors.Length).Except(chosen)]);
    }
}
