using DemoFl.Consent;

namespace DemoFl.Ledger;

/// <summary>Settings and dependencies of one ledger party.</summary>
internal sealed record LedgerNodeSettings
{
    /// <summary>The ledger's configuration.</summary>
    public required LedgerTerms Terms { get; init; }

    /// <summary>The party's key and dataset.</summary>
    public required Holder Holder { get; init; }

    /// <summary>Transport to the peers.</summary>
    public required ILedgerWays Ways { get; init; }

    /// <summary>Durable storage.</summary>
    public required ILedgerMemory Memory { get; init; }

    /// <summary>Block validator, shared by all parties of a process.</summary>
    public required BlockJudge Judge { get; init; }

    /// <summary>Target height.</summary>
    public required long Blocks { get; init; }

    /// <summary>Receives events; may be null.</summary>
    public ILedgerObserver? Observer { get; init; }

    /// <summary>Charges and records each gradient. A local run, whose gradients stay in the process, needs no owner.</summary>
    public AnswerGate Gate { get; init; } = AnswerGate.WithoutOwner;

    /// <summary>The file of <see cref="LedgerBudget"/>; null in a local run.</summary>
    public string? Receipt { get; init; }

    /// <summary>Receives, once, the height of a peer's block with a vote of this party that its storage lacks.</summary>
    internal Action<long>? LostVotes { get; init; }

    /// <summary>Timeout for late vectors and votes, 5 s by default. It grows with each attempt at a block.</summary>
    public TimeSpan Patience { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>Retransmission interval, 1 s by default.</summary>
    public TimeSpan Beat { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>Time source for all timeouts.</summary>
    public TimeProvider Clock { get; init; } = TimeProvider.System;

    /// <summary>Ends the ledger before the target height; may be null.</summary>
    internal StopCriterion? Stop { get; init; }

    /// <summary>
    /// The parties that share <see cref="Judge"/> and <see cref="Memory"/>. Those keep only the latest blocks, so nobody may fall behind:
    /// this party makes its next vector only when all of them have its last block.
    /// </summary>
    internal IReadOnlyList<LedgerNode> InStepWith { get; init; } = [];

    internal bool EndsAt(LedgerState state) => state.Height >= Blocks || Stop?.ReasonAt(state) is not null;
}

/// <summary>Observes a party's ledger. Calls come from its loop and must return quickly without throwing.</summary>
internal interface ILedgerObserver
{
    /// <summary>Handles an event.</summary>
    void On(LedgerEvent happened);
}
