namespace DemoFl.Wire.Tests;

/// <summary>Release 1 members ignore disk ids, so messages about them must be harmless without those fields.</summary>
public sealed class OlderMembersTests
{
    [Fact]
    public void Inquiry_ToRelease1_IsALateRefusalOfAPreVote()
    {
        foreach (
            var message in new ConsensusMessage[] { new ConsensusMessage.Inquiry(5), new ConsensusMessage.Account(5, true, Samples.Disks) }
        )
        {
            var frame = ConsensusMessages.ToWire(message);
            Assert.Equal(V1.ConsensusFrame.FrameOneofCase.PreVoteReply, frame.FrameCase);
            Assert.False(frame.PreVoteReply.Granted);
            Assert.Equal(0ul, frame.Ballot);
        }
    }

    /// <summary>A release that ignored the configuration would count the founders' majority.</summary>
    [Fact]
    public void Snapshot_WithAConfiguration_LacksThePositionThatEarlierReleasesRequire()
    {
        var members = new ValueList<NodeId>([new NodeId(Hash256.Of([1]))]);
        var entry = new LogEntry(1, new Ballot(2), new Agreement.Reconfigured(new(1, members, new MembershipTarget(2, members, new([7])))));
        var wire = Agreements.ToWire(ConsensusSnapshot.Empty.With(entry));
        Assert.Null(wire.Last);
        Assert.Equal(entry, Agreements.FromWire(Agreements.ToWire(entry)));
        Assert.Equal(ConsensusSnapshot.Empty.With(entry), Agreements.FromWire(wire) with { Content = default });
    }

    /// <summary>Release 1 coordinators count every matching follower towards the majority.</summary>
    [Fact]
    public void Learned_ToRelease1_AcknowledgesNothing()
    {
        var frame = ConsensusMessages.ToWire(new ConsensusMessage.Learned(new Ballot(3), 70));
        Assert.False(frame.AppendReply.Matches);
        Assert.Equal(0ul, frame.AppendReply.Index);
        Assert.Equal(0ul, frame.AppendReply.Hint.Index);
    }
}
