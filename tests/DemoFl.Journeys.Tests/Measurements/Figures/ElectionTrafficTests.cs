using DemoFl.Measurements.Figures.Elections;
using DemoFl.V1;
using Google.Protobuf;

namespace DemoFl.Measurements.Tests.Figures;

[Long]
public class ElectionTrafficTests
{
    private readonly ElectionTraffic _traffic = new();
    private readonly object _call = new();

    /// <summary>An election whose number nobody used may have come before, and other things are said at the same time.</summary>
    [Fact]
    public void Hear_WordsOfSeveralElections_AreCountedInTheirOwn()
    {
        Hear(new ServerFrame { ElectionOpened = new ElectionOpened { Term = 1 } });
        Hear(new ServerFrame { ElectionOpened = new ElectionOpened { Term = 2 } });
        Hear(new ServerFrame { LeadersAnnounced = new LeadersAnnounced { Leaders = new LeaderSet { Term = 2 } } });
        Hear(new ServerFrame { RoundOpened = new RoundSpec() });
        Hear(new NodeFrame { Voted = new Voted { Term = 2 } });
        Hear(new Word { Passage = PassageOf(new PeerFrame { Candidacy = new Candidacy { Term = 2 } }) });
        Hear(new Word { Passage = PassageOf(new PeerFrame { Candidacy = new Candidacy { Term = 2 } }, refused: true) });
        Hear(new Word { Passage = PassageOf(new PeerFrame { Sealed = new Sealed { Term = 2 } }) });
        Hear(new Word { Standing = new Standing() });

        Assert.Equal([1, 1, 0, 2], Messages(2));
        Assert.Equal([0, 0, 0, 1], Messages(1));
    }

    /// <summary>A heartbeat is a request without entries, and its answer names the last entry once more.</summary>
    [Fact]
    public void Hear_HeartbeatsBesideEntries_AreNotOfTheElection()
    {
        var seated = new Agreement { LeadersSeated = new LeaderSet { Term = 2 } };
        Hear(Asking(index: 7, new Agreement { TermOpened = 2 }));
        Hear(Answering(7));
        Hear(Asking(index: 8, seated));
        Hear(Asking(index: 8, seated));
        Hear(new Word { Consensus = new ConsensusFrame { AppendRequest = new AppendRequest { Previous = new LogPosition { Index = 8 } } } });
        Hear(Answering(8));
        Hear(Answering(8));
        _traffic.Hear(new object(), Answering(8), 10);
        Hear(Answering(6));

        Assert.Equal([0, 0, 6, 0], Messages(2));
        Assert.Equal(60, _traffic.Of(2, ElectionWord.Agreement).Bytes);
    }

    private static Passage PassageOf(PeerFrame frame, bool refused = false) => new() { Content = frame.ToByteString(), Refused = refused };

    private static Word Asking(ulong index, Agreement agreement) => new()
    {
        Consensus = new ConsensusFrame { AppendRequest = new AppendRequest { Entries = { new LogEntry { Position = new LogPosition { Index = index }, Agreement = agreement } } } },
    };

    private static Word Answering(ulong index) => new() { Consensus = new ConsensusFrame { AppendReply = new AppendReply { Matches = true, Index = index } } };

    private void Hear(IMessage message) => _traffic.Hear(_call, message, 10);

    private int[] Messages(ulong term) => [.. Enum.GetValues<ElectionWord>().Select(word => _traffic.Of(term, word).Messages)];
}
