using DemoFl.Coordinator.Storage;
using DemoFl.Wire;
using Google.Protobuf;

namespace DemoFl.Mesh.Consensus;

/// <summary>The records of a <see cref="ConsensusJournal"/>, and what they come to.</summary>
internal static class ConsensusRecords
{
    /// <summary>State and log change in one record: both are there after a crash, or neither.</summary>
    /// <param name="state">As it is now.</param>
    /// <param name="disks">Those that count, where they are others than before.</param>
    /// <param name="change">How the log changes, or null.</param>
    public static V1.JournalRecord Of(HardState state, MemberDisks? disks, LogChange? change) => new()
    {
        ConsensusSaved = new V1.ConsensusSaved
        {
            Disks = { Agreements.ToWire(disks ?? MemberDisks.None) },
            Ballot = state.Ballot.Value, Vote = state.Vote is { } vote ? Field.Of(vote) : ByteString.Empty,
            Log = change is null ? null : new V1.LogChange
            {
                KeptUpTo = (ulong)change.KeptUpTo, Appended = { change.Appended.Select(Agreements.ToWire) }, Committed = (ulong)change.Committed,
            },
        },
    };

    /// <summary>The fewest records from which the same follows.</summary>
    public static IEnumerable<V1.JournalRecord> Of(SavedConsensus saved)
    {
        yield return new V1.JournalRecord { ConsensusSnapshot = Agreements.ToWire(saved.Snapshot) };
        long last = saved.Snapshot.Last.Index;
        foreach (var entries in saved.Entries.Chunk(ConsensusLimits.MaxEntriesPerMessage))
        {
            yield return Of(saved.State, disks: null, new LogChange(last, [.. entries], Math.Min(saved.Committed, entries[^1].Index)));
            last = entries[^1].Index;
        }

        yield return Of(saved.State, saved.State.Disks, null);
    }

    /// <summary>The journal read from its beginning.</summary>
    /// <exception cref="InvalidDataException">It belongs to another run or job, or holds what no institution writes.</exception>
    public static SavedConsensus Replay(IReadOnlyList<V1.JournalRecord> records, string path, RunId run, string job)
    {
        var created = Journal.CreationIn(records, path);
        try
        {
            var there = Field.Run(created.Run, "run");
            if (there != run || created.Job != job)
            {
                throw new InvalidDataException(
                    $"{path} belongs to another run.\n  there: {there}, {created.Job}\n  here:  {run}, {job}\nResume with the original settings, or name another folder.");
            }

            var saved = new SavedConsensus(ConsensusProgress.None with { Disk = new DiskId(created.Disk) });
            foreach (var record in records.Skip(1))
            {
                Take(record, saved, path);
            }

            return saved;
        }
        catch (Exception e) when (e is WireFormatException or ArgumentException)
        {
            throw new InvalidDataException($"{path} holds a record that no institution writes: {e.Message}", e);
        }
    }

    private static void Take(V1.JournalRecord record, SavedConsensus saved, string path)
    {
        switch (record.RecordCase)
        {
            case V1.JournalRecord.RecordOneofCase.ConsensusSaved:
                saved.Persist(StateIn(record.ConsensusSaved, saved.State.Disks), ChangeIn(record.ConsensusSaved.Log));
                break;
            case V1.JournalRecord.RecordOneofCase.ConsensusSnapshot:
                saved.Save(Agreements.FromWire(record.ConsensusSnapshot), keepsLaterEntries: false);
                break;
            default:
                throw new InvalidDataException($"{path} holds a record of another kind of journal, or of a later program's ({record.RecordCase}).");
        }
    }

    private static HardState StateIn(V1.ConsensusSaved saved, MemberDisks? before) =>
        new(Field.Ballot(saved.Ballot, "ballot"), saved.Vote.IsEmpty ? null : Field.Node(saved.Vote, "vote"))
        {
            Disks = saved.Disks.Count == 0 ? before : Agreements.FromWire(saved.Disks, "disks"),
        };

    private static LogChange? ChangeIn(V1.LogChange? log) => log is null ? null : new LogChange(
        Field.Index(log.KeptUpTo, "log.kept_up_to"), Field.List(log.Appended, "log.appended", ConsensusLimits.MaxEntriesPerMessage, Agreements.FromWire),
        Field.Index(log.Committed, "log.committed"));
}
