namespace DemoFl.Protocol;

/// <summary>Remembers each peer's <see cref="Watermark"/> in memory, and checks this member against the ones that peers return.</summary>
/// <remarks>
/// Only the member itself can tell: to a coordinator, a rejection after a rollback looks like a delayed one. A delayed watermark is merely
/// too low, so it raises no false alarm.
/// </remarks>
internal sealed class RollbackDetector(Election election, ReplicatedLog log)
{
    private readonly Dictionary<NodeId, Watermark> _peers = [];

    public Watermark? WatermarkOf(NodeId peer) => _peers.GetValueOrDefault(peer);

    /// <summary>Raises the sender's watermark. Members persist before they send, so a message proves what is on their disk.</summary>
    public void Record(NodeId from, ConsensusMessage message)
    {
        long length = message switch
        {
            ConsensusMessage.AppendRequest m => m.Previous.Index + m.Entries.Length,
            ConsensusMessage.AppendReply { Matches: true } m => m.Index,
            ConsensusMessage.InstallReply m => m.Index,
            ConsensusMessage.Learned m => m.Index,
            _ => 0,
        };
        if (length > 0 && message.Speaker is { } disk)
        {
            var shown = new LogPosition(length, message.Ballot);
            var known = WatermarkOf(from) ?? new Watermark(shown, disk, shown);
            _peers[from] = new Watermark(Later(known.Highest, shown), disk, known.Disk == disk ? Later(known.OnDisk, shown) : shown);
        }
    }

    /// <summary>The log length that this member once confirmed, if the message proves that it has less now; otherwise null.</summary>
    public long? Lost(ConsensusMessage message, DiskRegistration self)
    {
        if (message.Watermark is not { } mark)
        {
            return null;
        }

        if (self.Counts && IsBehind(mark.Highest, message))
        {
            return mark.Highest.Index;
        }

        if (self.Disk == mark.Disk && IsBehind(mark.OnDisk, message))
        {
            return mark.OnDisk.Index;
        }

        return null;
    }

    private static LogPosition Later(LogPosition one, LogPosition other) => one.IsUpToDateWith(other) ? one : other;

    /// <summary>Within a Raft term, confirmed entries are never dropped. A later term may replace those that were not committed.</summary>
    private bool IsBehind(LogPosition mark, ConsensusMessage message) =>
        election.State.Ballot < mark.Ballot
        || (election.State.Ballot == mark.Ballot && (log.Last.Index < mark.Index || Diverges(mark, message)));

    /// <summary>An old log can be long enough, but end with entries that the coordinator has since replaced.</summary>
    private bool Diverges(LogPosition mark, ConsensusMessage message) =>
        message is ConsensusMessage.AppendRequest { Previous: var previous }
        && message.Ballot == mark.Ballot
        && previous.Index > log.Committed
        && previous.Index <= mark.Index
        && !log.Has(previous);
}
