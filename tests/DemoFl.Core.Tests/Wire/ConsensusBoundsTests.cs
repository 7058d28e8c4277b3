namespace DemoFl.Wire.Tests;

/// <summary>What an institution may not say to another: each refusal names the field.</summary>
public class ConsensusBoundsTests
{
    private static readonly ByteString Short = ByteString.CopyFrom(new byte[31]);

    public static IEnumerable<ITheoryDataRow> Frames
    {
        get
        {
            var data = new TheoryData<string, V1.ConsensusFrame>();
            void Add<T>(string name, Action<V1.ConsensusFrame> alter)
                where T : ConsensusMessage
            {
                var frame = Samples.ConsensusFrame<T>();
                alter(frame);
                data.Add(name, frame);
            }

            void AddRound(string name, Action<V1.AgreedRound> alter) => Add<ConsensusMessage.AppendRequest>(name, f => alter(f.AppendRequest.Entries[4].Agreement.RoundCommitted));

            Add<ConsensusMessage.VoteReply>("ballot", f => f.Ballot = ulong.MaxValue);
            Add<ConsensusMessage.PreVoteRequest>("pre_vote_request.last", f => f.PreVoteRequest.Last = null);
            Add<ConsensusMessage.VoteRequest>("vote_request.last", f => f.VoteRequest.Last = null);
            Add<ConsensusMessage.VoteRequest>("vote_request.last.index", f => f.VoteRequest.Last.Index = ulong.MaxValue);
            Add<ConsensusMessage.VoteRequest>("vote_request.last.ballot", f => f.VoteRequest.Last.Ballot = ulong.MaxValue);
            Add<ConsensusMessage.AppendRequest>("append_request.previous", f => f.AppendRequest.Previous = null);
            Add<ConsensusMessage.AppendRequest>("append_request.committed", f => f.AppendRequest.Committed = ulong.MaxValue);
            Add<ConsensusMessage.AppendRequest>(
                "append_request.entries", f => f.AppendRequest.Entries.Add(Enumerable.Repeat(f.AppendRequest.Entries[0], ConsensusLimits.MaxEntriesPerMessage)));
            Add<ConsensusMessage.AppendRequest>("entry.position", f => f.AppendRequest.Entries[0].Position = null);
            Add<ConsensusMessage.AppendRequest>("entry.agreement", f => f.AppendRequest.Entries[0].Agreement = null);
            Add<ConsensusMessage.AppendRequest>("not expected", f => f.AppendRequest.Entries[0].Agreement = new V1.Agreement());
            Add<ConsensusMessage.AppendRequest>("agreement.term_opened", f => f.AppendRequest.Entries[1].Agreement.TermOpened = ulong.MaxValue);
            Add<ConsensusMessage.AppendRequest>("agreement.round_opened", f => f.AppendRequest.Entries[2].Agreement.RoundOpened = ulong.MaxValue);
            Add<ConsensusMessage.AppendRequest>("leader_set.term", f => f.AppendRequest.Entries[3].Agreement.LeadersSeated.Term = ulong.MaxValue);
            Add<ConsensusMessage.AppendRequest>("seat.holder", f => f.AppendRequest.Entries[3].Agreement.LeadersSeated.Seats[0].Holder = Short);
            AddRound("round_committed.round", r => r.Round = ulong.MaxValue);
            AddRound("round_committed.intersection", r => r.Intersection = ByteString.Empty);
            AddRound("round_committed.model", r => r.Model = ByteString.Empty);
            AddRound("round_committed.moments", r => r.Moments = Short);
            AddRound("round_committed.parties", r => r.Parties = WireLimits.MaxParties + 1);
            AddRound("totals", r => r.Totals = null);
            AddRound("totals.loss_sum", r => r.Totals.LossSum = double.NaN);
            AddRound("round_committed.next_clip", r => r.NextClip = 0);
            AddRound("round_committed.next_clip", r => r.NextClip = 2 * WireLimits.MaxClip);
            AddRound("round_committed.quiet_rounds", r => r.QuietRounds = WireLimits.MaxQuietRounds + 1);
            AddRound("judged.accuracy", r => r.Judged.Accuracy = 1.1);
            Add<ConsensusMessage.AppendReply>("append_reply.index", f => f.AppendReply.Index = ulong.MaxValue);
            Add<ConsensusMessage.AppendReply>("append_reply.hint", f => f.AppendReply.Hint = null);
            Add<ConsensusMessage.InstallSnapshot>("snapshot.last", f => f.InstallSnapshot.Last = null);
            Add<ConsensusMessage.InstallSnapshot>("snapshot.last_term", f => f.InstallSnapshot.LastTerm = ulong.MaxValue);
            Add<ConsensusMessage.InstallSnapshot>("snapshot.last_round", f => f.InstallSnapshot.LastRound = ulong.MaxValue);
            Add<ConsensusMessage.InstallSnapshot>("snapshot.committed_rounds", f => f.InstallSnapshot.CommittedRounds = uint.MaxValue);
            Add<ConsensusMessage.InstallSnapshot>("leader_set.term", f => f.InstallSnapshot.Leaders.Term = ulong.MaxValue);
            Add<ConsensusMessage.InstallSnapshot>("round_committed.model", f => f.InstallSnapshot.Round.Model = Short);
            Add<ConsensusMessage.InstallReply>("install_reply.index", f => f.InstallReply.Index = ulong.MaxValue);
            data.Add("not expected", new V1.ConsensusFrame { Ballot = 1 });
            return data;
        }
    }

    [Theory]
    [MemberData(nameof(Frames))]
    internal void FromWire_FieldOutOfBounds_IsRefusedByName(string field, V1.ConsensusFrame frame) =>
        Assert.Contains(field, Assert.Throws<WireFormatException>(() => ConsensusMessages.FromWire(frame)).Message, StringComparison.Ordinal);
}
