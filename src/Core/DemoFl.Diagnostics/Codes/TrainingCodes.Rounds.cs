using static DemoFl.Diagnostics.DiagnosticAudience;

namespace DemoFl.Diagnostics;

// A run's parties, leaders and files.
internal static partial class TrainingCodes
{
    public static readonly DiagnosticCode PartyDropped = new(
        "party-dropped",
        Analyst,
        "Rounds ended without a party. There is one warning for each party and reason.",
        "Follow the reason in the text. The party's owner finds the details in the node's output."
    );

    public static readonly DiagnosticCode SiteLeftOut = new(
        "site-left-out",
        Analyst,
        "The job sets `settle-after`, and its result lacks a site that was too small or away.",
        "Report the result as that of the other sites. Asking again with that site is a changed set, which owners may have to approve."
    );

    public static readonly DiagnosticCode MembersAbsent = new(
        "members-absent",
        Analyst,
        "A result or a model lacks sites that the job did not have to wait for: the server has no roster, they became members after the "
            + "job began, or `parties` is below the number of named `sites`.",
        "Name the job's `sites`, or set the key to `all` to wait for every site, or to `any` to accept those that are present."
    );

    public static readonly DiagnosticCode RoundOverdue = new(
        "round-overdue",
        Analyst,
        "A round takes far longer than earlier ones, and waits for the named parties until `deadline-cap`.",
        "Restart a trainer that hangs."
    );

    public static readonly DiagnosticCode SingleLeader = new(
        "single-leader",
        Analyst,
        "A single leader has no other leader to approve its replacement, so a round that loses it is aborted.",
        "Raise `leaders`, or set `on-leader-lost` to `abort`."
    );

    public static readonly DiagnosticCode NoSpareLeader = new(
        "no-spare-leader",
        Analyst,
        "Every process that can lead holds a slot, so a round that loses a leader is aborted.",
        "Raise `processes`, or name more `candidates`."
    )
    {
        Severity = DiagnosticSeverity.Note,
    };

    public static readonly DiagnosticCode HeartbeatTooSlow = new(
        "heartbeat-too-slow",
        Analyst,
        "`heartbeat` times `missed-beats` is at least `close-deadline`, so a round is aborted before a hanging leader is replaced.",
        "Lower `heartbeat` or `missed-beats`, or raise `close-deadline`."
    );

    public static readonly DiagnosticCode CoordinatorDiskLow = new(
        "coordinator-disk-low",
        Analyst,
        "A large model's checkpoints and uploads may need more space than the coordinator's run folder has.",
        "Free some space, lower `--keep-checkpoints`, or use a `--folder` on a larger disk."
    );

    public static readonly DiagnosticCode ReportDamaged = new(
        "report-damaged",
        Analyst,
        "`report.json` was damaged or unreadable, so the report lacks the earlier rounds.",
        "Check the disk. The earlier file is kept as `report.json.unreadable` if it could be renamed."
    );

    public static readonly DiagnosticCode ReportIncomplete = new(
        "report-incomplete",
        Analyst,
        "The report lacks committed rounds, because a server lost power or the file, or missed them in a cluster.",
        "The last model is not affected. A cluster may have missed the best one, so compare the two on your own data."
    );

    public static readonly DiagnosticCode EventLogDamaged = new(
        "event-log-damaged",
        Analyst,
        "A job's event log is damaged on the server, so events may be missing.",
        "Read the rounds in the job's report, and ask the operator to check the disk."
    );
}
