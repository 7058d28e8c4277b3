using DemoFl.Mesh.Consensus;
using DemoFl.Wire;

namespace DemoFl.Mesh.Tests.Consensus;

/// <summary>A consensus journal in a folder of its own, and what it says.</summary>
internal sealed class StoredConsensus : IDisposable
{
    public const string Job = "model=softmax parties=5";

    public static readonly RunId Run = new(77);

    private readonly TemporaryFolder _folder = TemporaryFolder.InMemory();

    public string Path => _folder["consensus"];

    public string MarkPath => Path + ".mark";

    /// <summary>An entry whose content follows from its place.</summary>
    public static LogEntry Entry(long index, ulong ballot) => new(index, new Ballot(ballot), (index % 5) switch
    {
        0 => new Agreement.BallotOpened(),
        1 => new Agreement.TermOpened(new Term((ulong)index)),
        2 => new Agreement.RoundOpened(new Round((ulong)index)),
        3 => new Agreement.LeadersSeated(new LeaderSet(
            Run, new Term((ulong)index), [new Seat(new Slot(0), new NodeId(Hash256.Of([1])), new Incarnation(5), new Term((ulong)index))])),
        _ => Committed((ulong)index),
    });

    public static Agreement.RoundCommitted Committed(ulong round) => new(new Round(round), Hash256.Of([2]), new RoundResult(
        Hash256.Of([3]), round % 2 == 0 ? Hash256.Of([4]) : null, 5, new RoundTotals(600, 1, 0.5, 20, 30), 0.25, 4, new Judgement(0.5, double.NaN)));

    /// <summary>All of it as text: the equality of records leaves out what is in lists.</summary>
    public static string Text(ConsensusProgress progress) =>
        $"{progress.State}\n{progress.Snapshot}\ncommitted up to {progress.Committed}\n{string.Join('\n', progress.Entries)}";

    public ConsensusJournal Create(long bytes = ConsensusJournal.DefaultBytes) => ConsensusJournal.Create(Path, Creation(), bytes);

    /// <summary>As it wrote them, without the number of a disk.</summary>
    public void CreateAsRelease1() => DemoFl.Coordinator.Storage.Journal.Create(Path, Creation()).Dispose();

    public (ConsensusJournal Journal, ConsensusProgress Progress) Open(long bytes = ConsensusJournal.DefaultBytes) => ConsensusJournal.Open(Path, Run, Job, bytes);

    /// <summary>What a process would find that starts now.</summary>
    public string Reopened()
    {
        var (journal, progress) = Open();
        journal.Dispose();
        return Text(progress);
    }

    public void Dispose() => _folder.Dispose();

    private static V1.JournalRecord Creation() => new()
    {
        RunCreated = new V1.RunCreated { SchemaVersion = 1, Run = Field.Of(Run), Job = Job, ModelHash = Field.Of(Hash256.Of([0])), Clip = 0.5 },
    };
}
