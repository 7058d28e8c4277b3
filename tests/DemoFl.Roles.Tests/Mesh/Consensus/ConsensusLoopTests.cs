using System.Collections.Immutable;
using DemoFl.Mesh.Consensus;
using DemoFl.Mesh.Links;

namespace DemoFl.Mesh.Tests.Consensus;

public sealed class ConsensusLoopTests
{
    private static readonly TimeSpan Patience = Timeouts.Hang;

    /// <summary>An institution that leaves while it coordinates waits for its coordinator, and that one for this: it would never have left.</summary>
    [Fact]
    public async Task AgreeAsync_WhereTheLoopEnds_IsCancelledBeforeAndAfter()
    {
        using var stored = new StoredConsensus();
        using var journal = stored.Create();
        var self = new NodeId(Hash256.Of([1]));
        await using var others = new PeerNetwork(self, [], (_, _, _) => null!, _ => { }, new NodeMailbox(), TimeSpan.FromMinutes(1), TimeProvider.System);
        var rules = new ConsensusRules(self, [self], TimeSpan.FromSeconds(1), TimeSpan.FromMilliseconds(100));
        var loop = new ConsensusLoop(rules, ConsensusProgress.None, journal, others, files: null, TimeProvider.System);

        var before = loop.AgreeAsync(new Agreement.TermOpened(new Term(1)));
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => loop.RunAsync(new Deaf(), new CancellationToken(canceled: true)));
        var after = loop.AgreeAsync(new Agreement.TermOpened(new Term(2)));

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => before.WaitAsync(Patience));
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => after.WaitAsync(Patience));
    }

    private sealed class Deaf : IAgreementListener
    {
        public void Recall(ConsensusSnapshot state)
        {
        }

        public void Agreed(ConsensusSnapshot before, ConsensusSnapshot now, ImmutableArray<Agreement.RoundCommitted> rounds)
        {
        }

        public void Follows(NodeId coordinator)
        {
        }

        public void TookOffice(ConsensusSnapshot state)
        {
        }

        public void LeftOffice()
        {
        }
    }
}
