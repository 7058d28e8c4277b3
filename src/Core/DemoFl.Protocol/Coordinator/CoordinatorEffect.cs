using System.Collections.Immutable;
using DemoFl.Diagnostics;

namespace DemoFl.Protocol;

/// <summary>
/// What a coordinator wants done, in order: an effect starts only when the ones before it are finished, so a
/// <see cref="Journal"/> is durable before the sends behind it. Long work is answered by an input.
/// </summary>
internal abstract record CoordinatorEffect
{
    private CoordinatorEffect()
    {
    }

    /// <summary>Append, fsync, and only then go on. A failed fsync stops the process.</summary>
    public sealed record Journal(JournalEntry Entry) : CoordinatorEffect;

    /// <summary>
    /// No other set may ever be used in this term. Before anybody is told that it is seated: a server has that from its journal already, institutions agree on it.
    /// </summary>
    public sealed record Seat(LeaderSet Leaders) : CoordinatorEffect;

    /// <summary>Tell one node.</summary>
    public sealed record Send(NodeId To, ServerMessage Message) : CoordinatorEffect;

    /// <summary>Tell every node present.</summary>
    public sealed record Broadcast(ServerMessage Message) : CoordinatorEffect;

    /// <summary>Accept vectors for this round.</summary>
    public sealed record AcceptVectors(RoundOrder Spec) : CoordinatorEffect;

    /// <summary>
    /// Add up the vectors of <paramref name="Intersection"/> and make {round, leaders, attempt, B, the sum, digests} durable; answered by
    /// <see cref="CoordinatorInput.ClosingPrepared"/>.
    /// </summary>
    public sealed record PrepareClosing(
        RoundOrder Spec, LeaderSet? Leaders, Attempt Attempt, PartySet Intersection, ImmutableArray<SignedDigest> Digests) : CoordinatorEffect;

    /// <summary>Accept sums from the leaders of this attempt.</summary>
    public sealed record AcceptSums(Round Round, Attempt Attempt, LeaderSet Leaders) : CoordinatorEffect;

    /// <summary>
    /// Add the leaders' sums, apply, and make checkpoint and commit record durable; answered by <see cref="CoordinatorInput.CommitDone"/>
    /// or <see cref="CoordinatorInput.CommitFailed"/>.
    /// </summary>
    public sealed record CommitRound(RoundOrder Spec, PartySet Intersection) : CoordinatorEffect;

    /// <summary>Forget the round's vectors and sums.</summary>
    public sealed record DiscardRound(Round Round) : CoordinatorEffect;

    /// <summary>For people: the machine's phase, with numbers.</summary>
    public sealed record Report(CoordinatorEvent Event) : CoordinatorEffect;

    /// <summary>The run is over, or stopped on request: then it can go on later.</summary>
    public sealed record Finish(bool Succeeded, string Reason) : CoordinatorEffect
    {
        /// <summary>The nodes' reasons that <see cref="Reason"/> quotes, in its order.</summary>
        public ImmutableArray<string> QuotedRefusals { get; init; } = [];
    }
}

/// <summary>What the machine itself journals. Closings and commits are journaled by the host, with what it computed.</summary>
internal abstract record JournalEntry
{
    private JournalEntry()
    {
    }

    /// <summary>A term number is used up, whether or not a leader set comes of it.</summary>
    public sealed record TermOpened(Term Term) : JournalEntry;

    /// <summary>A round number is used up.</summary>
    public sealed record RoundOpened(Round Round) : JournalEntry;

    /// <summary>Replaces the record of the run's parties.</summary>
    public sealed record PartiesRecorded(PartyRecord Record) : JournalEntry;

    /// <summary>The round changed nothing.</summary>
    public sealed record RoundAborted(Round Round, string Reason) : JournalEntry;
}

/// <summary>What an operator would want to see, as it happens.</summary>
internal abstract record CoordinatorEvent
{
    private CoordinatorEvent()
    {
    }

    /// <summary>Not enough nodes yet.</summary>
    public sealed record WaitingForNodes(int Present, int Needed) : CoordinatorEvent
    {
        /// <summary>The members that the run needs by name, and lacks.</summary>
        internal ValueList<string> Absent { get; init; }
    }

    /// <summary>Enough nodes, but in too few processes for one slot each.</summary>
    public sealed record WaitingForCandidates(int Processes, int Needed) : CoordinatorEvent
    {
        /// <summary>The cause and its fix, if the job's candidates or the owners' policies leave too few; otherwise null.</summary>
        public string? Reason { get; init; }
    }

