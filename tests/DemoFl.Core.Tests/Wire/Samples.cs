using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Text;

namespace DemoFl.Wire.Tests;

/// <summary>At least one message of every kind, with no field at its default, and a signature that any change breaks.</summary>
internal static class Samples
{
    public static readonly RunId Run = new(UInt128.MaxValue - 5);

    public static readonly LeaderSet Leaders = new(Run, new Term(7), [
        new Seat(new Slot(0), Node(1), new Incarnation(11), new Term(5)), new Seat(new Slot(1), Node(2), new Incarnation(UInt128.MaxValue), new Term(7))]);

    public static readonly RoundSpec Spec = new(
        Run, new Round(42), Hash("model"), Layout.Rotating, new EncodingRules(16, 0.25, 2000, 12, 0.125, 8) { IsRotated = true },
        new TrainingPlan("mlp:128", 101770, 2, 64, 0.05, 0.9, 1e-4, ulong.MaxValue, 0.25, new ServerStep(ServerMethod.Adam, 0.02, 0.8, 0.95, 1e-3), TrainingStage.Means), [Node(1), Node(2), Node(3)], 3,
        TimeSpan.FromMilliseconds(1500), TimeSpan.FromMilliseconds(700));

    public static readonly RoundDetails Details = new(RoundPurpose.Update, 5, 9, 2)
    {
        IsExact = true, Limits = new([-RoundDetails.MaxLimit, RoundDetails.MaxLimit]), Config = """{"α":3}""", Metrics = new(["dice"]),
    };

    public static readonly RoundTotals Totals = new(600, 1, 0.5, 20, 30)
    {
        Classified = 25, Source = MetricSource.Validation, Metrics = new([new MetricSum("dice", -1.5, 4)]),
        AccuracyRemainder = -0.25, IsAsReceived = true,
    };

    public static readonly TrainingHistory History = new(IsExact: true)
    {
        Limits = Details.Limits, ModelRound = new Round(41), IsEvaluation = true, CanValidate = true, ValidatesInTraining = true,
        Measured = new Judgement(0.5, double.NaN) { Score = 0, IsValidation = true }, MeasuredRound = new Round(40),
        Best = new Judgement(0.25, 75), BestIndex = 3, RoundsSinceBest = 2,
    };

    public static readonly PartySet Parties = new([new Contribution(Node(1), Hash("n1")), new Contribution(Node(2), Hash("n2"))]);

    public static readonly Credentials Credentials = new("hospital-α", new byte[] { 1, 2, 3 }, new byte[] { 4, 5 });

    public static readonly SignedOffer Offer = new(
        new KeyOffer(
            Run, new Term(7), new Slot(1), Node(2), new Incarnation(3), new Round(43), new byte[] { 4, 9, 9 }
        ) { EncapsulationKey = new byte[] { 5, 5 } },
        Credentials,
        new byte[] { 6 });

    public static readonly SignedAnswer Answer = new(
        new KeyAnswer(Hash("offer"), Node(3), new Incarnation(4), new byte[] { 4, 8, 8 }) { Ciphertext = new byte[] { 3, 1 } }, Credentials, new byte[] { 7 });

    public static readonly SignedDigest Digest = new(
        new Slot(1), new RoundDigest(Run, new Term(7), new Round(42), new Attempt(2), Hash("spec"), Hash("leaders"), Hash("b")), new byte[] { 8, 8 });

    public static readonly SignedReplacement Agreement = new(
        new Slot(1), new Replacement(Run, new Round(42), new Term(8), new Slot(2), Node(4), new Incarnation(5), Hash("offer"), Hash("next")), new byte[] { 9 });

    public static readonly ServerMessage.Beat Beat = new(ulong.MaxValue - 1);

    public static readonly NodeMessage.BeatAnswered BeatAnswered = new(ulong.MaxValue - 2);

