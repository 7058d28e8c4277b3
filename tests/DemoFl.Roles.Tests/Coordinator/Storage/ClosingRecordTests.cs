using DemoFl.Sharing;
using static DemoFl.Coordinator.Tests.Storage.Entries;

namespace DemoFl.Coordinator.Tests.Storage;

/// <summary>Which closing round a resumed run has to finish, by its journal.</summary>
public sealed class ClosingRecordTests : FolderTests
{
    private static readonly Job Job = Some.Job();
    private static readonly Protocol.RoundSpec Spec = Some.Spec();
    private static readonly Protocol.LeaderSet Leaders = Some.Leaders(0, 1);

    [Fact]
    public void Resume_BehindAClosingRecord_HasTheRoundAndTheSumToFinish()
    {
        Write(Closing);
        var (folder, progress) = RunFolder.Resume(Folder.Path, Job, Start);
        using (folder)
        {
            var unfinished = Assert.IsType<UnfinishedRound>(progress.Unfinished);
            Assert.Equal(Spec.Statement(), unfinished.Spec.Statement());
            Assert.Equal((Leaders.Digest, new Attempt(2)), (unfinished.Leaders.Digest, unfinished.Attempt));
            Assert.Equal(Some.Parties(0, 1).Digest, unfinished.Intersection.Digest);
            Assert.Equal(Words(7, RingWidth.Bits32, Spec.Training.Dimension).Bytes, progress.ClosingSum!.Vector.Bytes);
            Assert.Equal(Words(9, RingWidth.Bits64, Lanes.Count).Bytes, progress.ClosingSum.Lanes.Bytes);
        }
    }

    /// <summary>The sum is not synced, so its record may reach the disk without it.</summary>
    [Theory]
    [InlineData("missing")]
    [InlineData("empty")]
    [InlineData("truncated")]
    [InlineData("blank")]
    public void Resume_SumLostInAPowerFailure_KeepsTheRoundNumberAndFinishesNothing(string damage)
    {
        Write(Closing);
        string path = Assert.Single(Directory.GetFiles(Path.Combine(Folder.Path, RunFiles.Closing)));
        byte[] sum = File.ReadAllBytes(path);
        File.Delete(path);
        if (damage != "missing")
        {
            File.WriteAllBytes(path, damage switch { "empty" => [], "truncated" => sum[..^1], _ => new byte[sum.Length] });
        }

        var (folder, progress) = RunFolder.Resume(Folder.Path, Job, Start);
        using (folder)
        {
            Assert.Null(progress.Unfinished);
            Assert.Equal((new Round(1), Start.Hash), (progress.LastRound, progress.Model!.Hash));
        }
    }

    public static TheoryData<string> Ends => ["aborted", "committed", "term", "round", "late", "another file"];

    /// <summary>Slow work of a round that was given up may write its record behind the round's end.</summary>
    [Theory]
    [MemberData(nameof(Ends))]
    public void Resume_BehindTheEndOfTheRoundOrOfItsAttempt_HasNothingToFinish(string end)
    {
        var aborted = RoundAborted(1);
        Write(folder =>
        {
            if (end == "late")
            {
                folder.Append(aborted);
            }

            Closing(folder);
            switch (end)
            {
                case "aborted":
                    folder.Append(aborted);
                    break;
                case "committed":
                    folder.Commit(new RoundCommittedRecord { Round = 1, ModelHash = Field.Of(Start.Hash), NextClip = 0.5 }, Job, Start);
                    break;
                case "term":
                    folder.Append(TermOpened(2));
                    break;
                case "round":
                    folder.Append(RoundOpened(2));
                    break;
                case "another file":
                    folder.SaveClosing(1, Words(8, RingWidth.Bits32, Spec.Training.Dimension), Words(9, RingWidth.Bits64, Lanes.Count));
                    break;
            }
        });
        var (resumed, progress) = RunFolder.Resume(Folder.Path, Job, Start);
        using (resumed)
        {
            Assert.Null(progress.Unfinished);
        }
    }

    private static RingVector Words(ulong seed, RingWidth ring, int length)
    {
        var vector = new RingVector(ring, length);
        new Random((int)seed).NextBytes(vector.Bytes);
        return vector;
    }

    private static void Closing(RunFolder folder)
    {
        var (name, hash) = folder.SaveClosingUnsynced(
            1, Words(7, RingWidth.Bits32, Spec.Training.Dimension), Words(9, RingWidth.Bits64, Lanes.Count));
        folder.Append(new JournalRecord
        {
            RoundClosing = new V1.RoundClosing
            {
                Round = 1,
                Attempt = 2,
                Intersection = { Records.ToWire(Some.Parties(0, 1)) },
                SumFile = name,
                SumHash = Field.Of(hash),
                Spec = RoundSpecs.ToWire(Spec, default),
                Leaders = Records.ToWire(Leaders, default),
            },
        });
    }

    private void Write(Action<RunFolder> write)
    {
        using var folder = RunFolder.Create(Folder.Path, Job, Start, 0.5);
        folder.Append(TermOpened(1));
        folder.Append(RoundOpened(1));
        write(folder);
    }
}
