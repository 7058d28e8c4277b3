using System.Collections.Immutable;
using DemoFl.Protocol;

namespace DemoFl.Trees;

/// <summary>Result of the first binning round.</summary>
/// <param name="Parties">The participants.</param>
/// <param name="CountBits">Bit length of the total row count.</param>
/// <param name="TargetUnit">A power of two that bounds the target's magnitude.</param>
/// <param name="Bits">Per feature, log2 of each binade's cell count; null for a categorical feature.</param>
internal sealed record SpreadRecord(ImmutableArray<NodeId> Parties, int CountBits, double TargetUnit, byte[]?[] Bits);
