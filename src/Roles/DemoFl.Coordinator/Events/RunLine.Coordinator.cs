using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using DemoFl.Coordinator.Reports;

namespace DemoFl.Coordinator.Events;

// The coordinator's events, which CoordinatorEvent documents. Nodes appear as their short ids.
internal abstract partial record RunLine
{
    /// <summary>The names of the event's nodes by their short ids; only in a queued job's log, whose readers have no roster.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyDictionary<string, string>? NodeNames { get; init; }

    /// <summary>The <see cref="NodeNames"/> of an event; null if it has none.</summary>
    /// <param name="happened">The event.</param>
    /// <param name="nameOf">Returns a node's name, or else its short id.</param>
    public static IReadOnlyDictionary<string, string>? NamesIn(CoordinatorEvent happened, Func<NodeId, string> nameOf)
    {
        var names = new Dictionary<string, string>();
        foreach (var node in NodesIn(happened))
        {
            string name = nameOf(node);
            if (name != $"{node}")
            {
                names[$"{node}"] = name;
            }
        }

        return names.Count > 0 ? names : null;
    }

    /// <summary>Null for an event that is not printed.</summary>
    public static RunLine? Of(CoordinatorEvent happened)
    {
        var line = RecordOf(happened);
        return line is Finding finding ? finding with { Diagnostic = DiagnosticOf(finding) } : line;
    }

    private static RunLine? RecordOf(CoordinatorEvent happened) =>
        happened switch
        {
            CoordinatorEvent.WaitingForNodes m => new WaitingForNodes(m.Present, m.Needed)
            {
                Absent = m.Absent.Count == 0 ? null : [.. m.Absent],
            },
            CoordinatorEvent.WaitingForCandidates m => new WaitingForCandidates(m.Processes, m.Needed) { Reason = m.Reason },
            CoordinatorEvent.WaitingForParties m => new WaitingForParties(Ids(m.Missing), m.AtMost?.TotalSeconds),
            CoordinatorEvent.WaitingForRecovery m => new WaitingForRecovery(
                Ids(m.Faults.Select(fault => fault.Node)),
                m.Pause?.TotalSeconds,
                m.AttemptsLeft
            ),
            CoordinatorEvent.Held m => new Held(m.CommittedRounds),
            CoordinatorEvent.ElectionStarted m => new ElectionStarted(m.Term.Value),
            CoordinatorEvent.LeadersSeated m => new LeadersSeated(
                m.Leaders.Term.Value,
                m.Took.TotalSeconds,
                Ids(m.Leaders.Seats.Select(seat => seat.Holder))
            ),
            CoordinatorEvent.KeysReady m => new KeysReady(m.Term.Value, m.Nodes, m.Absent, m.Took.TotalSeconds),
            CoordinatorEvent.LeaderLost m => new LeaderLost(m.Term.Value, m.Slot.Index, $"{m.Node}", m.Reason),
            CoordinatorEvent.Reorganising m => new Reorganising(m.Round.Value, m.Term.Value, m.Slot.Index),
            CoordinatorEvent.Replaced m => new Replaced(m.Round.Value, m.Term.Value, m.Slot.Index, $"{m.Holder}", m.Took.TotalSeconds),
            CoordinatorEvent.Resumed m => new Resumed(m.Round.Value, m.Term.Value, m.Resealed, m.Took.TotalSeconds),
            CoordinatorEvent.TenureOver m => new TenureOver(m.Term.Value, m.Slot.Index, $"{m.Holder}"),
            CoordinatorEvent.RoundStarted m => new RoundStarted(m.Spec.Round.Value, m.Spec.Participants.Length),
            CoordinatorEvent.StageReached m => new StageReached(m.Round.Value, m.Stage.ToString(), m.Parties),
            CoordinatorEvent.Evaluated m => new Evaluated(EvaluationRow.Of(m)),
            CoordinatorEvent.Dropped { IsRepeat: false } m => RecordOfDrop(m),
            CoordinatorEvent.Refused { IsRepeat: true } m => new Refused(m.Round.Value, $"{m.Node}", m.Reason) { Repeat = true },
            CoordinatorEvent.Refused m => new Refused(m.Round.Value, $"{m.Node}", m.Reason) { Final = m.IsFinal },
            CoordinatorEvent.Aborted m => new Aborted(m.Round.Value, m.Reason) { Overflow = m.IsOverflow },
            CoordinatorEvent.TurnedAway m => new TurnedAway($"{m.Node}", m.Name, m.Reason),
            CoordinatorEvent.Calibrated m => new Calibrated(m.Round.Value, m.Parties, m.Took.TotalSeconds) { Counted = m.IsCount },
            CoordinatorEvent.GroupsLost m => new GroupsLost(Ids(m.Parties), m.Left),
            CoordinatorEvent.RoundTakenUp m => new RoundTakenUp(m.Round.Value, m.Leaders),
            CoordinatorEvent.PreparationLimited m => new PreparationLimited(m.Reason) { Diagnostic = m.Diagnostic },
            CoordinatorEvent.Warning { Diagnostic.IsWarning: false } m => Of(m.Diagnostic),
            CoordinatorEvent.Warning m => new Warning(m.Reason) { Diagnostic = m.Diagnostic },
            CoordinatorEvent.SgdFallback m => new SgdFallback(m.Reason) { Diagnostic = TrainingCodes.SgdFallback.Of(m.Reason) },
            CoordinatorEvent.Clipped m => new Clipped(m.Round.Value, ClippingRow.Of(m.Clipping))
            {
                Harmless = m.Clipping.IsHarmless,
                JobRound = m.JobRound,
            },
            _ => null,
        };

