using DemoFl.Institution;
using DemoFl.Ledger;
using DemoFl.Protocol;
using DemoFl.Relay;
using DemoFl.Relay.Cluster;
using DemoFl.Relay.Tls;

namespace DemoFl.Cli.Tests.Golden;

/// <summary>Every event that an observer receives, once for each form of its JSON or text.</summary>
internal static class SampleEvents
{
    private const string Reason = "column \"größe\" has <10 rows";

    private static readonly NodeId Ada = new(Hash256.Of("ada"u8));
    private static readonly NodeId Bob = new(Hash256.Of("bob"u8));
    private static readonly Round Round = new(7);
    private static readonly Term Term = new(4);
    private static readonly Slot Slot = new(1);
    private static readonly TimeSpan Took = TimeSpan.FromMilliseconds(1234);
    private static readonly RoundTotals Totals = new(2000, 0, 500, 1500, 2000)
    {
        Metrics = new([new MetricSum("Top5", 3, 4), new MetricSum("auc", 0, 0)]),
    };
    private static readonly Clipping Clipping = new(12, 0.5, new([("Dense.weight", 9UL)]), 1000, 30);
    private static readonly RoundResult Result = new(Hash256.Of("model"u8), null, 3, Totals, 1, 0, null);
    private static readonly RoundReport Report = new(Round, 5, 4, 3, 1.23456, 0.25, 0.75, 0.5, 0.625, 0, new(1, 2, 4, 8, 16, 32, 64));

    public static CoordinatorEvent[] OfCoordinator =>
        [
            new CoordinatorEvent.WaitingForNodes(1200, 3000),
            new CoordinatorEvent.WaitingForCandidates(2, 3),
            new CoordinatorEvent.ElectionStarted(Term),
            new CoordinatorEvent.LeadersSeated(new(default, Term, [new(new(0), Ada, new(1), Term), new(Slot, Bob, new(2), Term)]), Took),
            new CoordinatorEvent.KeysReady(Term, 9, 0, Took),
            new CoordinatorEvent.KeysReady(Term, 9, 2, Took),
            new CoordinatorEvent.RoundStarted(new SubjectOrder(default, Round, null!, Layout.Masked, [Ada, Bob], 2, default, default)),
            new CoordinatorEvent.RoundTakenUp(Round, 1),
            new CoordinatorEvent.RoundTakenUp(Round, 3),
            .. Enum.GetValues<RoundStage>().Select(stage => new CoordinatorEvent.StageReached(Round, stage, 9)),
            new CoordinatorEvent.Refused(Round, Ada, Reason),
            new CoordinatorEvent.Refused(Round, Ada, Reason) { IsRepeat = true },
            new CoordinatorEvent.Refused(Round, Ada, Reason) { IsFinal = true },
            new CoordinatorEvent.Refused(Round, Ada, Reason) { IsRepeat = true, IsFinal = true },
            .. Enum.GetValues<OutCause>().Select(cause => new CoordinatorEvent.Dropped(Round, Ada, "ada", cause, Reason)),
            new CoordinatorEvent.Dropped(Round, Ada, "ada", OutCause.Left, Reason) { IsRepeat = true },
            new CoordinatorEvent.WaitingForParties([Ada, Bob]),
            new CoordinatorEvent.WaitingForParties([Ada]) { AtMost = Took },
            new CoordinatorEvent.WaitingForRecovery([new(Round, Ada, Reason)], null, null),
            new CoordinatorEvent.WaitingForRecovery([new(Round, Ada, Reason)], Took, null),
            new CoordinatorEvent.WaitingForRecovery([new(Round, Ada, Reason)], Took, 2),
            new CoordinatorEvent.Committed(Round, 5, 4, Totals, Took),
            new CoordinatorEvent.GroupsLost([Ada, Bob], 3),
            new CoordinatorEvent.Aborted(Round, Reason),
            new CoordinatorEvent.Aborted(Round, Reason) { IsOverflow = true },
            new CoordinatorEvent.Calibrated(Round, 5, Took),
            new CoordinatorEvent.Evaluated(Round, 6, 5, Totals),
            new CoordinatorEvent.Evaluated(Round, 6, 5, new(0, 0, 0, 0, 0)),
            new CoordinatorEvent.Clipped(Round, Clipping),
            new CoordinatorEvent.Clipped(Round, Clipping with { Tensors = default, ExcessExamples = null }),
            new CoordinatorEvent.SgdFallback(Reason),
            new CoordinatorEvent.PreparationLimited(Reason),
            new CoordinatorEvent.Warning(Reason),
            new CoordinatorEvent.LeaderLost(Term, Slot, Ada, "it has left"),
            new CoordinatorEvent.Reorganising(Round, Term, Slot),
            new CoordinatorEvent.Replaced(Round, Term, Slot, Bob, Took),
            .. Enumerable.Range(0, 3).Select(resealed => new CoordinatorEvent.Resumed(Round, Term, resealed, Took)),
            new CoordinatorEvent.TenureOver(Term, Slot, Bob),
            new CoordinatorEvent.Held(6),
            new CoordinatorEvent.TurnedAway(Ada, "ada", Reason),
        ];

