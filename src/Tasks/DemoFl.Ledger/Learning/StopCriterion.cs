using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using DemoFl.Learning;

namespace DemoFl.Ledger;

/// <summary>
/// Ends a ledger at the first model that is good enough (Chen et al. 2018, algorithm 1). All parties evaluate the same examples, so they
/// stop at the same block without a vote. Thread-safe.
/// </summary>
/// <param name="validation">Examples that every party has.</param>
/// <param name="accuracy">The accuracy to reach; 0 for none.</param>
/// <param name="loss">The mean cross-entropy to reach; 0 for none.</param>
internal sealed class StopCriterion(Dataset validation, double accuracy, double loss)
{
    /// <summary>The parties of one process share their states, so each is evaluated once.</summary>
    private readonly ConditionalWeakTable<LedgerState, Lazy<string?>> _reasons = [];

    /// <summary>Whether the examples come from <see cref="PublicBounds.Prepared"/>.</summary>
    public bool HasImputed { get; init; }

    /// <summary>The reason to stop after this state's block, or null.</summary>
    public string? ReasonAt(LedgerState state) =>
        state.Height == 0 ? null : _reasons.GetValue(state, s => new Lazy<string?>(() => Evaluate(s))).Value;

    /// <summary>The thresholds and a hash of the examples, which peers compare when they connect.</summary>
    public string Describe()
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        hash.AppendData(MemoryMarshal.AsBytes(validation.Labels));
        for (int i = 0; i < validation.Count; i++)
        {
            // Peers hash an imputed midpoint as 0, without the sign that marks it.
            float[] features = validation.FeaturesOf(i).ToArray();
            foreach (ref float feature in features.AsSpan())
            {
                if (HasImputed && PublicBounds.IsImputed(feature))
                {
                    feature = 0;
                }
            }

            hash.AppendData(MemoryMarshal.AsBytes(features.AsSpan()));
        }

        string examples = Convert.ToHexStringLower(hash.GetHashAndReset())[..16];
        return FormattableString.Invariant($"stop-accuracy {accuracy} and stop-loss {loss} on data {examples}");
    }

    private string? Evaluate(LedgerState state)
    {
        var (wrong, measured) = state.Network.Evaluate(validation);
        if (accuracy > 0 && (double)(validation.Count - wrong) / validation.Count >= accuracy)
        {
            return "stop-accuracy is reached";
        }

        return loss > 0 && measured <= loss ? "stop-loss is reached" : null;
    }
}
