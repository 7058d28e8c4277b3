using System.Collections.Immutable;

namespace DemoFl.Protocol;

/// <summary>
/// The log behind its snapshot, what of it is committed, and what of it the disk does not have yet. Never drops what is committed but by compacting it.
/// </summary>
internal sealed class ReplicatedLog
{
    private readonly List<LogEntry> _entries;
    private long _unchangedUpTo;
    private long _onDisk;
    private LogEntry? _reconfigured;

    /// <exception cref="ArgumentException">The entries leave gaps, or end before what is committed.</exception>
    public ReplicatedLog(ConsensusProgress progress)
    {
        LogEntry.RequireNoGaps(progress.Snapshot.Last.Index, progress.Entries);
        (Snapshot, _entries, Committed) = (progress.Snapshot, [.. progress.Entries], Math.Max(progress.Snapshot.Last.Index, progress.Committed));
        _unchangedUpTo = _onDisk = Last.Index;
        FindConfiguration();
        if (Committed > Last.Index)
        {
            throw new ArgumentException($"The log ends at {Last.Index} and was committed up to {Committed}.", nameof(progress));
        }
    }

    public ConsensusSnapshot Snapshot { get; private set; }

    /// <summary>The highest index known to be committed.</summary>
    public long Committed { get; private set; }

    public LogPosition Last => _entries.Count > 0 ? _entries[^1].Position : Snapshot.Last;

    /// <summary>The latest configuration, committed or not; null before the first.</summary>
    public Configuration? Configuration => (_reconfigured?.Agreement as Agreement.Reconfigured)?.Configuration ?? Snapshot.Configuration;

    /// <summary>The index of its entry, or 0 if only the snapshot has it.</summary>
    public long ConfigurationIndex => _reconfigured?.Index ?? 0;

    /// <summary>Whether the latest configuration is not known to be committed.</summary>
    public bool IsReconfiguring => ConfigurationIndex > Committed;

    /// <summary>From the snapshot's last index to the log's.</summary>
    public Ballot BallotAt(long index) => index == Snapshot.Last.Index ? Snapshot.Last.Ballot : this[index].Ballot;

    public LogEntry this[long index] => _entries[checked((int)(index - Snapshot.Last.Index - 1))];

    public bool Has(LogPosition position) =>
        position.Index >= Snapshot.Last.Index && position.Index <= Last.Index && BallotAt(position.Index) == position.Ballot;

    /// <summary>All entries from <paramref name="first"/> on, which is behind the snapshot.</summary>
    public ImmutableArray<LogEntry> From(long first) => [.. _entries.Skip(checked((int)(first - Snapshot.Last.Index - 1)))];

    /// <summary>At most <paramref name="count"/> of them, and no more than fit into a message.</summary>
    public ImmutableArray<LogEntry> From(long first, int count)
    {
        int bytes = 0;
        return [.. _entries.Skip(checked((int)(first - Snapshot.Last.Index - 1))).Take(count).TakeWhile((e, i) => (bytes += VariableBytes(e)) <= Agreement.Noted.MaxBytes || i == 0)];
    }

    public LogEntry Append(Ballot ballot, Agreement agreement)
    {
        var entry = new LogEntry(Last.Index + 1, ballot, agreement);
        Add(entry);
        return entry;
    }

    /// <summary>
    /// Takes entries that follow a position that this log has (figure 2, AppendEntries rules 3 and 4). Only a conflict drops what is behind it: entries that
    /// are there already may be an old message's, and the log may have gone on since.
    /// </summary>
    public void Merge(ImmutableArray<LogEntry> entries)
    {
        foreach (var entry in entries.Where(e => !Has(e.Position)))
        {
            DropFrom(entry.Index);
            Add(entry);
        }
    }

    public void Commit(long index) => Committed = Math.Max(Committed, index);

    /// <summary>
    /// The last index up to which this log could agree with one that has something else, or nothing, behind <paramref name="position"/>: no later than it,
    /// and of no later ballot.
    /// </summary>
    public long CouldAgreeUpTo(LogPosition position)
    {
        long index = Math.Min(position.Index, Last.Index);
        while (index > Snapshot.Last.Index && BallotAt(index) > position.Ballot)
        {
            index--;
        }

        return index;
    }

    /// <summary>Takes a snapshot that reaches beyond what is committed here; keeps what follows it if the logs agree there (figure 13, rule 6).</summary>
    public ConsensusEffect.SaveSnapshot Install(ConsensusSnapshot snapshot)
    {
        bool keepsLater = Has(snapshot.Last);
        _entries.RemoveRange(0, keepsLater ? (int)(snapshot.Last.Index - Snapshot.Last.Index) : _entries.Count);
        Snapshot = snapshot;
        Committed = snapshot.Last.Index;
        FindConfiguration();
        _unchangedUpTo = _onDisk = Last.Index;
        return new ConsensusEffect.SaveSnapshot(snapshot, keepsLater);
    }

    /// <summary>Once more than <paramref name="limit"/> committed entries are kept, leaves half of them, for followers that are a little behind.</summary>
    public ConsensusEffect.SaveSnapshot? CompactBeyond(int limit, Func<ReadOnlyMemory<byte>, IEnumerable<Agreement.Noted>, ReadOnlyMemory<byte>>? fold)
    {
        if (Committed - Snapshot.Last.Index <= limit)
        {
            return null;
        }

        int folded = (int)(Committed - Snapshot.Last.Index) - (limit / 2);
        var content = fold?.Invoke(Snapshot.Content, _entries.Take(folded).Select(e => e.Agreement).OfType<Agreement.Noted>()) ?? default;
        Snapshot = _entries.Take(folded).Aggregate(Snapshot, (snapshot, entry) => snapshot.With(entry)) with { Content = content };
        _entries.RemoveRange(0, folded);
        return new ConsensusEffect.SaveSnapshot(Snapshot, KeepsLaterEntries: true);
    }

    /// <summary>How the disk's log differs from this one, or null; once.</summary>
    public LogChange? TakeChange()
    {
        if (_unchangedUpTo == _onDisk && _onDisk == Last.Index)
        {
            return null;
        }

        var change = new LogChange(_unchangedUpTo, From(_unchangedUpTo + 1), Committed);
        _unchangedUpTo = _onDisk = Last.Index;
        return change;
    }

    private void Add(LogEntry entry)
    {
        _entries.Add(entry);
        _reconfigured = entry.Agreement is Agreement.Reconfigured ? entry : _reconfigured;
    }

    private void FindConfiguration() => _reconfigured = _entries.FindLast(e => e.Agreement is Agreement.Reconfigured);

    private void DropFrom(long index)
    {
        if (index <= Committed)
        {
            throw new InvalidOperationException($"Entry {index} is committed and was to be replaced.");
        }

        if (index <= Last.Index)
        {
            _entries.RemoveRange((int)(index - Snapshot.Last.Index - 1), (int)(Last.Index - index + 1));
            _unchangedUpTo = Math.Min(_unchangedUpTo, index - 1);
            FindConfiguration();
        }
    }

    private static int VariableBytes(LogEntry entry) => entry.Agreement switch
    {
        Agreement.Noted noted => noted.Content.Length,
        Agreement.RoundCommitted { Result: var result } => (sizeof(short) * (result.History?.Limits.Count ?? 0)) + result.Beside.Count,
        Agreement.Reconfigured m => m.Configuration.Target.Content.Count,
        _ => 0,
    };
}