    public static RoundReport[] OfRounds =>
        [
            Report,
            Report with
            {
                Stage = TrainingStage.Means,
                Loss = double.NaN,
            },
            Report with
            {
                IsValidation = true,
                Metrics = Totals.Metrics,
            },
            Report with
            {
                IsExact = false,
                Clipping = Clipping,
            },
            Report with
            {
                IsAsReceived = true,
                Repeats = 2,
            },
            Report with
            {
                Subject = "trees",
                Progress = new(2, 10, "tree"),
                Plot = new("Gain", [new("age", 1.5)]),
            },
        ];

    public static NodeEvent[] OfNode =>
        [
            new NodeEvent.SlotTaken(Term, Slot),
            new NodeEvent.KeysEstablished(Term),
            new NodeEvent.RoundJoined(new(0)),
            new NodeEvent.RoundJoined(Round),
            new NodeEvent.Declined(Round, Reason),
            new NodeEvent.LeaderReplaced(Round, Term, Slot),
            new NodeEvent.Resealed(Round, Term),
            new NodeEvent.RoundEnded(new(0), null),
            new NodeEvent.RoundEnded(new(0), Reason),
            new NodeEvent.RoundEnded(Round, null),
            new NodeEvent.Suspended("it restarts"),
            new NodeEvent.Joined("first", null, null),
            new NodeEvent.Joined("first", "first", "no answer"),
            new NodeEvent.Joined("second", "first", "no answer"),
        ];

    public static ClusterEvent[] OfCluster =>
        [
            new ClusterEvent.WaitsToCount(),
            new ClusterEvent.Follows("first", true),
            new ClusterEvent.Follows("second", false),
            new ClusterEvent.RoundAgreed(Round, 3),
            new ClusterEvent.Members(["first", "second", "third"]),
            new ClusterEvent.Reaches(["second", "third"]),
            new ClusterEvent.Reaches(["second"]),
            new ClusterEvent.RolledBack("second", 5, 9),
            new ClusterEvent.Counts(),
            new ClusterEvent.Removed(),
        ];

    public static InstitutionEvent[] OfInstitution =>
        [
            new InstitutionEvent.WaitsToCount(),
            new InstitutionEvent.Follows("ada", true),
            new InstitutionEvent.Follows("bob", false),
            new InstitutionEvent.LeadersAgreed(Term, ["ada", "bob"]),
            new InstitutionEvent.RoundAgreed(Round, Result, 0.5, 0.875),
            new InstitutionEvent.RoundAgreed(Round, Result, double.NaN, double.NaN),
            new InstitutionEvent.RoundAgreed(Round, Result with { History = new(true) { IsEvaluation = true } }, 0.5, 0.875),
            new InstitutionEvent.Reaches(["bob", "eve"]),
            new InstitutionEvent.Reaches(["bob"]),
            new InstitutionEvent.RolledBack("bob", 5, 9),
            new InstitutionEvent.Counts(),
        ];

    /// <summary>A block needs a ledger's state, so Commands/ledger.txt has that event.</summary>
    public static LedgerEvent[] OfLedger =>
        [new LedgerEvent.Refused(3, "ada", Reason), new LedgerEvent.Caught("ada", []), new LedgerEvent.Overturned(2)];

    public static CertificateNews[] OfCertificate =>
        [
            new CertificateNews.Renewed(new(2030, 1, 2, 3, 4, 5, TimeSpan.FromHours(1))),
            new CertificateNews.Unusable(Reason),
            new CertificateNews.Expiring(new(2030, 1, 2, 3, 4, 5, TimeSpan.Zero)),
        ];
}
