using System.Collections.Immutable;
using DemoFl.Protocol;

namespace DemoFl.Learning;

/// <summary>
/// FLTrust's root dataset (Cao et al. 2021): a few examples on which the coordinator trains each round like a party. Updates are weighted
/// by their similarity to the result.
/// </summary>
internal sealed class TrustedSet : IUpdateRule
{
    /// <summary>The root dataset's size, as in the paper.</summary>
    public const int Size = 100;

    private readonly LocalParty _party;

    private TrustedSet(LocalParty party) => _party = party;

    /// <summary>
    /// Splits off a random root dataset of at most half the held-out examples, so that evaluation never uses training data.
    /// </summary>
    /// <param name="model">The job's model specification.</param>
    /// <param name="dimension">The parameter count d.</param>
    /// <param name="heldOut">The held-out dataset, with at least two examples.</param>
    /// <param name="seed">The job's seed.</param>
    /// <param name="table">The job's tabular task, if any.</param>
    /// <exception cref="FormatException">The examples do not fit the model.</exception>
    public static (TrustedSet Trusted, Dataset Others) From(
        string model,
        int dimension,
        Dataset heldOut,
        ulong seed,
        TableTask? table = null
    )
    {
        int[] order = [.. Enumerable.Range(0, heldOut.Count)];
        new SeededRandom(seed).Shuffle(order);
        int size = Math.Min(Size, heldOut.Count / 2);
        var (party, objection) = LocalParty.For(
            model,
            heldOut.Input,
            heldOut.Classes,
            dimension,
            heldOut.Subset(order.AsSpan(..size)),
            table
        );
        return (new TrustedSet(party ?? throw new FormatException(objection)), heldOut.Subset(order.AsSpan(size..)));
    }

    /// <inheritdoc/>
    public RuleOutcome Of(ImmutableArray<long>[] updates, TrainingState state, RoundSpec round)
    {
        float[] trained = state.Parameters.ToArray();
        try
        {
            using var processors = new SemaphoreSlim(0);
            _party.Answer(trained, round, "trusted", processors, CancellationToken.None);
        }
        catch (TrainingDivergedException e)
        {
            throw new UnusableSumException(e.Message);
        }

        var before = state.Parameters;
        long[] own = new long[trained.Length];
        for (int i = 0; i < own.Length; i++)
        {
            own[i] = OpenUpdate.InUnits((double)trained[i] - before[i]);
        }

        return TrustScores.Apply(updates, [.. own]);
    }
}