    public static readonly ImmutableArray<ServerMessage> FromServer =
    [
        new ServerMessage.ElectionOpened(new Term(7), TimeSpan.FromMilliseconds(500), 3),
        new ServerMessage.ElectionOpened(new Term(7), TimeSpan.FromMilliseconds(500), 3, ByVotes: true),
        new ServerMessage.ElectionOpened(new Term(7), TimeSpan.FromMilliseconds(500), 3, ByVotes: true, Barred: true),
        new ServerMessage.LeadersAnnounced(Leaders, new Round(12)),
        new ServerMessage.OffersPublished(new Term(7), [Offer, Offer]),
        new ServerMessage.RoundOpened(Spec),
        new ServerMessage.RoundOpened(Spec with { Path = ReleasePath.Immediate }),
        new ServerMessage.RoundOpened(Spec with { CodeTerms = Hash256.Of([7]) }),
        new ServerMessage.RoundOpened(Spec with { Details = Details }),
        new ServerMessage.Paused(new Round(42), new Term(8), new Slot(2)),
        new ServerMessage.SlotOffered(new Round(42), Leaders),
        new ServerMessage.ReplacementAsked(new Round(42), Leaders, Offer),
        new ServerMessage.Replaced(new Round(42), Leaders, Offer, [Agreement, Agreement]),
        new ServerMessage.HoldingsAsked(new Round(42), new Attempt(2), Parties),
        new ServerMessage.HoldingsAsked(new Round(42), new Attempt(2), Parties, ByLeaders: true),
        new ServerMessage.IntersectionProposed(new Round(42), new Attempt(2), Parties),
        new ServerMessage.PartiesFixed(new Round(42)),
        new ServerMessage.SitesInvited(new([new NodeId(Hash256.Of([1])), new NodeId(Hash256.Of([2]))])),
        new ServerMessage.PartyExposed(BySampling: true),
        new ServerMessage.PartiesExpected(new Round(42), [Node(1), Node(2)]),
        new ServerMessage.ReleaseAsked(new Round(42), new Attempt(2)),
        new ServerMessage.RoundCommitted(new Round(42), Hash("next"), 2, new RoundTotals(600, 1, 0.5, 20, 30)),
        new ServerMessage.RoundCommitted(new Round(42), Hash("next"), 2, Totals),
        new ServerMessage.RoundAborted(new Round(42), "a leader was lost"),
        new ServerMessage.RunFinished(true, "20 rounds committed"),
        new ServerMessage.RunSuspended("stopped on request"),
    ];

    public static readonly ImmutableArray<NodeMessage> FromNode =
    [
        new NodeMessage.Recommendation(new Term(7)),
        new NodeMessage.Voted(new Term(7), [Node(2), Node(1)]),
        new NodeMessage.OfferMade(Offer),
        new NodeMessage.KeysEstablished(new Term(7)),
        new NodeMessage.VectorDelivered(new Round(42), Hash("n1")),
        new NodeMessage.Declined(new Round(42), "k_min is 2, below this node's floor of 3"),
        new NodeMessage.HoldingsReported(new Round(42), new Attempt(2), [Node(1), Node(2)]),
        new NodeMessage.DigestsReported(new Round(42), new Attempt(2), [Digest, Digest]),
        new NodeMessage.DigestSigned(Digest),
        new NodeMessage.LeaderRefused(new Round(42), "no"),
        new NodeMessage.ReplacementAgreed(new Round(42), Agreement),
        new NodeMessage.Resealed(new Round(42), new Term(8)),
        new NodeMessage.Availability("its trainer cannot be reached"),
        new NodeMessage.Availability(null),
        new NodeMessage.Ready(new Round(42)),
        new NodeMessage.HeldOutSeen(),
        new NodeMessage.HolderSilent(new Round(42), new Slot(2)),
    ];

    public static readonly ImmutableArray<PeerMessage> FromPeer =
    [
        new PeerMessage.Confirm(),
        new PeerMessage.Confirm { Nonce = new Nonce(Hash256.Of([1])) },
        new PeerMessage.Announcement(new Round(42), new Nonce(Hash("nonce")), Hash("spec"), Hash("leaders")),
        new PeerMessage.Acknowledgement(new Round(42), Vector: false),
        new PeerMessage.Acknowledgement(new Round(42), Vector: true),
        new PeerMessage.DigestShare(Digest),
        new PeerMessage.Affirmation(new Round(42), new Term(8), Hash("next")),
        new PeerMessage.AffirmationReceipt(new Round(42), new Term(8)),
        new PeerMessage.HoldingsShare(new Round(42), new Attempt(2), Hash("b0"), [Node(1), Node(2)]),
    ];

