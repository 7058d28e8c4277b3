using DemoFl.Mesh.Consensus;

namespace DemoFl.Fuzz;

/// <summary>
/// The records of an institution's consensus journal whose checksums are right: what they say is refused, or is the same once it is written anew, and a machine
/// goes on from it.
/// </summary>
internal sealed class ConsensusRecordsTarget() : Target("consensus-records", InputForm.ProtobufStream)
{
    private static readonly SavedConsensus Saved = new(new ConsensusProgress(
        new HardState(new Ballot(3), Samples.Node(1)), ConsensusSamples.Snapshot, ConsensusSamples.Entries, ConsensusSamples.Last.Index + 1));

    private static readonly ConsensusRules Rules =
        new(Samples.Node(0), [Samples.Node(0), Samples.Node(1), Samples.Node(2)], TimeSpan.FromSeconds(1), TimeSpan.FromMilliseconds(100));

    public override IEnumerable<byte[]> Seeds() =>
    [
        Framing.Join(ConsensusRecords.Of(Saved).Select(r => r.ToByteArray())),
        Framing.Join([
            ConsensusRecords.Of(default, disks: null, new LogChange(0, [new LogEntry(1, new Ballot(1), new Agreement.BallotOpened())], 0)).ToByteArray(),
            ConsensusRecords.Of(Saved.State, disks: null, new LogChange(0, [], 0)).ToByteArray(),
        ]),
    ];

    public override string Read(byte[] input)
    {
        V1.JournalRecord[] records;
        try
        {
            records = [.. Framing.Split(input).Select(m => Messages.Parse(V1.JournalRecord.Parser, m))];
        }
        catch (WireFormatException e)
        {
            // The journal says this of its file: another target.
            throw new InvalidDataException(e.Message, e);
        }

        var saved = Replay(records);
        V1.JournalRecord[] anew = [.. ConsensusRecords.Of(saved)];
        BrokenPromiseException.Unless(anew.SequenceEqual(ConsensusRecords.Of(Replay(anew))), "a journal that is written anew says something else");
        new ConsensusMachine(Rules, saved.Progress, 1, TimeSpan.Zero).Step(new ConsensusInput.Tick(), TimeSpan.FromMinutes(1), []);
        return $"{saved.State.Vote is null} {Shape.Order((ulong)saved.Entries.Count)} {saved.Snapshot.Round is null} {saved.Committed > saved.Snapshot.Last.Index}";
    }

    public override bool IsRefusal(Exception e) => e is InvalidDataException;

    private static SavedConsensus Replay(V1.JournalRecord[] records) =>
        ConsensusRecords.Replay([JournalRecords.Samples[0], .. records], "consensus", Samples.Run, JournalRecords.Job);
}
