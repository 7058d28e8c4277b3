using System.Collections.Immutable;

namespace DemoFl.Learning;

/// <summary>What a rule makes of vectors: a sum, and by what it is divided.</summary>
/// <param name="Sum">Number by number.</param>
/// <param name="Count">At least 1.</param>
/// <param name="LeftOut">Vectors of which nothing is in it; none where a rule takes something of all.</param>
public sealed record RuleOutcome(long[] Sum, int Count, int[] LeftOut)
{
    /// <summary>Adds some vectors.</summary>
    internal static RuleOutcome SumOf(ImmutableArray<long>[] vectors, int[] chosen)
    {
        long[] sum = GC.AllocateUninitializedArray<long>(vectors[0].Length);
        Stretches.ForEach(sum.Length, (from, to) =>
        {
            var own = sum.AsSpan(from..to);

            // Written before it is read, for the reason of Zeros.Of; here each thread clears its own pages.
            own.Clear();
            NumberLanes.Add(vectors, chosen, from, own);
        });
        return new RuleOutcome(sum, chosen.Length, [.. Enumerable.Range(0, vectors.Length).Except(chosen)]);
    }
}