    public static readonly ImmutableArray<Agreement> Agreed =
    [
        new Agreement.BallotOpened(),
        new Agreement.TermOpened(new Term(8)),
        new Agreement.RoundOpened(new Round(43)),
        new Agreement.LeadersSeated(Leaders),
        new Agreement.RoundCommitted(new Round(42), Hash("b"), new RoundResult(
            Hash("next"), Hash("moments"), 3, new RoundTotals(600, 1, 0.5, 20, 30), 0.25, 4, new Judgement(double.NaN, 0.75))),
        new Agreement.RoundCommitted(new Round(43), Hash("b"), new RoundResult(Hash("next"), null, 3, new RoundTotals(600, 1, 0.5, 20, 30), 0.25, 4, null)
        {
            Beside = new([1, 2]),
        }),
        new Agreement.Noted(new byte[] { 1, 2, 3 }),
        new Agreement.DiskAdmitted(Node(1), new DiskId(3)),
        new Agreement.Reconfigured(new Configuration(2, new([Node(1)]), new MembershipTarget(3, new([Node(1), Node(2)]), new([7])))),
        new Agreement.RunEnded(Hash("done")),
        new Agreement.PartiesRecorded(
            new PartyRecord(new([new RecordedParty(Node(1), "north") { Group = 1, Cell = 2, EvaluationCell = 3 }])) { IsFixed = true }),
    ];

    public static readonly MemberDisks Disks = MemberDisks.None.With(Node(1), new DiskId(3)).With(Node(2), new DiskId(4));

    public static readonly ImmutableArray<ConsensusMessage> FromInstitution =
    [
        new ConsensusMessage.PreVoteRequest(new Ballot(9), new LogPosition(70, new Ballot(8))),
        new ConsensusMessage.PreVoteReply(new Ballot(9), true),
        new ConsensusMessage.VoteRequest(new Ballot(9), new LogPosition(70, new Ballot(8))),
        new ConsensusMessage.VoteReply(new Ballot(9), true),
        new ConsensusMessage.AppendRequest(
            new Ballot(9), new LogPosition(70, new Ballot(8)), [.. Agreed.Select((a, i) => new LogEntry(71 + i, new Ballot(9), a))], 68),
        new ConsensusMessage.AppendReply(new Ballot(9), false, 70, new LogPosition(60, new Ballot(7))),
        new ConsensusMessage.InstallSnapshot(new Ballot(9), ConsensusSnapshot.Empty with { Disks = Disks }),
        new ConsensusMessage.InstallSnapshot(new Ballot(9), new ConsensusSnapshot(
            new LogPosition(70, new Ballot(8)), new Term(8), new Round(43), 40, Leaders, (Agreement.RoundCommitted)Agreed[4])
        {
            Parties = new PartyRecord(new([new RecordedParty(Node(2), "south")])) { IsSampledIndividually = true },
        }),
        new ConsensusMessage.InstallReply(new Ballot(9), 70),
        new ConsensusMessage.Learned(new Ballot(9), 70) { Speaker = new DiskId(ulong.MaxValue) },
        new ConsensusMessage.TimeoutNow(new Ballot(9)),
        new ConsensusMessage.Inquiry(4) { Watermark = new Watermark(new(7, new Ballot(3)), new DiskId(5), new(6, new Ballot(2))) },
        new ConsensusMessage.Inquiry(5) { Speaker = DiskId.Unnumbered },
        new ConsensusMessage.Account(5, true, Disks),
    ];

    /// <summary>Where the messages of <see cref="FromPeer"/> are sealed.</summary>
    public static SealContext Sealed(SealedKind kind) => new(
        Run, SealContext.BelongsToRound(kind) ? default : new Term(8), new Round(42), new Attempt(2), Node(1), Node(2), new Slot(1), kind);

    public static NodeId Node(int i) => new(Hash($"node {i}"));

    public static Hash256 Hash(string text) => Hash256.Of(Encoding.UTF8.GetBytes(text));

    /// <summary>Stands for the coordinator's key: a hash of domain and statement.</summary>
    public static byte[] Sign(string domain, ReadOnlySpan<byte> statement) => SHA256.HashData([.. Encoding.UTF8.GetBytes(domain), 0, .. statement]);

    public static bool Verify(string domain, byte[] statement, ReadOnlyMemory<byte> signature) =>
        signature.Span.SequenceEqual(Sign(domain, statement));

    public static V1.ServerFrame Frame<T>()
        where T : ServerMessage => ServerFrames.ToWire(FromServer.OfType<T>().First(), Run, Sign);

    public static V1.NodeFrame NodeFrame<T>()
        where T : NodeMessage => NodeFrames.ToWire(FromNode.OfType<T>().First());

    public static V1.ConsensusFrame ConsensusFrame<T>()
        where T : ConsensusMessage => ConsensusMessages.ToWire(FromInstitution.OfType<T>().Last());
}
