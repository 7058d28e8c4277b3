using System.Collections.Immutable;

namespace DemoFl.Simulation;

/// <summary>A block, reduced to the fields that the simulated hosts inspect.</summary>
/// <param name="Title">The block's announcement.</param>
/// <param name="IsFalse">Whether the block is invalid: its model does not follow from its vectors.</param>
/// <param name="Vectors">The parties whose vectors it includes.</param>
internal sealed record SimulatedBlock(BlockMessage.Found Title, bool IsFalse, ImmutableHashSet<int> Vectors)
{
    public Hash256 Hash => Title.Block;
}
