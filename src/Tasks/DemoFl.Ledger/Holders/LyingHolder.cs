using DemoFl.Identity;
using DemoFl.Learning;
using DemoFl.Protocol;

namespace DemoFl.Ledger;

/// <summary>Byzantine party that proposes blocks with a forged model and accepts every block.</summary>
internal sealed class LyingHolder(int place, IdentityKey key, Dataset examples) : Holder(place, key, examples)
{
    /// <inheritdoc/>
    public override BlockHead Write(LedgerState state, IReadOnlyList<Contribution> contributions) =>
        base.Write(state, contributions) with
        {
            Model = Hash256.Of("another model"u8),
        };

    /// <inheritdoc/>
    public override bool Accepts(string? objection) => true;
}
