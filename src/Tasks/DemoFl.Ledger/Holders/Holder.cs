using DemoFl.Identity;
using DemoFl.Learning;
using DemoFl.Protocol;

namespace DemoFl.Ledger;

/// <summary>An honest ledger party (data holder): contributes gradients, proposes blocks and validates them. Thread-safe.</summary>
/// <param name="place">Party index in the ledger's terms.</param>
/// <param name="key">Signing key.</param>
/// <param name="examples">The local dataset, which never leaves the party.</param>
internal class Holder(int place, IdentityKey key, Dataset examples)
{
    /// <summary>Party index in the ledger's terms.</summary>
    public int Place => place;

    /// <summary>Computes and signs the noisy local gradient for the next block.</summary>
    public Contribution Contribute(LedgerState state) => Contribution.Of(place, VectorUnits.Of(VectorFor(state)), state.Last, key);

    /// <summary>Signs an earlier vector for the block after another parent.</summary>
    internal Contribution Repeat(Contribution earlier, Hash256 last) => Contribution.Of(place, [.. earlier.Vector], last, key);

    /// <summary>Certifies the blind-signing key that admits pseudonyms to the next block.</summary>
    internal RoundKey Sign(Hash256 last, ReadOnlyMemory<byte> publicKey) => RoundKey.Of(place, publicKey, last, key);

    /// <summary>Proposes the next block.</summary>
    /// <param name="state">The current ledger state.</param>
    /// <param name="contributions">All contributions received, in party order.</param>
    public virtual BlockHead Write(LedgerState state, IReadOnlyList<Contribution> contributions) => state.Next(contributions, place);

    /// <summary>Whether this party accepts a block.</summary>
    /// <param name="objection">The objection from <see cref="LedgerState.Judge"/>, or null.</param>
    public virtual bool Accepts(string? objection) => objection is null;

    /// <summary>Signs a consensus message.</summary>
    internal SignedWord Sign(BlockMessage message) => SignedWord.Say(place, message, key);

    /// <summary>The vector to contribute, before fixed-point encoding.</summary>
    protected virtual double[] VectorFor(LedgerState state) =>
        state.AwaitsScales ? ColumnScales.VectorOf(state.Terms, examples) : NoisyGradient.Of(state, examples);
}
