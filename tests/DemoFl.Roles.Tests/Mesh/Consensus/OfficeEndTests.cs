using System.Collections.Immutable;
using DemoFl.Mesh.Consensus;
using DemoFl.Mesh.Links;
using DemoFl.Mesh.Tests.Links;
using DemoFl.Node.Connections;
using DemoFl.Wire;
using Microsoft.Extensions.Logging.Abstractions;

namespace DemoFl.Mesh.Tests.Consensus;

/// <summary>A loop beside one peer that says yes to everything, and another that only speaks, by the test.</summary>
[Slow]
public sealed class OfficeEndTests : IDisposable, IAgreementListener
{
    private static readonly TimeSpan ElectionTimeout = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan Patience = Timeouts.Hang;

    private readonly StoredConsensus _stored = new();
    private readonly TaskCompletionSource _inOffice = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource<bool> _leftOffice = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile Task _proposal = new TaskCompletionSource().Task;

    /// <summary>Who coordinates must know that it does so no more before it hears that what it proposed is nobody's concern: that is no reason to end.</summary>
    [Fact]
    public async Task AgreeAsync_WhenAnotherCoordinates_IsGivenUpAfterTheOffice()
    {
        var self = new NodeId(Hash256.Of([1]));
        await using var voter = await Hearer.StartAsync("voter");
        await using var rival = await Hearer.StartAsync("rival");
        await using var others = new PeerNetwork(
            self, [voter.Peer, rival.Peer],
            (peer, standing, changed) => new PeerLink(
                peer, new ServerConnection(peer.Address, tlsAuthority: null), new V1.Greeting(), standing, changed, beat: Patience, TimeProvider.System, NullLogger.Instance),
            _ => { }, new NodeMailbox(), Patience, TimeProvider.System);
        others.Start();
        using var journal = _stored.Create();
        var rules = new ConsensusRules(self, [self, voter.Peer.Id, rival.Peer.Id], ElectionTimeout, ElectionTimeout / 5);
        var loop = new ConsensusLoop(rules, ConsensusProgress.None, journal, others, null!, TimeProvider.System);
        using var stop = new CancellationTokenSource();
        var running = loop.RunAsync(this, stop.Token);

        for (var answered = new HashSet<V1.Word>(ReferenceEqualityComparer.Instance); !_inOffice.Task.IsCompleted;)
        {
            var asked = await voter.Words.WhenAsync<V1.Word>(w => w.Consensus is not null && !answered.Contains(w));
            answered.Add(asked);
            if (YesTo(ConsensusMessages.FromWire(asked.Consensus)) is { } yes)
            {
                await loop.HearAsync(voter.Peer.Id, yes);
            }
        }

        _proposal = loop.AgreeAsync(new Agreement.TermOpened(new Term(1)));
        await loop.HearAsync(rival.Peer.Id, new ConsensusMessage.VoteRequest(new Ballot(100), default));

        Assert.False(await _leftOffice.Task.WaitAsync(Patience), "The proposal was given up first.");
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => _proposal.WaitAsync(Patience));
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => running.WaitAsync(Patience));
    }

    public void Dispose() => _stored.Dispose();

    void IAgreementListener.Recall(ConsensusSnapshot state)
    {
    }

    void IAgreementListener.Agreed(ConsensusSnapshot before, ConsensusSnapshot now, ImmutableArray<Agreement.RoundCommitted> rounds)
    {
    }

    void IAgreementListener.Follows(NodeId coordinator)
    {
    }

    void IAgreementListener.TookOffice(ConsensusSnapshot state) => _inOffice.TrySetResult();

    void IAgreementListener.LeftOffice()
    {
        // Its continuations run elsewhere: only this tells which came first.
        _leftOffice.TrySetResult(SpinWait.SpinUntil(() => _proposal.IsCompleted, TimeSpan.FromMilliseconds(500)));
    }

    private static ConsensusMessage? YesTo(ConsensusMessage asked) => asked switch
    {
        ConsensusMessage.PreVoteRequest m => new ConsensusMessage.PreVoteReply(m.Ballot, Granted: true),
        ConsensusMessage.VoteRequest m => new ConsensusMessage.VoteReply(m.Ballot, Granted: true),
        ConsensusMessage.AppendRequest m => new ConsensusMessage.AppendReply(m.Ballot, Matches: true, m.Previous.Index + m.Entries.Length),
        _ => null,
    };
}
