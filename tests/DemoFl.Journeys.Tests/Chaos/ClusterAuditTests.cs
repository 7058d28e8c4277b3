using System.Buffers.Binary;
using DemoFl.Chaos.Oracle;
using DemoFl.Chaos.Training;
using DemoFl.Protocol;
using DemoFl.V1;
using DemoFl.Wire;
using Google.Protobuf;

namespace DemoFl.Chaos.Tests;

[Slow]
public sealed class ClusterAuditTests : FolderTests
{
    private const int Dimension = 16;
    private static readonly string[] Nodes = ["node-1", "node-2", "node-3"],
        Servers = ["server-1", "server-2", "server-3"];

    private readonly ClusterAudit _audit = new(Dimension, Nodes, Servers);
    private readonly ExactModel _model = new(Dimension);

    [Fact]
    public void Look_SameRoundsEverywhere_IsRight()
    {
        var first = Commit(1, Nodes);
        var second = Commit(2, Nodes[1..]);
        var third = Commit(4, Nodes);
        Save(Servers, first, second);
        Look();
        Save(Servers[..2], new JournalRecord { RunSnapshot = new RunSnapshot { LastCommit = second.RoundCommitted } }, third);
        Look();

        Assert.Equal("3 models equal the oracle", $"{_audit}");
        _audit.Compare(Some.Events("""server-1 {"event":"roundAgreed","round":4}"""));
        _audit.CompareModels(FolderOf);
        Assert.Empty(_audit.Wrong);
    }

    [Fact]
    public void Look_RoundThatIsAnotherElsewhere_IsWrong()
    {
        Save(Servers[..1], Commit(1, Nodes));
        Save(Servers[1..], Commit(1, Nodes));
        Look();

        Assert.Contains("round 1 has another model at server-2", $"{_audit}", StringComparison.Ordinal);
    }

    [Fact]
    public void Look_ServerThatGoesBack_IsWrongUnlessItsDiskWasLost()
    {
        var first = Commit(1, Nodes);
        var second = Commit(2, Nodes);
        Save(Servers, first, second);
        Look();
        Save(Servers[..1], first);
        _audit.Forget(Servers[0]);
        Look();
        Assert.Empty(_audit.Wrong);

        Save(Servers[1..2], first);
        Look();
        Assert.Contains("server-2 had committed round 2, and ends with round 1", $"{_audit}", StringComparison.Ordinal);
    }

    [Fact]
    public void Look_RoundThatALaterOneWasBuiltOnAndNobodyHas_IsWrong()
    {
        Commit(1, Nodes);
        Save(Servers, Commit(2, Nodes));
        Look();

        Assert.Contains("round 2: the model is not that of round 0", $"{_audit}", StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("""server-1 {"event":"roundAgreed","round":2}""", 1)]
    [InlineData("""server-1 {"event":"round","round":2}""", 1)]
    [InlineData("""node-1 {"event":"roundEnded","round":2}""", 1)]
    [InlineData("""node-1 {"event":"roundEnded","round":2,"aborted":"too few"}""", 0)]
    public void Compare_CommitThatWasToldOfAndIsNotThere_IsWrong(string told, int wrong)
    {
        Save(Servers, Commit(1, Nodes));
        Look();
        _audit.Compare(Some.Events(told));

        Assert.Equal(wrong, _audit.Wrong.Count);
    }

    [Fact]
    public void CompareModels_CheckpointOfAnotherRound_IsWrong()
    {
        Save(Servers, Commit(1, Nodes));
        Look();
        _model.Commit(Nodes, Nodes.Length);
        Safetensors.Write(
            Path.Combine(FolderOf("server-2"), "checkpoints", "round-1"),
            GridUpdates.LayoutOf(Dimension),
            _model.Values.ToArray()
        );
        _audit.CompareModels(FolderOf);

        Assert.Equal(["server-2: the checkpoint of round 1 is not the committed model"], _audit.Wrong);
    }

    [Fact]
    public void CompareModels_CheckpointThatOnlyAMinorityHas_IsWrong()
    {
        Save(Servers, Commit(1, Nodes));
        Look();
        File.Delete(Path.Combine(FolderOf("server-1"), "checkpoints", "round-1"));
        _audit.CompareModels(FolderOf);
        Assert.Empty(_audit.Wrong);

        File.Delete(Path.Combine(FolderOf("server-2"), "checkpoints", "round-1"));
        _audit.CompareModels(FolderOf);
        Assert.Equal(["only 1 servers have the model of their last committed round"], _audit.Wrong);
    }

    [Theory]
    [InlineData(7, 7, true)]
    [InlineData(7, 8, false)]
    [InlineData(7, null, false)]
    public void Counts_DiskThatWasAdmitted_IsThisOne(int disk, int? admitted, bool counts)
    {
        var member = new NodeId(Hash256.Of("a"u8));
        var saved = new ConsensusSaved();
        if (admitted is { } other)
        {
            saved.Disks.Add(new MemberDisk { Member = Field.Of(member), Disk = (ulong)other });
        }

        Save(
            Servers[..1],
            new JournalRecord { RunCreated = new RunCreated { Disk = (ulong)disk } },
            new JournalRecord { ConsensusSaved = saved }
        );

        Assert.Equal(counts, DiskFile.Counts(Path.Combine(FolderOf(Servers[0]), "journal"), member));
    }

    private void Look() => _audit.Look(FolderOf);

    private string FolderOf(string server) => Directory.CreateDirectory(Folder[server, "checkpoints"]).Parent!.FullName;

    private JournalRecord Commit(ulong round, string[] parties)
    {
        _model.Commit(parties, Nodes.Length);
        foreach (string server in Servers)
        {
            Safetensors.Write(
                Path.Combine(FolderOf(server), "checkpoints", $"round-{round}"),
                GridUpdates.LayoutOf(Dimension),
                _model.Values.ToArray()
            );
        }

        return new JournalRecord
        {
            RoundCommitted = new RoundCommittedRecord
            {
                Round = round,
                Parties = (uint)parties.Length,
                ModelHash = ByteString.CopyFrom(Convert.FromHexString(_model.Hash)),
                Checkpoint = $"round-{round}",
            },
        };
    }

    /// <summary>A journal of these records, without the checksums that the audit does not read.</summary>
    private void Save(string[] servers, params JournalRecord[] records)
    {
        var journal = new MemoryStream();
        journal.Write("DEMOFLJ\0"u8);
        foreach (byte[] record in records.Select(r => r.ToByteArray()))
        {
            byte[] header = new byte[12];
            BinaryPrimitives.WriteInt32BigEndian(header, record.Length);
            journal.Write(header);
            journal.Write(record);
        }

        foreach (string server in servers)
        {
            File.WriteAllBytes(Path.Combine(FolderOf(server), "journal"), journal.ToArray());
        }
    }
}
