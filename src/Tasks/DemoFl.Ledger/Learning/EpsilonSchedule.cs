namespace DemoFl.Ledger;

/// <summary>LearningChainEx: divides a total epsilon among the blocks (Chen et al. 2018, section V-A).</summary>
/// <param name="Total">The budget per example, under basic composition.</param>
/// <param name="Blocks">T, the last block that the budget covers.</param>
/// <param name="Decays">Whether block t gets epsilon / (t (t + 1)) instead of epsilon / T.</param>
internal sealed record EpsilonSchedule(double Total, long Blocks, bool Decays)
{
    /// <summary>The epsilon of a block, from 1.</summary>
    public double At(long block) => Total / (Decays ? block * (block + 1.0) : Blocks);

    /// <summary>The sum over the blocks up to this one.</summary>
    public double SpentAfter(long block) => Total * (block / (Decays ? block + 1.0 : Blocks));
}
