using System.Security.Cryptography;
using DemoFl.Coordinator.Storage;
using DemoFl.Wire;

namespace DemoFl.Mesh.Consensus;

/// <summary>
/// What an institution must never forget of its agreement with others: its ballot, its vote and its log, as <see cref="ConsensusEffect.Persist"/> and
/// <see cref="ConsensusEffect.SaveSnapshot"/> ask for them. An exception of either means that nothing may be sent that depends on it: the process must stop.
/// One call at a time.
/// </summary>
/// <remarks>
/// With an older copy of this file a member may vote twice in a ballot, unless a peer's <see cref="Watermark"/> exposes the copy first.
/// Without the file it begins anew, on another disk as far as the others
/// are concerned, and does not count until they have admitted it.
/// </remarks>
internal sealed class ConsensusJournal : IDisposable
{
    /// <summary>A longer journal is written anew: 1 MiB, which takes some thousand rounds.</summary>
    public const long DefaultBytes = 1024 * 1024;

    private readonly Journal _journal;
    private readonly V1.JournalRecord _created;
    private readonly SavedConsensus _saved;
    private readonly long _bytes;
    private long _tooLong;

    private ConsensusJournal(Journal journal, V1.JournalRecord created, SavedConsensus saved, long bytes) =>
        (_journal, _created, _saved, _bytes, _tooLong) = (journal, created, saved, bytes, bytes);

    /// <summary>What a machine begins with that goes on from here.</summary>
    public ConsensusProgress Progress => _saved.Progress;

    /// <summary>Begins one, on a disk with a number of its own.</summary>
    /// <param name="path">The file; others beside it begin with its name.</param>
    /// <param name="created">A <see cref="V1.RunCreated"/>; gets the number.</param>
    /// <param name="bytes">Beyond this length it is written anew.</param>
    /// <exception cref="InvalidDataException">The record is another.</exception>
    /// <exception cref="IOException">The file exists already, or cannot be written.</exception>
    public static ConsensusJournal Create(string path, V1.JournalRecord created, long bytes = DefaultBytes)
    {
        var run = Journal.CreationIn([created], path);
        while (run.Disk == DiskId.Unnumbered.Value)
        {
            run.Disk = BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong)));
        }

        return new ConsensusJournal(Journal.Create(path, created), created, new SavedConsensus(ConsensusProgress.None with { Disk = new DiskId(run.Disk) }), bytes);
    }

    /// <summary>Goes on with the one that is there, or begins one.</summary>
    /// <inheritdoc cref="Open" path="/exception"/>
    public static (ConsensusJournal Journal, ConsensusProgress Progress) OpenOrCreate(string path, V1.RunCreated created)
    {
        if (File.Exists(path))
        {
            return Open(path, Field.Run(created.Run, "run"), created.Job);
        }

        var begun = Create(path, new V1.JournalRecord { RunCreated = created });
        return (begun, begun.Progress);
    }

    /// <summary>Goes on with one, from exactly what was saved last.</summary>
    /// <exception cref="InvalidDataException">It is damaged or shorter than it was, or belongs to another run or job.</exception>
    /// <exception cref="IOException">There is none, another process has it, or it cannot be read.</exception>
    public static (ConsensusJournal Journal, ConsensusProgress Progress) Open(string path, RunId run, string job, long bytes = DefaultBytes)
    {
        var (journal, records) = Journal.Open(path);
        try
        {
            var saved = ConsensusRecords.Replay(records, path, run, job);

            // A crash may have left a new one half written.
            File.Delete(path + ".tmp");
            return (new ConsensusJournal(journal, records[0], saved, bytes), saved.Progress);
        }
        catch
        {
            journal.Dispose();
            throw;
        }
    }

    /// <summary>Durable when it returns: both the state and the change of the log, or after a crash neither.</summary>
    /// <exception cref="ArgumentException">The change is not one of this log; nothing was written.</exception>
    /// <exception cref="IOException">The disk failed.</exception>
    public void Persist(HardState state, LogChange? change)
    {
        var disks = state.Disks == _saved.State.Disks ? null : state.Disks;
        _saved.Persist(state, change);
        _journal.Append(ConsensusRecords.Of(state, disks, change));
        if (_journal.Length > _tooLong)
        {
            WriteAnew();
        }
    }

    /// <summary>Puts the snapshot in the place of the log up to it, or of all of the log, in one step. Durable when it returns.</summary>
    /// <exception cref="ArgumentException">It goes back, or keeps what is not there; nothing was written.</exception>
    /// <exception cref="IOException">The disk failed.</exception>
    public void Save(ConsensusSnapshot snapshot, bool keepsLaterEntries)
    {
        _saved.Save(snapshot, keepsLaterEntries);
        WriteAnew();
    }

    /// <summary>Stores the commit index, which otherwise waits for the next change of the log.</summary>
    internal void Commit(long index)
    {
        if (index > _saved.Committed)
        {
            Persist(_saved.State, new LogChange(_saved.Last, [], index));
        }
    }

    /// <summary>Replaces the disk id, atomically and durably.</summary>
    internal void Renumber(DiskId disk)
    {
        (_created.RunCreated.Disk, _saved.Disk) = (disk.Value, disk);
        WriteAnew();
    }

    /// <summary>Replaces the run id and the founders of a cluster, atomically and durably.</summary>
    internal void Refound(RunId run, Google.Protobuf.ByteString founders)
    {
        (_created.RunCreated.Run, _created.RunCreated.Founders) = (Field.Of(run), founders);
        WriteAnew();
    }

    /// <inheritdoc/>
    public void Dispose() => _journal.Dispose();

    private void WriteAnew()
    {
        _journal.Rewrite([_created, .. ConsensusRecords.Of(_saved)]);

        // A log that is long by itself must not be written anew with every entry.
        _tooLong = Math.Max(_bytes, 2 * _journal.Length);
    }
}