    private static Dropped RecordOfDrop(CoordinatorEvent.Dropped drop)
    {
        var row = DroppedRow.Of(drop);
        bool declined = drop.Cause == OutCause.Declined;
        return new Dropped(drop.Round.Value, $"{drop.Node}", drop.Name, row.Cause, row.Reason, declined) { JobRound = row.JobRounds?[0] };
    }

    /// <summary>The nodes that an event's text has by their ids. The queue tells waits again in its own words.</summary>
    private static IEnumerable<NodeId> NodesIn(CoordinatorEvent happened) =>
        happened switch
        {
            CoordinatorEvent.LeadersSeated m => m.Leaders.Seats.Select(seat => seat.Holder),
            CoordinatorEvent.LeaderLost m => [m.Node],
            CoordinatorEvent.Replaced m => [m.Holder],
            CoordinatorEvent.TenureOver m => [m.Holder],
            CoordinatorEvent.Refused m => [m.Node],
            CoordinatorEvent.GroupsLost m => m.Parties,
            _ => [],
        };

    private static string[] Ids(IEnumerable<NodeId> nodes) => [.. nodes.Select(node => node.ToString())];

    public sealed record WaitingForNodes(int Present, int Needed) : RunLine
    {
        /// <summary>The members that the job waits for by name; null if any would do.</summary>
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public string[]? Absent { get; init; }
    }

    public sealed record WaitingForCandidates(int Processes, int Needed) : RunLine
    {
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        public string? Reason { get; init; }
    }

    public sealed record WaitingForParties(IReadOnlyList<string> Missing, double? Seconds) : RunLine;

    public sealed record WaitingForRecovery(IReadOnlyList<string> Nodes, double? Seconds, int? AttemptsLeft) : RunLine;

    public sealed record ElectionStarted(ulong Term) : RunLine;

    public sealed record LeadersSeated(ulong Term, double Seconds, IReadOnlyList<string> Leaders) : RunLine;

    public sealed record KeysReady(ulong Term, int Nodes, int Absent, double Seconds) : RunLine;

    public sealed record RoundStarted(ulong Round, int Parties) : RunLine;

    public sealed record StageReached(ulong Round, string Stage, int Parties) : RunLine;

    public sealed record RoundCommitted(ReportedRound Row) : RunLine
    {
        internal override string Kind => RoundKind;

        public override JsonObject ToFields() => FieldsOf(Row with { Sampled = null });
    }

    public sealed record Evaluated(EvaluationRow Row) : RunLine
    {
        internal override string Kind => EvaluatedKind;

        public override JsonObject ToFields() => FieldsOf(Row);
    }

    public sealed record Dropped(ulong Round, string Node, string Name, string Cause, string Reason, bool Declined) : RunLine
    {
        /// <summary>The round as the job counts it; null if that is the same.</summary>
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public ulong? JobRound { get; init; }
    }

    public sealed record Refused(ulong Round, string Node, string Reason) : RunLine
    {
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        public bool Repeat { get; init; }

        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        public bool Final { get; init; }
    }

    public sealed record Aborted(ulong Round, string Reason) : RunLine
    {
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        public bool Overflow { get; init; }
    }

    public sealed record TurnedAway(string Node, string Name, string Reason) : RunLine;

    public sealed record PreparationLimited(string Reason) : Finding;

    public sealed record Warning(string Reason) : Finding;

    public sealed record Note(string Reason) : Finding;

    public sealed record SgdFallback(string Reason) : Finding;

    public sealed record Calibrated(ulong Round, int Parties, double Seconds) : RunLine
    {
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        public bool Counted { get; init; }
    }

    public sealed record Clipped(ulong Round, ClippingRow Clipping) : Finding
    {
        /// <summary>The round as the job counts it, for the text of the diagnostic.</summary>
        [JsonIgnore]
        public ulong? JobRound { get; init; }

        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        public bool Harmless { get; init; }
    }

    public sealed record GroupsLost(IReadOnlyList<string> Parties, int Left) : RunLine;

    public sealed record LeaderLost(ulong Term, int Slot, string Node, string Reason) : RunLine;

    public sealed record Reorganising(ulong Round, ulong Term, int Slot) : RunLine;

    public sealed record Replaced(ulong Round, ulong Term, int Slot, string Node, double Seconds) : RunLine;

    public sealed record Resumed(ulong Round, ulong Term, int Resealed, double Seconds) : RunLine;

    public sealed record RoundTakenUp(ulong Round, int Leaders) : RunLine;

    public sealed record TenureOver(ulong Term, int Slot, string Node) : RunLine;

    public sealed record Held(int Committed) : RunLine;
}
