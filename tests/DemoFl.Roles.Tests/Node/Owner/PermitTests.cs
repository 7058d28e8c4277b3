using DemoFl.Consent;

namespace DemoFl.Node.Tests.Owner;

public sealed class PermitTests : FolderTests
{
    private static readonly RoundSpec Order = Some.Spec(layout: Layout.Masked) with { HasChecksum = true };
    private static readonly RecordNote Note = RecordNote.Vector(Order, RecordNote.Coordinator, byteLength: 8);
    private static readonly ExactAnswer Answer = new([1]);

    [Fact]
    public void ForAnswer_RoundThatThePolicyRefuses_GivesNone()
    {
        var gate = new AnswerGate(new OwnerRules(new OwnerPolicy { Trains = false }), record: null, spending: null);

        var refusal = Assert.Throws<NoAnswerException>(() => Permit.ForAnswer(gate, Order, leaders: null, Answer));
        Assert.Equal("its owner's policy (training)", refusal.Message);
    }

    [Fact]
    public void ForSum_RoundThatNoLeaderAccepts_GivesNone()
    {
        var withoutChecksum = Order with { HasChecksum = false };

        Assert.Throws<NoAnswerException>(() => Permit.ForSum(AnswerGate.WithoutOwner, withoutChecksum, Attempt.First, 3, 8));
    }

    [Fact]
    public void Require_AnotherPayloadRunOrRound_Throws()
    {
        var permit = Permit.ForAnswer(AnswerGate.WithoutOwner, Order, leaders: null, Answer);

        permit.Require(Payload.Charged, Order.Run, Order.Round);
        Assert.Throws<InvalidOperationException>(() => permit.Require(Payload.Vector, Order.Run, Order.Round));
        Assert.Throws<InvalidOperationException>(() => permit.Require(Payload.Charged, run: default, Order.Round));
        Assert.Throws<InvalidOperationException>(() => permit.Require(Payload.Charged, Order.Run, new Round(Order.Round.Value + 1)));
    }

    [Fact]
    public void ForDecline_LogThatCannotBeWritten_PermitsOnlyAFixedReason()
    {
        const string Reason = "the cohort has too few persons";
        using var folder = OwnerFolder.Take(Folder.Path, "alice");
        var chain = RecordChain.Open(folder.Path, TimeProvider.System, maxBytes: 1);
        using var record = OwnerRecord.Open(chain, "alice");
        var gate = new AnswerGate(rules: null, record, spending: null);

        var recorded = Permit.ForDecline(gate, Order.Run, Order.Round, Reason);
        // Each line begins a file, and a folder is in the way of the third.
        Directory.CreateDirectory(Path.Combine(folder.Path, "000003.jsonl"));
        var unrecorded = Permit.ForDecline(gate, Order.Run, Order.Round, Reason);

        Assert.Equal([Reason, DropReasons.Unrecorded], [recorded.Reason, unrecorded.Reason]);
        Assert.Equal(Reason, RecordReader.Read(folder.Path).Lines.Single(line => line.Event == LogKind.Refusal).Text(LogField.Told));
    }

    [Fact]
    public void ForVector_AfterARefusalAndForAReplacementLeader_CountsOneRound()
    {
        using var folder = OwnerFolder.Take(Folder.Path, "alice");
        using var record = OwnerRecord.Open(folder, "alice");
        var rounds = new RoundBudget(folder);
        string? stop = null;
        var gate = new AnswerGate(new OwnerRules(new OwnerPolicy(), rounds), record, spending: null) { StopOf = _ => stop };
        var permit = Permit.ForAnswer(gate, Order, leaders: null, Answer);

        stop = "paused";
        Assert.Throws<NoAnswerException>(() => permit.ForVector(Order, Note));
        stop = null;
        permit.ForVector(Order, Note);
        permit.ForVector(Order, Note).Require(Payload.Vector, Order.Run, Order.Round);

        Assert.Equal(1, rounds.Used.Total);
        Assert.Equal(2, RecordReader.Read(folder.Path).Lines.Count(line => line.Event == LogKind.Vector));
    }
}
