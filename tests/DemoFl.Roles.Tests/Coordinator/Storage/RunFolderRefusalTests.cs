using DemoFl.Learning;
using static DemoFl.Coordinator.Tests.Storage.Entries;

namespace DemoFl.Coordinator.Tests.Storage;

/// <summary>Errors for run folders with missing files or files of another release.</summary>
public sealed class RunFolderRefusalTests : FolderTests
{
    private static readonly Job Job = Some.Job();

    [Fact]
    public void Resume_CheckpointOfALaterProgram_IsRefusedByItsSchema()
    {
        using (var folder = RunFolder.Create(Folder.Path, Job, Start, 0.5))
        {
            folder.Commit(1, Changed(1));
        }

        string newest = Folder["checkpoints/round-000001.safetensors"];
        Safetensors.Write(newest, Job.Parameters, Changed(1).Parameters, new Dictionary<string, string> { ["schema"] = "3" });
        Assert.Equal($"{newest} has schema version 3; this program reads 1 and 2, another version of DemoFl may read it.", Refusal());
        File.Delete(newest);
        Assert.Equal($"{newest} is missing.", Refusal());
    }

    /// <summary>The mark may lag behind after a power failure; a checkpoint shows that rounds are missing all the same.</summary>
    [Fact]
    public void Resume_JournalThatDoesNotKnowTheNewestCheckpoint_IsRefused()
    {
        string journal = Folder["journal"];
        byte[] earlier;
        using (var folder = RunFolder.Create(Folder.Path, Job, Start, 0.5))
        {
            folder.Append(RoundOpened(1));
            folder.Commit(1, Changed(1));
            folder.Append(RoundOpened(2));
            folder.Commit(2, Changed(2));
            earlier = JournalFrames.Of(RoundOpened(2));
        }

        byte[] whole = File.ReadAllBytes(journal);
        File.Delete(JournalMark.PathOf(journal));
        File.WriteAllBytes(journal, whole[..whole.AsSpan().IndexOf(earlier)]);
        Assert.Equal(
            $"{journal} ends with round 1, and there is {Folder["checkpoints/round-000002.safetensors"]}: records are missing.",
            Refusal()
        );
    }

    [Fact]
    public void Resume_JournalOfAnInstitutionsConsensus_IsRefused()
    {
        string path = Folder["journal"];
        foreach (
            var record in new[]
            {
                new JournalRecord { ConsensusSaved = new ConsensusSaved() },
                new JournalRecord { ConsensusSnapshot = new V1.ConsensusSnapshot() },
            }
        )
        {
            RunFolder.Create(Folder.Path, Job, Start, 0.5).Dispose();
            using (var journal = Journal.Open(path).Journal)
            {
                journal.Append(record);
            }

            Assert.Equal($"{path} is an institution's consensus log, not a server's journal.", Refusal());
            File.Delete(path);
        }
    }

    /// <summary>A refused resume must change nothing, so that it can succeed once the file is restored.</summary>
    [Fact]
    public void Resume_Refused_TakesNothingAway()
    {
        using (var folder = RunFolder.Create(Folder.Path, Job, Start, 0.5))
        {
            folder.Commit(1, Changed(1));
            Directory.CreateDirectory(Folder["spill"]);
        }

        string[] left =
        [
            Folder["spill/round-2.bin"],
            Folder["closing/round-000002.sum"],
            Folder["checkpoints/round-000002.safetensors.tmp"],
        ];
        Array.ForEach(left, f => File.WriteAllText(f, "left"));
        File.WriteAllText(Folder["checkpoints/round-000001.safetensors"], "damaged");
        Refusal();
        Assert.All(left, f => Assert.True(File.Exists(f), f));
    }

    private string Refusal() => Assert.Throws<InvalidDataException>(() => RunFolder.Resume(Folder.Path, Job, Start)).Message;
}
