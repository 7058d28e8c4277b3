using DemoFl.Mesh.Consensus;
using static DemoFl.Mesh.Tests.Consensus.StoredConsensus;

namespace DemoFl.Mesh.Tests.Consensus;

public sealed class ConsensusJournalTests : IDisposable
{
    private static readonly HardState State = new(new Ballot(3), new NodeId(Hash256.Of([9])));

    private readonly StoredConsensus _stored = new();

    public void Dispose() => _stored.Dispose();

    [Fact]
    public void Open_AfterCreate_BeginsWithNothing()
    {
        _stored.Create().Dispose();
        Assert.Equal(Text(ConsensusProgress.None), _stored.Reopened());
    }

    [Fact]
    public void Create_Each_HasADiskOfItsOwnAndDoesNotCount()
    {
        _stored.Create().Dispose();
        using var another = new StoredConsensus();
        another.Create().Dispose();
        var (journal, progress) = _stored.Open();
        journal.Dispose();
        Assert.NotEqual(DiskId.Unnumbered, progress.Disk);
        var (other, others) = another.Open();
        other.Dispose();
        Assert.NotEqual(progress.Disk, others.Disk);
        Assert.Null(progress.State.Disks);
    }

    /// <summary>Written once, and kept by every state that follows.</summary>
    [Fact]
    public void Persist_DisksThatCount_AreKept()
    {
        var disks = MemberDisks.None.With(new NodeId(Hash256.Of([1])), new DiskId(7));
        using (var journal = _stored.Create(bytes: 2000))
        {
            journal.Persist(State with { Disks = disks }, null);
            long written = new FileInfo(_stored.Path).Length;
            journal.Persist(State with { Ballot = new Ballot(4), Disks = disks }, null);
            Assert.InRange(new FileInfo(_stored.Path).Length - written, 1, 70);
            journal.Save(ConsensusSnapshot.Empty with { Last = new LogPosition(2, new Ballot(1)), Disks = disks }, keepsLaterEntries: false);
        }

        var (again, progress) = _stored.Open();
        again.Dispose();
        Assert.Equal(disks, progress.State.Disks);
        Assert.Equal(disks, progress.Snapshot.Disks);
    }

    [Fact]
    public void Open_JournalOfRelease1_Counts()
    {
        _stored.CreateAsRelease1();
        var (journal, progress) = _stored.Open();
        journal.Dispose();
        var self = new NodeId(Hash256.Of([1]));
        Assert.True(new ConsensusMachine(new ConsensusRules(self, [self], TimeSpan.FromSeconds(1), TimeSpan.FromMilliseconds(100)), progress, 1, TimeSpan.Zero).Counts);
    }

    [Fact]
    public void Persist_BehindASnapshot_DropsWhatIsNotKept()
    {
        using (var journal = _stored.Create())
        {
            journal.Persist(State, new LogChange(0, [Entry(1, 1), Entry(2, 1), Entry(3, 1), Entry(4, 1)], 2));
            journal.Save(ConsensusSnapshot.Empty with { Last = new LogPosition(2, new Ballot(1)), Leaders = Leaders(), Round = Committed(1) }, keepsLaterEntries: true);
            journal.Persist(State with { Vote = null }, new LogChange(3, [Entry(4, 3)], 3));
        }

        var expected = new ConsensusProgress(
            State with { Vote = null }, ConsensusSnapshot.Empty with { Last = new LogPosition(2, new Ballot(1)), Leaders = Leaders(), Round = Committed(1) },
            [Entry(3, 1), Entry(4, 3)], 3);
        Assert.Equal(Text(expected), _stored.Reopened());
    }

    [Fact]
    public void Open_AfterACrashWhileItWasWrittenAnew_GoesOnFromTheOldOne()
    {
        using (var journal = _stored.Create())
        {
            journal.Persist(State, null);
        }

        File.WriteAllBytes(_stored.Path + ".tmp", [1, 2, 3]);
        Assert.Equal(Text(ConsensusProgress.None with { State = State }), _stored.Reopened());
        Assert.False(File.Exists(_stored.Path + ".tmp"));
    }

    /// <summary>An election may be lost a thousand times while nothing is agreed: states alone fill a journal.</summary>
    [Fact]
    public void Persist_ManyStates_KeepsTheFileShort()
    {
        using (var journal = _stored.Create(bytes: 2000))
        {
            journal.Persist(State, new LogChange(0, [Entry(1, 1)], 0));
            for (ulong ballot = 4; ballot <= 500; ballot++)
            {
                journal.Persist(new HardState(new Ballot(ballot), null), null);
                Assert.InRange(new FileInfo(_stored.Path).Length, 1, 2100);
            }
        }

        Assert.Equal(Text(new ConsensusProgress(new HardState(new Ballot(500), null), ConsensusSnapshot.Empty, [Entry(1, 1)])), _stored.Reopened());
    }