    /// <summary>An election opened.</summary>
    public sealed record ElectionStarted(Term Term) : CoordinatorEvent;

    /// <summary>A leader set is seated.</summary>
    public sealed record LeadersSeated(LeaderSet Leaders, TimeSpan Took) : CoordinatorEvent;

    /// <summary>Key agreement ended with this many nodes ready.</summary>
    public sealed record KeysReady(Term Term, int Nodes, int Absent, TimeSpan Took) : CoordinatorEvent;

    /// <summary>A round opened.</summary>
    public sealed record RoundStarted(RoundOrder Spec) : CoordinatorEvent;

    /// <summary>A round that was closing when an earlier process of this run ended waits for its leaders' sums.</summary>
    public sealed record RoundTakenUp(Round Round, int Leaders) : CoordinatorEvent;

    /// <summary>A round entered a stage.</summary>
    public sealed record StageReached(Round Round, RoundStage Stage, int Parties) : CoordinatorEvent;

    /// <summary>A node lacks an ability that the run needs, so it is neither a party nor a leader.</summary>
    public sealed record TurnedAway(NodeId Node, string Name, string Reason) : CoordinatorEvent;

    /// <summary>A party or leader will not take part.</summary>
    public sealed record Refused(Round Round, NodeId Node, string Reason) : CoordinatorEvent
    {
        /// <summary>Whether the party was dropped for this reason before. Set by the host.</summary>
        public bool IsRepeat { get; init; }

        /// <summary>Whether the run ends because of it, with this refusal in its reason.</summary>
        public bool IsFinal { get; init; }

        /// <inheritdoc cref="NodeMessage.Declined.Cause"/>
        public DeclineCause Cause { get; init; } = DeclineCause.Refused;
    }

    /// <summary>
    /// A round ended without a party that it had selected, or that took part earlier and is disconnected. For
    /// <see cref="OutCause.Declined"/>, <paramref name="Reason"/> is the party's own. <paramref name="Node"/> is the default for one of
    /// <see cref="CoordinatorRules.Sites"/> that has not taken part since the coordinator started.
    /// </summary>
    public sealed record Dropped(Round Round, NodeId Node, string Name, OutCause Cause, string Reason) : CoordinatorEvent
    {
        /// <inheritdoc cref="Refused.IsRepeat"/>
        public bool IsRepeat { get; init; }

        /// <summary>The party's own cause, for <see cref="OutCause.Declined"/>.</summary>
        public DeclineCause DeclineCause { get; init; } = DeclineCause.Refused;

        /// <summary>The cause of an absence as the host knows it, such as a missing approval; null if it knows none.</summary>
        public string? Explanation { get; init; }

        /// <summary>The round as the job's <c>rounds</c> count it; null if the job has none.</summary>
        public ulong? JobRound { get; init; }
    }

    /// <summary>The next round waits for these parties: it needs exactly them, or they were in the last round and may return.</summary>
    public sealed record WaitingForParties(ImmutableArray<NodeId> Missing) : CoordinatorEvent
    {
        /// <summary>The time after which the round opens without them; null if it needs them.</summary>
        public TimeSpan? AtMost { get; init; }
    }

    /// <summary>The next round waits because of faults at parties that may recover.</summary>
    /// <param name="Faults">The parties and their reasons.</param>
    /// <param name="Pause">The least time until the next round; null if it waits until the parties report their recovery.</param>
    /// <param name="AttemptsLeft">The further aborts after which the run fails; null if this one does not count.</param>
    public sealed record WaitingForRecovery(ImmutableArray<Refused> Faults, TimeSpan? Pause, int? AttemptsLeft) : CoordinatorEvent
    {
        /// <summary>The consecutive aborts that have counted towards the run's limit.</summary>
        public int Aborts { get; init; }
    }

    /// <summary>A round committed.</summary>
    public sealed record Committed(Round Round, int Selected, int Intersection, RoundTotals Totals, TimeSpan Took) : CoordinatorEvent;

    /// <summary>Groups are summed no more, because one of their parties was away for too long or their rounds failed again and again; so many are left.</summary>
    public sealed record GroupsLost(ImmutableArray<NodeId> Parties, int Left) : CoordinatorEvent;

    /// <summary>A round changed nothing.</summary>
    public sealed record Aborted(Round Round, string Reason) : CoordinatorEvent
    {
        /// <summary>Whether an update exceeded a limit. That is no fault: the round is repeated with wider limits.</summary>
        public bool IsOverflow { get; init; }

        /// <summary>Whether a site function has failed, or its driver has cancelled the call. That is no fault of the federation.</summary>
        internal bool EndsCall { get; init; }
    }

