using DemoFl.Institution.Ledgers;
using DemoFl.Ledger;

namespace DemoFl.Institution.Tests.Ledgers;

/// <summary>Three institutions choose the same terms.</summary>
public sealed class AdaptiveVoteTests
{
    private static readonly LedgerTerms Earlier = new()
    {
        Holders = [new("a", []), new("b", []), new("c", [])],
        Columns = 1,
        Classes = 2,
    };
    private static readonly LedgerTerms Adaptive = Earlier with { RateSchedule = LearningRateSchedule.Adaptive };
    private static readonly uint Waiting = new AdaptiveVote(Adaptive, Earlier).Announcement;

    private readonly AdaptiveVote _vote = new(Adaptive, Earlier);

    [Fact]
    public void Hear_AllPeers_WaitsUntilEachHasHeardAll()
    {
        Assert.Null(_vote.Hear([Waiting], TimeSpan.Zero));
        Assert.Null(_vote.Hear([Waiting, Waiting], AdaptiveVote.Patience));
        Assert.Same(Adaptive, _vote.Hear([_vote.Announcement, _vote.Announcement], AdaptiveVote.Patience));
    }

    [Fact]
    public void Hear_OnlyAQuorum_BeginsWithTheEarlierTermsAfterAWait()
    {
        Assert.Null(_vote.Hear([], TimeSpan.Zero));
        Assert.Null(_vote.Hear([Waiting], AdaptiveVote.Patience));
        Assert.Same(Earlier, _vote.Hear([Waiting], 2 * AdaptiveVote.Patience));
    }

    [Fact]
    public void Hear_EarlierReleaseOrOtherTerms_ChoosesTheEarlierTerms()
    {
        Assert.Same(Earlier, _vote.Hear([0], TimeSpan.Zero));
        Assert.Same(Earlier, _vote.Hear([new AdaptiveVote(Adaptive with { Clip = 3 }, Earlier).Announcement], TimeSpan.Zero));
    }
}
