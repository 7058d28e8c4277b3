using FsCheck;
using FsCheck.Fluent;
using static DemoFl.Mesh.Tests.Consensus.StoredConsensus;

namespace DemoFl.Mesh.Tests.Consensus;

/// <summary>Whatever was saved, in whatever order, the next process finds what a plain model in memory has.</summary>
[Trait("Seeds", "Shifted")]
public sealed class ConsensusJournalPropertyTests
{
    /// <summary>So short that it is written anew again and again.</summary>
    private const int Bytes = 700;

    private enum Act
    {
        SaveState,
        ChangeLog,
        Compact,
        Install,
        Reopen,
    }

    [Fact]
    public void Open_AfterAnySavesSnapshotsAndRestarts_GivesWhatWasSaved()
    {
        Gen<Act> acts = Gen.Elements(Act.SaveState, Act.ChangeLog, Act.ChangeLog, Act.ChangeLog, Act.Compact, Act.Install, Act.Reopen);
        Arbitrary<(Act, int, int)[]> script = acts
            .SelectMany(act => Gen.Choose(0, 999).SelectMany(first => Gen.Choose(0, 999).Select(second => (act, first, second))))
            .ArrayOf()
            .ToArbitrary();
        Prop.ForAll(script, Holds).CheckSeeded();
    }

    private static bool Holds((Act Act, int First, int Second)[] script)
    {
        using var stored = new StoredConsensus();
        var model = new Model();
        var journal = stored.Create(Bytes);
        try
        {
            foreach (var (act, first, second) in script)
            {
                switch (act)
                {
                    case Act.SaveState:
                        model.State = new HardState(new Ballot((ulong)first), second % 2 == 0 ? null : new NodeId(Hash256.Of([(byte)second])));
                        journal.Persist(model.State, null);
                        break;
                    case Act.ChangeLog:
                        journal.Persist(model.State, model.Change(first, second));
                        break;
                    case Act.Compact:
                        journal.Save(model.Fold(model.Snapshot.Last.Index + (first % (model.Last - model.Snapshot.Last.Index + 1))), keepsLaterEntries: true);
                        break;
                    case Act.Install:
                        journal.Save(model.Fold(model.Last + 1 + (first % 3)), keepsLaterEntries: false);
                        break;
                    case Act.Reopen:
                        journal.Dispose();
                        (journal, var progress) = stored.Open(Bytes);
                        Assert.Equal(model.Text, Text(progress));
                        break;
                }
            }
        }
        finally
        {
            journal.Dispose();
        }

        return stored.Reopened() == model.Text;
    }

    private sealed class Model
    {
        private readonly SortedDictionary<long, LogEntry> _log = [];
        private long _committed;

        public HardState State { get; set; }

        public ConsensusSnapshot Snapshot { get; private set; } = ConsensusSnapshot.Empty;

        public long Last => _log.Count == 0 ? Snapshot.Last.Index : _log.Keys.Last();

        public string Text => StoredConsensus.Text(new ConsensusProgress(State, Snapshot, [.. _log.Values], _committed));

        /// <summary>Drops some of what is not committed, appends some, and commits some.</summary>
        public LogChange Change(int first, int second)
        {
            long kept = Last - (first % (Last - _committed + 1));
            LogEntry[] appended = [.. Enumerable.Range(1, second % 5).Select(i => Entry(kept + i, (ulong)first))];
            DropWhere(index => index > kept);
            foreach (var entry in appended)
            {
                _log[entry.Index] = entry;
            }

            _committed += second % (Last - _committed + 1);
            return new LogChange(kept, [.. appended], _committed);
        }

        public ConsensusSnapshot Fold(long index)
        {
            DropWhere(i => i <= index);
            Snapshot = new ConsensusSnapshot(new LogPosition(index, new Ballot(3)), new Term((ulong)index), new Round(8), (int)index, null, Committed((ulong)index));
            _committed = Math.Max(_committed, index);
            return Snapshot;
        }

        private void DropWhere(Func<long, bool> condition)
        {
            foreach (long index in _log.Keys.Where(condition).ToArray())
            {
                _log.Remove(index);
            }
        }
    }
}