    /// <summary>A calibration round has set the limit of each tensor.</summary>
    public sealed record Calibrated(Round Round, int Parties, TimeSpan Took) : CoordinatorEvent
    {
        /// <summary>Whether the round has measured no updates, and only counted the contributors for its repeat.</summary>
        public bool IsCount { get; init; }
    }

    /// <summary>Parties have evaluated the model after <paramref name="Index"/> training rounds on their validation data.</summary>
    public sealed record Evaluated(Round Round, int Index, int Parties, RoundTotals Totals) : CoordinatorEvent
    {
        /// <summary>Whether they did so in the next training round, which has its own <see cref="Committed"/>.</summary>
        public bool IsInTraining { get; init; }
    }

    /// <summary>A committed round clipped updates or capped weights.</summary>
    public sealed record Clipped(Round Round, Clipping Clipping) : CoordinatorEvent
    {
        /// <inheritdoc cref="Dropped.JobRound"/>
        public ulong? JobRound { get; init; }
    }

    /// <summary>The run uses SGD instead of L-BFGS, because some nodes cannot compute gradients.</summary>
    public sealed record SgdFallback(string Reason) : CoordinatorEvent;

    /// <summary>Disclosure control changed the preparation of tables, or could not be applied.</summary>
    public sealed record PreparationLimited(string Reason) : CoordinatorEvent
    {
        private readonly Diagnostic? _diagnostic;

        /// <summary>The event of a diagnostic.</summary>
        public PreparationLimited(Diagnostic diagnostic)
            : this(diagnostic.Text.TrimEnd('.')) => _diagnostic = diagnostic;

        /// <summary>The finding with its code, which is <c>uncoded</c> for an event that was made from a reason alone.</summary>
        public Diagnostic Diagnostic => _diagnostic ?? GeneralCodes.OfText(Reason);
    }

    /// <summary>The run continues, but its result may be worse than expected. The reason has no final full stop.</summary>
    public sealed record Warning(string Reason) : CoordinatorEvent
    {
        private readonly Diagnostic? _diagnostic;

        /// <summary>The event of a diagnostic.</summary>
        public Warning(Diagnostic diagnostic)
            : this(diagnostic.Text.TrimEnd('.')) => _diagnostic = diagnostic;

        /// <summary>The finding with its code, which is <c>uncoded</c> for an event that was made from a reason alone.</summary>
        public Diagnostic Diagnostic => _diagnostic ?? GeneralCodes.OfText(Reason);

        /// <summary>Whether it sums up earlier events, such as a party's dropped rounds.</summary>
        public bool IsSummary { get; init; }
    }

    /// <summary>A leader is gone, and why.</summary>
    public sealed record LeaderLost(
        Term Term, Slot Slot, NodeId Node, string Reason, LossCause Cause = LossCause.Disconnected) : CoordinatorEvent;

    /// <summary>The round waits while a lost slot is filled anew.</summary>
    public sealed record Reorganising(Round Round, Term Term, Slot Slot) : CoordinatorEvent;

    /// <summary>The slot has a new holder, and every surviving leader has agreed.</summary>
    public sealed record Replaced(Round Round, Term Term, Slot Slot, NodeId Holder, TimeSpan Took) : CoordinatorEvent;

    /// <summary>
    /// The round goes on, with the parties that have resealed; nobody trained again. <paramref name="Took"/> is measured from the leader's loss.
    /// </summary>
    public sealed record Resumed(Round Round, Term Term, int Resealed, TimeSpan Took) : CoordinatorEvent;

    /// <summary>A slot is handed on because its holder has served long enough.</summary>
    public sealed record TenureOver(Term Term, Slot Slot, NodeId Holder) : CoordinatorEvent;

    /// <summary>No round opens until the operator lets the run go on.</summary>
    public sealed record Held(int CommittedRounds) : CoordinatorEvent;
}

/// <summary>The stages of a round at the coordinator.</summary>
internal enum RoundStage
{
    /// <summary>Parties train and upload.</summary>
    Uploading,

    /// <summary>A slot was filled anew after the uploads; parties reseal to its holder.</summary>
    Resealing,

    /// <summary>Leaders report B_j.</summary>
    Intersecting,

    /// <summary>Leaders exchange digests.</summary>
    Agreeing,

    /// <summary>The closing record becomes durable.</summary>
    Closing,

    /// <summary>Leaders send their sums.</summary>
    Releasing,

    /// <summary>The new model becomes durable.</summary>
    Committing,

    /// <summary>Over, one way or the other.</summary>
    Ended,
}
