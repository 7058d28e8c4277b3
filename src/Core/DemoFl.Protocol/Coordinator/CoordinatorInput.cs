namespace DemoFl.Protocol;

/// <summary>What happens to a coordinator. The host has authenticated every node and verified every signature.</summary>
internal abstract record CoordinatorInput
{
    private CoordinatorInput()
    {
    }

    /// <summary>
    /// A node joined; <paramref name="CanLead"/> is false for all but one of the nodes that a process hosts. The connection's number tells a
    /// process that joined again from its earlier connection.
    /// </summary>
    public sealed record NodeArrived(NodeId Node, string Name, Incarnation Incarnation, bool CanLead, long Connection = 0)
        : CoordinatorInput
    {
        /// <summary>Whether the node's trainer cannot compute the gradients of L-BFGS.</summary>
        public bool IsSgdOnly { get; init; }

        /// <summary>How long the node's newest training of this run has taken, by its own word; zero if it does not say.</summary>
        public TimeSpan TrainingTime { get; init; }

        /// <summary>False for a node that only leads: it is never a party.</summary>
        public bool HasData { get; init; } = true;

        /// <summary>The leaders that the node's owner accepts besides the node itself, by name or id; empty for any.</summary>
        public ValueList<string> AcceptedLeaders { get; init; }
    }

    /// <summary>A node's control stream ended. Changes nothing if the node has joined again since.</summary>
    public sealed record NodeDeparted(NodeId Node, Incarnation Incarnation, long Connection = 0) : CoordinatorInput;

    /// <summary>A node said something.</summary>
    public sealed record NodeSaid(NodeId Node, NodeMessage Message) : CoordinatorInput;

    /// <summary>A party's vector is complete at the coordinator.</summary>
    public sealed record VectorReceived(NodeId Party, Round Round, Hash256 NonceHash) : CoordinatorInput
    {
        /// <summary>H(B) of the folded sum whose key ended the upload; null if it had no key.</summary>
        public Hash256? Unlocked { get; init; }
    }

    /// <summary>More bytes of a party's vector or a leader's sum have arrived. The host may leave out most of these inputs.</summary>
    public sealed record TransferAdvanced(NodeId Sender, Round Round) : CoordinatorInput;

    /// <summary>A leader's sum is complete at the coordinator.</summary>
    public sealed record SumReceived(NodeId Leader, Round Round, Attempt Attempt) : CoordinatorInput;

    /// <summary>The record of <see cref="CoordinatorEffect.PrepareClosing"/> is durable.</summary>
    public sealed record ClosingPrepared(Round Round, Attempt Attempt) : CoordinatorInput;

    /// <summary>
    /// What came of the round is durable (<see cref="CoordinatorEffect.CommitRound"/>): <paramref name="Content"/> is the hash of what parties answer from now on,
    /// <paramref name="Next"/> what the run does now.
    /// </summary>
    public sealed record CommitDone(Round Round, Hash256 Content, RoundTotals Totals, NextStep Next) : CoordinatorInput
    {
        /// <summary>Something about the sum that people must know, or null.</summary>
        public CoordinatorEvent? Notice { get; init; }
    }

    /// <summary>The host could not do what an effect asked (a sum that does not decode, sum C = 0).</summary>
    public sealed record CommitFailed(Round Round, string Reason) : CoordinatorInput
    {
        /// <summary>Whether the run fails for that reason, instead of repeating the round.</summary>
        internal bool EndsRun { get; init; }
    }

    /// <summary>The sum was that of a calibration or an overflow: nothing is committed, and the next round has these limits.</summary>
    public sealed record Rescaled(Round Round, ValueList<int> Limits) : CoordinatorInput
    {
        /// <summary>The contributors that the round has counted for its repeat, or null.</summary>
        public ContributorCount? Contributors { get; init; }
    }

    /// <summary>
    /// The operator asks for an orderly stop. An open round has <paramref name="Patience"/> left to finish, and is given up then; no other one opens. Asked more
    /// than once, the earliest end counts.
    /// </summary>
    public sealed record StopRequested(TimeSpan Patience = default) : CoordinatorInput
    {
        /// <summary>The reason that the nodes are told if only the run stops; null if the server does.</summary>
        public string? Reason { get; init; }
    }

    /// <summary>The operator wants no other round to open once the present one is over; or, with false, wants the run to go on.</summary>
    public sealed record HoldRequested(bool Hold) : CoordinatorInput;

    /// <summary>The sites that the first election waits for, even if enough others are there. Replaces the earlier list.</summary>
    /// <param name="Names">Their names.</param>
    /// <param name="Patience">The longest wait, from the moment at which enough nodes are there; null for no limit.</param>
    public sealed record SitesExpected(ValueList<string> Names, TimeSpan? Patience) : CoordinatorInput;

    /// <summary>The named sites that have not come within <see cref="CoordinatorRules.SettleAfter"/>. It replaces the last list.</summary>
    internal sealed record SitesAway(ValueList<string> Names) : CoordinatorInput;

    /// <summary>Whether a site waits for its scheduler, or a party for its owner. Then the absence of parties is not timed.</summary>
    internal sealed record SiteQueued(bool IsQueued) : CoordinatorInput;

    /// <summary>The sites whose owners decide, or have just done so. Training waits for those that have left it for that.</summary>
    internal sealed record SitesDeciding(ValueList<string> Names) : CoordinatorInput;

    /// <summary>The next step of a run that awaits it. Ignored unless <see cref="CoordinatorMachine.AwaitsQuestion"/> holds.</summary>
    internal sealed record QuestionPosed(NextStep Next) : CoordinatorInput;

    /// <summary>Takes a posed question back, and aborts its round unless that is being committed.</summary>
    internal sealed record QuestionWithdrawn : CoordinatorInput;

    /// <summary>Time has passed.</summary>
    public sealed record Tick : CoordinatorInput;
}
