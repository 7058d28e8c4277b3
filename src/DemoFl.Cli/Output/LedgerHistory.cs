using DemoFl.Learning;
using DemoFl.Ledger;

namespace DemoFl.Cli.Output;

/// <summary>A per-block summary of a verified ledger.</summary>
/// <param name="Terms">The ledger's parameters.</param>
/// <param name="Blocks">Blocks by ascending height.</param>
/// <param name="Forks">Heights of orphaned blocks.</param>
internal sealed record LedgerHistory(LedgerTerms Terms, IReadOnlyList<LedgerHistory.Step> Blocks, IReadOnlyList<long> Forks)
{
    /// <param name="ledger">The ledger's folder.</param>
    /// <param name="heldOut">Held-out examples for evaluating each model, or null.</param>
    /// <param name="cancellation">Cancels the verification.</param>
    /// <exception cref="InvalidDataException">A block is invalid.</exception>
    public static LedgerHistory Read(LedgerFolder ledger, Dataset? heldOut, CancellationToken cancellation)
    {
        var steps = new List<Step>();
        LedgerTerms? terms = null;
        foreach (var (state, block) in ledger.Verify())
        {
            cancellation.ThrowIfCancellationRequested();
            terms = state.Terms;
            if (block is not null)
            {
                steps.Add(
                    new Step(
                        terms.Holders[block.Head.Writer].Name,
                        [.. state.LeftOut],
                        block.Contributions.Length,
                        state.Last.ToString(),
                        state.Spent,
                        heldOut is null ? null : state.Model.ErrorOn(heldOut)
                    )
                );
            }
        }

        return new LedgerHistory(terms!, steps, ledger.Forks());
    }

    /// <summary>Summary of one block.</summary>
    /// <param name="Writer">Name of the party that wrote the block.</param>
    /// <param name="LeftOut">Parties whose gradients were excluded.</param>
    /// <param name="Vectors">Number of gradients in the block.</param>
    /// <param name="Hash">The block's hash.</param>
    /// <param name="Spent">Epsilon so far, or null without noise.</param>
    /// <param name="Error">Classification error from 0 to 1; null without held-out examples.</param>
    internal sealed record Step(string Writer, IReadOnlyList<string> LeftOut, int Vectors, string Hash, double? Spent, double? Error);
}
