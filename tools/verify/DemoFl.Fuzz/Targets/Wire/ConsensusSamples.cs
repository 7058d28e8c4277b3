using System.Collections.Immutable;

namespace DemoFl.Fuzz;

/// <summary>What institutions say to each other to agree: every kind of message and agreement.</summary>
internal static class ConsensusSamples
{
    private static readonly Agreement.RoundCommitted Committed = new(Samples.Round, Samples.PartySet().Digest, new RoundResult(
        Hash256.Of("next"u8), Hash256.Of("moments"u8), Samples.Parties, Samples.Totals, 0.5, 1, new Judgement(0.5, 0.75))
    {
        Beside = new([1, 2]),
    });

    public static LogPosition Last { get; } = new(7, new Ballot(2));

    public static ConsensusSnapshot Snapshot { get; } = new(Last, new Term(4), Samples.Round, 3, Samples.LeaderSet(), Committed);

    /// <summary>The log behind the snapshot.</summary>
    public static ImmutableArray<LogEntry> Entries { get; } =
    [
        .. new Agreement[]
        {
            new Agreement.BallotOpened(), new Agreement.Noted(new byte[] { 1, 2, 3 }), new Agreement.TermOpened(new Term(5)), new Agreement.LeadersSeated(Samples.LeaderSet(5, replaced: 1)),
            new Agreement.RoundOpened(Samples.Round.Next), Committed with { Round = Samples.Round.Next }, Agreement.RunEnded.For("done"),
        }.Select((agreement, i) => new LogEntry(Last.Index + 1 + i, new Ballot(3), agreement)),
    ];

    public static IEnumerable<ConsensusMessage> Messages() =>
    [
        new ConsensusMessage.PreVoteRequest(new Ballot(4), Last),
        new ConsensusMessage.PreVoteReply(new Ballot(4), true),
        new ConsensusMessage.VoteRequest(new Ballot(4), Last),
        new ConsensusMessage.VoteReply(new Ballot(4), true),
        new ConsensusMessage.AppendRequest(new Ballot(4), Last, Entries, Last.Index + 2),
        new ConsensusMessage.AppendReply(new Ballot(4), false, 9, Last),
        new ConsensusMessage.InstallSnapshot(new Ballot(4), Snapshot),
        new ConsensusMessage.InstallReply(new Ballot(4), Last.Index),
        new ConsensusMessage.Learned(new Ballot(4), Last.Index) { Speaker = new DiskId(5) },
        new ConsensusMessage.Inquiry(6) { Watermark = new Watermark(Last, new DiskId(5), Last with { Index = 6 }) },
        new ConsensusMessage.Account(6, true, MemberDisks.None.With(new NodeId(Hash256.Of([1])), new DiskId(5))),
    ];
}
