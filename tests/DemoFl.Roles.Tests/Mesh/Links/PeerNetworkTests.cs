using DemoFl.Mesh.Links;
using DemoFl.Mesh.Models;
using DemoFl.Node.Connections;
using DemoFl.V1;
using DemoFl.Wire;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace DemoFl.Mesh.Tests.Links;

[Slow]
public sealed class PeerNetworkTests
{
    /// <summary>
    /// Broadcasting every reachability change at once overloads a large mesh, which breaks links and causes more broadcasts.
    /// </summary>
    [Fact]
    public async Task Change_OfWhomItReaches_IsToldAtTheNextBeatAndNotBefore()
    {
        await using var one = await Hearer.StartAsync("one");
        await using var other = await Hearer.StartAsync("other");
        await using var others = new PeerNetwork(
            default,
            [one.Peer, other.Peer],
            LinkTo(TimeSpan.FromMinutes(1)),
            _ => { },
            new NodeMailbox(),
            TimeSpan.FromMinutes(1),
            TimeProvider.System
        );
        others.Start();
        await one.Words.WhenAsync<Word>(IsStanding);
        await other.Words.WhenAsync<Word>(IsStanding);
        others.Finish();

        foreach (var hearer in new[] { one, other })
        {
            await hearer.Words.WhenAsync<Word>(w => w.Standing is { Finished: true });
            Assert.Equal(2, hearer.Words.All.Count(IsStanding));
        }

        static bool IsStanding(Word word) => word.WordCase == Word.WordOneofCase.Standing;
    }

    /// <summary>Otherwise the fetch would block for half a minute while other peers have the content.</summary>
    [Fact]
    public async Task Fetch_FromOneThatHasFallenSilent_EndsWithItsConnection()
    {
        await using var one = await Hearer.StartAsync("one");
        await using var others = new PeerNetwork(
            default,
            [one.Peer],
            LinkTo(TimeSpan.FromMilliseconds(250)),
            _ => { },
            new NodeMailbox(),
            TimeSpan.FromMinutes(1),
            TimeProvider.System
        );
        others.Start();
        while (others.Reached.Count == 0)
        {
            await Task.Yield();
        }

        var fetching = PeerFetch.FetchBlobAsync(others, one.Peer.Id, Hash256.Of([]), 1, CancellationToken.None);
        var failure = await Assert.ThrowsAnyAsync<Exception>(() => fetching);

        bool hasTimedOut = failure is Grpc.Core.RpcException { StatusCode: Grpc.Core.StatusCode.DeadlineExceeded };
        Assert.False(hasTimedOut, $"The fetch waited for its own timeout of {TimedStreams.Patience}.");
    }

    [Fact]
    public async Task Link_ToOneThatStatesNoVersion_StaysDownAndNamesTheUpgrade()
    {
        await using var one = await Hearer.StartAsync("one");
        one.StatesVersion = false;
        var log = new LogBook(LogLevel.Error);
        var connection = new ServerConnection(one.Peer.Address, tlsAuthority: null);
        var beat = TimeSpan.FromMinutes(1);
        var logger = log.CreateLogger("");
        await using var link = new PeerLink(one.Peer, connection, new(), () => new(), _ => { }, beat, TimeProvider.System, logger);

        link.Start();

        var line = await log.Lines.WhenAsync<LogLine>(_ => true);
        Assert.Contains("one states none. Upgrade DemoFl at one", line.Text, StringComparison.Ordinal);
        Assert.False(link.IsUp);
        Assert.True(link.IsOutdated);
    }

    private static Func<Peer, Func<Standing>, Action<PeerLink>, PeerLink> LinkTo(TimeSpan beat) =>
        (peer, standing, changed) =>
            new PeerLink(
                peer,
                new ServerConnection(peer.Address, tlsAuthority: null),
                new Greeting(),
                standing,
                changed,
                beat,
                TimeProvider.System,
                NullLogger.Instance
            );
}
