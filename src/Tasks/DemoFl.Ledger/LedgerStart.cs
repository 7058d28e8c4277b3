using DemoFl.Protocol;

namespace DemoFl.Ledger;

/// <summary>The point from which a ledger starts or resumes.</summary>
/// <param name="State">State after the last block.</param>
/// <param name="Titles">Announcements of all blocks, in order, starting with genesis.</param>
internal sealed record LedgerStart(LedgerState State, IReadOnlyList<BlockMessage.Found> Titles)
{
    /// <summary>The starting point of an empty ledger.</summary>
    public static LedgerStart Of(LedgerTerms terms)
    {
        var state = LedgerState.Begin(terms);
        return new LedgerStart(state, [state.Title]);
    }
}
