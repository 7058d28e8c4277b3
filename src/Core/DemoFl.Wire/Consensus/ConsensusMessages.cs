using DemoFl.Protocol;
using Frame = DemoFl.V1.ConsensusFrame;

namespace DemoFl.Wire;

/// <summary>What institutions say to each other to agree, to and from frames.</summary>
internal static class ConsensusMessages
{
    /// <summary>The frame of a message.</summary>
    public static Frame ToWire(ConsensusMessage message)
    {
        var frame = message switch
        {
            ConsensusMessage.PreVoteRequest m => new Frame { PreVoteRequest = new V1.VoteRequest { Last = Agreements.ToWire(m.Last) } },
            ConsensusMessage.PreVoteReply m => new Frame { PreVoteReply = new V1.VoteReply { Granted = m.Granted } },
            ConsensusMessage.VoteRequest m => new Frame { VoteRequest = new V1.VoteRequest { Last = Agreements.ToWire(m.Last) } },
            ConsensusMessage.VoteReply m => new Frame { VoteReply = new V1.VoteReply { Granted = m.Granted } },
            ConsensusMessage.AppendRequest m => new Frame
            {
                AppendRequest = new V1.AppendRequest
                {
                    Previous = Agreements.ToWire(m.Previous), Entries = { m.Entries.Select(Agreements.ToWire) }, Committed = (ulong)m.Committed,
                },
            },
            ConsensusMessage.AppendReply m => new Frame
            {
                AppendReply = new V1.AppendReply { Matches = m.Matches, Index = (ulong)m.Index, Hint = Agreements.ToWire(m.Hint) },
            },
            ConsensusMessage.InstallSnapshot m => new Frame { InstallSnapshot = Agreements.ToWire(m.Snapshot) },
            ConsensusMessage.InstallReply m => new Frame { InstallReply = new V1.InstallReply { Index = (ulong)m.Index } },
            ConsensusMessage.Learned m => new Frame { AppendReply = new V1.AppendReply { Learned = (ulong)m.Index, Hint = new V1.LogPosition() } },
            ConsensusMessage.TimeoutNow => new Frame { TimeoutNow = true },
            ConsensusMessage.Inquiry m => new Frame { PreVoteReply = new V1.VoteReply { Inquiry = new V1.Inquiry { Number = m.Number } } },
            ConsensusMessage.Account m => new Frame
            {
                PreVoteReply = new V1.VoteReply { Account = new V1.Account { Number = m.Number, HasBegun = m.HasBegun, Disks = { Agreements.ToWire(m.Disks) } } },
            },
            _ => throw new ArgumentException($"No frame for {message.GetType().Name}.", nameof(message)),
        };
        (frame.Ballot, frame.Speaker) = (message.Ballot.Value, message.Speaker is { } disk ? new V1.DiskNumber { Value = disk.Value } : null);
        frame.Watermark = message.Watermark is not { } mark ? null : new V1.Watermark
        {
            Highest = Agreements.ToWire(mark.Highest), Disk = mark.Disk.Value, OnDisk = Agreements.ToWire(mark.OnDisk),
        };
        return frame;
    }

    /// <summary>What a frame says.</summary>
    /// <exception cref="WireFormatException">Malformed, or beyond a limit.</exception>
    public static ConsensusMessage FromWire(Frame frame) =>
        Content(frame, Field.Ballot(frame.Ballot, "ballot")) with
        {
            Speaker = frame.Speaker is { } disk ? new DiskId(disk.Value) : null,
            Watermark = frame.Watermark is { } mark ? FromWire(mark) : null,
        };

    private static Watermark FromWire(V1.Watermark mark) => new(
        Agreements.FromWire(mark.Highest, "watermark.highest"), new DiskId(mark.Disk), Agreements.FromWire(mark.OnDisk, "watermark.on_disk"));

    private static ConsensusMessage Content(Frame frame, Ballot ballot)
    {
        return frame.FrameCase switch
        {
            Frame.FrameOneofCase.PreVoteRequest => new ConsensusMessage.PreVoteRequest(ballot, Agreements.FromWire(frame.PreVoteRequest.Last, "pre_vote_request.last")),
            Frame.FrameOneofCase.PreVoteReply when frame.PreVoteReply.Inquiry is { } m => new ConsensusMessage.Inquiry(m.Number),
            Frame.FrameOneofCase.PreVoteReply when frame.PreVoteReply.Account is { } m => new ConsensusMessage.Account(m.Number, m.HasBegun, Agreements.FromWire(m.Disks, "account.disks")),
            Frame.FrameOneofCase.PreVoteReply => new ConsensusMessage.PreVoteReply(ballot, frame.PreVoteReply.Granted),
            Frame.FrameOneofCase.VoteRequest => new ConsensusMessage.VoteRequest(ballot, Agreements.FromWire(frame.VoteRequest.Last, "vote_request.last")),
            Frame.FrameOneofCase.VoteReply => new ConsensusMessage.VoteReply(ballot, frame.VoteReply.Granted),
            Frame.FrameOneofCase.AppendRequest => new ConsensusMessage.AppendRequest(
                ballot, Agreements.FromWire(frame.AppendRequest.Previous, "append_request.previous"),
                Field.List(frame.AppendRequest.Entries, "append_request.entries", ConsensusLimits.MaxEntriesPerMessage, Agreements.FromWire),
                Field.Index(frame.AppendRequest.Committed, "append_request.committed")),
            Frame.FrameOneofCase.AppendReply when frame.AppendReply.HasLearned => new ConsensusMessage.Learned(ballot, Field.Index(frame.AppendReply.Learned, "append_reply.learned")),
            Frame.FrameOneofCase.AppendReply => new ConsensusMessage.AppendReply(
                ballot, frame.AppendReply.Matches, Field.Index(frame.AppendReply.Index, "append_reply.index"),
                Agreements.FromWire(frame.AppendReply.Hint, "append_reply.hint")),
            Frame.FrameOneofCase.InstallSnapshot => new ConsensusMessage.InstallSnapshot(ballot, Agreements.FromWire(frame.InstallSnapshot)),
            Frame.FrameOneofCase.InstallReply => new ConsensusMessage.InstallReply(ballot, Field.Index(frame.InstallReply.Index, "install_reply.index")),
            Frame.FrameOneofCase.TimeoutNow => new ConsensusMessage.TimeoutNow(ballot),
            _ => throw new WireFormatException($"A consensus frame of kind {frame.FrameCase} is not expected here."),
        };
    }
}
