using DemoFl.Hosting.Ledgers;
using DemoFl.Learning;
using DemoFl.Ledger;

namespace DemoFl.Cli.Output;

/// <summary>A per-block summary of a ledger, as far as it is valid.</summary>
/// <param name="Audit">The result of verification.</param>
/// <param name="Blocks">Blocks by ascending height.</param>
/// <param name="Forks">Heights of orphaned blocks.</param>
/// <param name="Rejected">The invalid blocks that the folder's party saw.</param>
internal sealed record LedgerHistory(
    LedgerAudit Audit,
    IReadOnlyList<LedgerHistory.Step> Blocks,
    IReadOnlyList<long> Forks,
    IReadOnlyList<LedgerEvent.Refused> Rejected
)
{
    /// <summary>The first problem that verification has found; null if there is none.</summary>
    public string? Problem { get; private init; }

    public LedgerTerms Terms => Audit.Last!.Terms;

    /// <param name="audit">The run to verify.</param>
    /// <param name="examples">Examples for evaluating each model, or null.</param>
    /// <param name="cancellation">Cancels the verification.</param>
    public static LedgerHistory Read(LedgerAudit audit, Dataset? examples, CancellationToken cancellation)
    {
        var steps = new List<Step>();
        if (audit.Verify(expected: null, Add) is { } problem)
        {
            return new LedgerHistory(audit, steps, Forks: [], Rejected: []) { Problem = problem };
        }

        var forks = new LedgerFolder(audit.BlocksFolder).Forks();
        var rejected = new RejectionLog(audit.BlocksFolder).Read();
        return new LedgerHistory(audit, steps, forks, rejected);

        void Add(LedgerState state)
        {
            cancellation.ThrowIfCancellationRequested();
            double? error = examples is null ? null : state.Network.ErrorOn(examples);
            steps.Add(new Step(state.Height, state.Writer, state.Vectors, state.LeftOut, state.Omitted, error));
        }
    }

    /// <summary>Summary of one block.</summary>
    /// <param name="Height">Its height.</param>
    /// <param name="Writer">Its writer's index.</param>
    /// <param name="Vectors">Its number of gradients.</param>
    /// <param name="LeftOut">Names of the parties whose gradients were excluded.</param>
    /// <param name="Omitted">Indices of the data holders without a gradient.</param>
    /// <param name="Error">Classification error from 0 to 1; null without examples.</param>
    internal sealed record Step(
        long Height,
        int Writer,
        int Vectors,
        IReadOnlyList<string> LeftOut,
        IReadOnlyList<int> Omitted,
        double? Error
    );
}
