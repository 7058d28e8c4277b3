using System.Collections.Immutable;
using DemoFl.Coordinator.Sessions;

namespace DemoFl.Coordinator.Tests.Sessions;

public sealed class RoundBroadcasterTests
{
    private static readonly ImmutableArray<NodeId> Parties = [.. Enumerable.Range(1, 4).Select(Some.Node).OrderBy(n => n.Value)];

    [Fact]
    public void Tell_ANodeThatHeardTheLastRoundAndKnowsChanges_HearsOnlyThose()
    {
        var news = new RoundBroadcaster();
        Session faithful = New(1),
            late = New(3);

        news.Tell([faithful], Opened(), new Round(1), Parties);
        news.Tell([faithful, late], Opened(), new Round(1), Parties);
        news.Tell([faithful, late], Opened(), new Round(1), Parties);

        Assert.Equal([4, 0, 0], Listed(faithful));
        Assert.Equal([4, 0], Listed(late));
    }

    /// <summary>The node missed a round, so it lacks the list that the delta is based on.</summary>
    [Fact]
    public void Tell_ANodeThatMissedARound_HearsEverything()
    {
        var news = new RoundBroadcaster();
        Session session = New(1),
            other = New(2);

        news.Tell([session], Opened(), new Round(1), Parties);
        news.Tell([other], Opened(), new Round(1), Parties);
        news.Tell([session], Opened(), new Round(1), Parties);

        Assert.Equal([4, 4], Listed(session));
    }

    [Theory]
    [InlineData(4u, true)]
    [InlineData(5u, false)]
    public void Tell_ANodeThatFetchesSoManyParties_IsToldToAtFirstAndHearsChangesThen(uint from, bool fetches)
    {
        var news = new RoundBroadcaster();
        var session = New(1, from);

        news.Tell([session], Opened(), new Round(1), Parties);
        news.Tell([session], Opened(), new Round(2), Parties);

        Assert.True(session.Outbox.TryRead(out var first));
        Assert.True(session.Outbox.TryRead(out var second));
        Assert.Equal(fetches ? new PartyChanges { ToFetch = true } : news.PartiesOf(new Round(1)), first.Changes);
        Assert.Equal(new PartyChanges { SinceLast = true }, second.Changes);
    }

    [Fact]
    public void PartiesOf_Rounds_AreKeptForSomeAndNoLonger()
    {
        var news = new RoundBroadcaster();
        for (ulong round = 1; round <= RoundBroadcaster.KeptLists + 1; round++)
        {
            news.Tell([], Opened(), new Round(round), round == 2 ? Parties[..3] : Parties);
        }

        Assert.Null(news.PartiesOf(new Round(1)));
        Assert.Equal(3 * Hash256.Size, news.PartiesOf(new Round(2))!.Come.Length);
        Assert.Null(news.PartiesOf(new Round(RoundBroadcaster.KeptLists + 2)));
    }

    private static ServerFrame Opened() => new() { RoundOpened = new V1.RoundSpec { Participants = { Parties.Select(p => Field.Of(p)) } } };

    private static Session New(int node, uint? fetchesFrom = null) =>
        new(Some.Node(node), new Credentials($"node-{node}", new byte[91], default), new Incarnation(1), canLead: true)
        {
            FetchesPartiesFrom = fetchesFrom,
        };

    private static IEnumerable<int> Listed(Session session)
    {
        while (session.Outbox.TryRead(out var frame))
        {
            yield return frame.RoundOpened.Participants.Count + (frame.Changes?.Come.Length / Hash256.Size ?? 0);
        }
    }
}