    /// <summary>A log that is long by itself is no reason to write all of it with every ballot.</summary>
    [Fact]
    public void Persist_BehindALongLog_Appends()
    {
        using var journal = _stored.Create(bytes: 100);
        journal.Persist(State, new LogChange(0, [.. Enumerable.Range(1, 50).Select(i => Entry(i, 1))], 0));
        long length = new FileInfo(_stored.Path).Length;
        journal.Persist(State, null);
        journal.Persist(State, null);
        Assert.True(new FileInfo(_stored.Path).Length > length);
    }

    /// <summary>More entries than a record takes.</summary>
    [Fact]
    public void Save_WithALongLogBehindIt_KeepsAllOfIt()
    {
        const int Count = (2 * ConsensusLimits.MaxEntriesPerMessage) + 10;
        using (var journal = _stored.Create())
        {
            for (int i = 0; i < Count; i += 10)
            {
                journal.Persist(State, new LogChange(i, [.. Enumerable.Range(i + 1, Math.Min(10, Count - i)).Select(n => Entry(n, 1))], i));
            }

            journal.Save(ConsensusSnapshot.Empty with { Last = new LogPosition(1, new Ballot(1)) }, keepsLaterEntries: true);
        }

        var (reopened, progress) = _stored.Open();
        reopened.Dispose();
        Assert.Equal((State, 2, Count, Count / 10 * 10), (progress.State, progress.Entries[0].Index, progress.Entries[^1].Index, (int)progress.Committed));
    }

    [Fact]
    public void Persist_OfWhatDoesNotFit_WritesNothing()
    {
        using var journal = _stored.Create();
        byte[] before = File.ReadAllBytes(_stored.Path);
        Assert.Throws<ArgumentException>(() => journal.Persist(State, new LogChange(1, [], 0)));
        Assert.Throws<ArgumentException>(() => journal.Save(ConsensusSnapshot.Empty with { Last = new LogPosition(1, new Ballot(1)) }, keepsLaterEntries: true));
        Assert.Equal(before, File.ReadAllBytes(_stored.Path));
        journal.Persist(State, null);
    }

    [Theory]
    [InlineData(78, StoredConsensus.Job)]
    [InlineData(77, "model=mlp parties=5")]
    public void Open_OfAnotherRunOrJob_IsRefusedWithBoth(int run, string job)
    {
        _stored.Create().Dispose();
        string message = Assert.Throws<InvalidDataException>(() => ConsensusJournal.Open(_stored.Path, new RunId((UInt128)run), job)).Message;
        Assert.Contains($"there: {Run}, {StoredConsensus.Job}", message, StringComparison.Ordinal);
        Assert.Contains($"here:  {new RunId((UInt128)run)}, {job}", message, StringComparison.Ordinal);
        Assert.Contains("name another folder", message, StringComparison.Ordinal);

        // And let go of.
        _stored.Reopened();
    }

    /// <summary>What a kill in the middle of a save leaves: its state and its log change are there together, or neither is.</summary>
    [Fact]
    public void Open_TornWithinTheSaveThatHadNotReturned_GivesTheStateBefore()
    {
        byte[] mark, whole;
        long before;
        using (var journal = _stored.Create())
        {
            journal.Persist(State, new LogChange(0, [Entry(1, 1), Entry(2, 1)], 1));
            (before, mark) = (new FileInfo(_stored.Path).Length, File.ReadAllBytes(_stored.MarkPath));
            journal.Persist(State with { Vote = null }, new LogChange(1, [Entry(2, 3), Entry(3, 3)], 2));
            whole = File.ReadAllBytes(_stored.Path);
        }

        string expected = Text(new ConsensusProgress(State, ConsensusSnapshot.Empty, [Entry(1, 1), Entry(2, 1)], 1));
        for (int length = (int)before; length < whole.Length; length++)
        {
            File.WriteAllBytes(_stored.Path, whole[..length]);
            File.WriteAllBytes(_stored.MarkPath, mark);
            Assert.Equal(expected, _stored.Reopened());
        }
    }

    /// <summary>Others were told of what is missing.</summary>
    [Fact]
    public void Open_CutToAnyLengthOrWithAnyByteChanged_IsRefused()
    {
        using (var journal = _stored.Create())
        {
            journal.Persist(State, new LogChange(0, [Entry(1, 1), Entry(2, 1)], 1));
            journal.Save(ConsensusSnapshot.Empty with { Last = new LogPosition(1, new Ballot(1)) }, keepsLaterEntries: true);
            journal.Persist(State with { Vote = null }, null);
        }

        byte[] whole = File.ReadAllBytes(_stored.Path);
        byte[] mark = File.ReadAllBytes(_stored.MarkPath);
        for (int at = 0; at < whole.Length; at++)
        {
            byte[] flipped = [.. whole];
            flipped[at] ^= 0x20;
            foreach (byte[] damaged in new[] { whole[..at], flipped })
            {
                File.WriteAllBytes(_stored.Path, damaged);
                File.WriteAllBytes(_stored.MarkPath, mark);
                Assert.Contains(_stored.Path, Assert.Throws<InvalidDataException>(() => _stored.Reopened()).Message, StringComparison.Ordinal);
            }
        }
    }

    private static LeaderSet Leaders() => ((Agreement.LeadersSeated)Entry(3, 1).Agreement).Leaders;
}
