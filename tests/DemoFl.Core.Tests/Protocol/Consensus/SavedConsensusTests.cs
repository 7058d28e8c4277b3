using static DemoFl.Protocol.Tests.InstitutionUnderTest;

namespace DemoFl.Protocol.Tests.Consensus;

/// <summary>What a disk holds after each of the two effects that write to it.</summary>
public class SavedConsensusTests
{
    private static readonly HardState State = new(new Ballot(4), Some.Node(2));

    [Fact]
    public void Persist_Change_DropsWhatIsNotKeptAndAppends()
    {
        var saved = new SavedConsensus(Disk([1, 1, 2, 2]));
        saved.Persist(State, new LogChange(2, Entries(3, 3), 2));
        saved.Persist(State, null);
        Assert.Equal((State, 3, 2), (saved.State, saved.Last, saved.Committed));
        Assert.Equal([At(1, 1), At(2, 1), At(3, 3)], saved.Entries.Select(e => e.Position));
    }

    [Fact]
    public void Save_Snapshot_KeepsLaterEntriesOrNone()
    {
        var saved = new SavedConsensus(Disk([1, 1, 2, 2]) with { Committed = 3 });
        saved.Save(Snapshot(2, 1), keepsLaterEntries: true);
        Assert.Equal([At(3, 2), At(4, 2)], saved.Entries.Select(e => e.Position));
        Assert.Equal((4, 3), (saved.Last, saved.Committed));

        // Indices count on behind a snapshot.
        saved.Persist(State, new LogChange(3, Entries(4, 5), 3));
        Assert.Equal([At(3, 2), At(4, 5)], saved.Entries.Select(e => e.Position));

        saved.Save(Snapshot(9, 3), keepsLaterEntries: false);
        Assert.Equal((0, 9, 9), (saved.Entries.Count, saved.Last, saved.Committed));
    }

    [Fact]
    public void Change_ThatDoesNotFit_ThrowsAndChangesNothing()
    {
        var saved = new SavedConsensus(Disk([1, 1, 1, 1]) with { Committed = 3 });
        saved.Save(Snapshot(2, 1), keepsLaterEntries: true);
        Assert.All((LogChange[])[new(2, [], 3), new(5, [], 3), new(4, Entries(6, 1), 3), new(3, Entries(4, 1), 5)],
            change => Assert.Throws<ArgumentException>(() => saved.Persist(State, change)));
        Assert.Throws<ArgumentException>(() => saved.Save(Snapshot(1, 1), keepsLaterEntries: true));
        Assert.Throws<ArgumentException>(() => saved.Save(Snapshot(5, 1), keepsLaterEntries: true));
        Assert.Throws<ArgumentException>(() => saved.Save(Snapshot(2, 1), keepsLaterEntries: false));
        Assert.Equal((Disk([1]).State, At(2, 1), 4, 3), (saved.State, saved.Snapshot.Last, saved.Last, saved.Committed));
    }
}
