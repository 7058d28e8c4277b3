using System.Buffers.Binary;
using DemoFl.Chaos.Oracle;
using DemoFl.Chaos.Training;
using DemoFl.Learning;
using DemoFl.V1;
using Google.Protobuf;

namespace DemoFl.Chaos.Tests;

[Slow]
public sealed class AgreementAuditTests : FolderTests
{
    private const int Dimension = 16;
    private static readonly string[] Names = ["node-1", "node-2", "node-3", "node-4", "node-5"];

    private readonly AgreementAudit _audit = new(Dimension, Names);
    private readonly ExactModel _model = new(Dimension);

    [Fact]
    public void Look_WhatAllAgreeOn_IsRight()
    {
        var first = Commit(1, 1, Names);
        Save(Names, [first]);
        Assert.Equal("1 models equal the oracle, 5 checkpoints are alike", Looked());

        // One was away, and the round between was given up.
        var second = Commit(2, 3, Names[1..]);
        Save(Names[1..], [first, second]);
        Assert.Equal("2 models equal the oracle, 9 checkpoints are alike", Looked());
        Assert.Equal((3UL, 1), (_audit.LastRound, _audit.GapsSince(1)));
    }

    [Fact]
    public void Look_EntryThatIsAnotherElsewhere_IsWrong()
    {
        Save(Names, [Commit(1, 1, Names)]);
        Save(Names[..1], [new LogEntry { Position = new LogPosition { Index = 1, Ballot = 1 }, Agreement = new Agreement { RoundOpened = 1 } }]);

        Assert.Contains("entry 1 is", Looked(), StringComparison.Ordinal);
    }

    [Fact]
    public void Look_CommittedEntryThatIsGone_IsWrong()
    {
        var first = Commit(1, 1, Names);
        Save(Names, [first, Commit(2, 2, Names)]);
        Looked();
        Save(Names, [first]);

        Assert.Contains("entry 2 was committed, and is lost", Looked(), StringComparison.Ordinal);
    }

    [Fact]
    public void Look_LastEntryOfARunThatIsOver_CountsWhereAMajorityHasIt()
    {
        var first = Commit(1, 1, Names);
        Save(Names, [first, Commit(2, 2, Names)], committed: 1);
        Looked();
        Assert.Equal(1, _audit.Rounds);

        _audit.Look(FolderOf, isOver: true);
        Assert.Equal((2, true), (_audit.Rounds, _audit.IsRight));
    }

    [Fact]
    public void Look_ModelThatIsNobodysSum_IsWrong()
    {
        var commit = Commit(1, 1, Names[1..]);
        commit.Agreement.RoundCommitted.Parties = 5;
        Save(Names, [commit]);

        Assert.Contains("the model is not the sum of any 5 of them", Looked(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(4, "the checkpoints differ")]
    [InlineData(0, "only 2 have its checkpoint")]
    public void Look_CheckpointsThatAreNotAlikeOrTooFew_AreWrong(int changed, string expected)
    {
        Save(Names, [Commit(1, 1, Names)]);
        foreach (string name in Names[..3])
        {
            string path = CheckpointOf(name, 1);
            byte[] bytes = File.ReadAllBytes(path);
            bytes[^1] ^= (byte)changed;
            File.Delete(path);
            if (changed > 0)
            {
                File.WriteAllBytes(path, bytes);
            }
        }

        Assert.Contains(expected, Looked(), StringComparison.Ordinal);
    }

    private string Looked()
    {
        _audit.Look(FolderOf);
        return $"{_audit}";
    }

    private string FolderOf(string name) => Directory.CreateDirectory(Folder[name, "checkpoints"]).Parent!.FullName;

    private string CheckpointOf(string name, ulong round) => Path.Combine(FolderOf(name), "checkpoints", $"round-{round:D6}.safetensors");

    private LogEntry Commit(ulong index, ulong round, string[] parties)
    {
        _model.Commit(parties, Names.Length);
        foreach (string name in parties)
        {
            FolderOf(name);
            Safetensors.Write(CheckpointOf(name, round), GridUpdates.LayoutOf(Dimension), _model.Values.ToArray());
        }

        return new LogEntry
        {
            Position = new LogPosition { Index = index, Ballot = 1 },
            Agreement = new Agreement
            {
                RoundCommitted = new AgreedRound { Round = round, Parties = (uint)parties.Length, Model = ByteString.CopyFrom(Convert.FromHexString(_model.Hash)) },
            },
        };
    }

    /// <summary>A journal of these entries, all committed unless it says otherwise, without the checksums that the audit does not read.</summary>
    private void Save(string[] names, LogEntry[] entries, int? committed = null)
    {
        var change = new LogChange { Appended = { entries }, Committed = (ulong)(committed ?? entries.Length) };
        byte[] record = new JournalRecord { ConsensusSaved = new ConsensusSaved { Log = change } }.ToByteArray();
        byte[] header = new byte[12];
        BinaryPrimitives.WriteInt32BigEndian(header, record.Length);
        foreach (string name in names)
        {
            File.WriteAllBytes(Path.Combine(FolderOf(name), "agreement"), [.. "DEMOFLJ\0"u8, .. header, .. record]);
        }
    }
}
