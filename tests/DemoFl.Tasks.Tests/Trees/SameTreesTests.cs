using DemoFl.Learning;
using DemoFl.Rounds;

namespace DemoFl.Trees.Tests;

/// <summary>Model files are byte-identical regardless of restarts and row order, and, without equal rows, of row partitioning.</summary>
[Slow]
public sealed class SameTreesTests : FolderTests
{
    private static readonly TreeSettings Few = new()
    {
        Rounds = 6,
        Depth = 4,
        MinRows = 5,
    };

    public static TheoryData<string> Targets => ["sick", "stage", "days", "visits"];

    [Theory]
    [MemberData(nameof(Targets))]
    public async Task Grow_RowsOfThreeOwners_IsAsIfOneHadThem(string target)
    {
        var (task, lines) = Of(target);
        var play = new TreeOwners(Folder, task, Few with { RowShare = 0.8, ColumnShare = 0.7 });
        JoinThree(play, lines);
        Assert.Equal(play.Pooled(lines), TreeOwners.Bytes(await play.GrowAsync()));
    }

    /// <summary>A restart loses the parent histograms, so both siblings are aggregated instead of only the smaller.</summary>
    [Theory]
    [MemberData(nameof(Targets))]
    public async Task Grow_CoordinatorComesBackBetweenAnyRounds_IsTheSame(string target)
    {
        var (task, lines) = Of(target);
        var play = new TreeOwners(Folder, task, Few);
        JoinThree(play, lines);
        byte[] undisturbed = TreeOwners.Bytes(await play.GrowAsync());
        int length = play.Seen.Sum(s => s.Length);

        play.Between = state => new SubjectState(state.Content);
        Assert.Equal(undisturbed, TreeOwners.Bytes(await play.GrowAsync()));
        Assert.True(play.Seen.Sum(s => s.Length) > length);
    }

    [Fact]
    public async Task Grow_PartyComesBackInEachRound_IsTheSame()
    {
        var (task, lines) = Of("sick");
        var play = new TreeOwners(Folder, task, Few);
        JoinThree(play, lines);
        byte[] undisturbed = TreeOwners.Bytes(await play.GrowAsync());

        int round = 0;
        play.Between = state =>
        {
            play.Restart(round++ % 3);
            return state;
        };
        Assert.Equal(undisturbed, TreeOwners.Bytes(await play.GrowAsync()));
    }

    /// <summary>A stored run must resume to the same trees, so the digests are fixed.</summary>
    [Theory]
    [InlineData("sick", 256, 1, 0, "baa8e78fe0ee2655")]
    [InlineData("stage", 32, 0, 0, "6f1908dffad8f45a")]
    [InlineData("days", 200, 1, 50, "f1076a7c9bb8f308")]
    [InlineData("visits", 256, 5, 0.5, "2baaea587e82a691")]
    public void Grow_AnyNumberOfThreads_HasTheSameDigest(string target, int bins, double lambda, double alpha, string digest)
    {
        var task = Of(target).Task;
        string[] lines = Patients.Lines(task, 25_001);
        var settings = Few with { Depth = 7, RowShare = 0.8, ColumnShare = 0.7, Bins = bins, Lambda = lambda, Alpha = alpha, Patience = 2 };
        var play = new TreeOwners(Folder, task, settings);
        byte[] model = play.Pooled(lines, threads: 1);
        Assert.Equal(digest, Protocol.Hash256.Of(model).ToString()[..16]);
        Assert.Equal(model, play.Pooled(lines.Reverse(), threads: 3));
    }

    /// <summary>One thread sums its two shards in place, and three threads merge theirs.</summary>
    [Fact]
    public void Grow_MoreRowsThanAShardHolds_IsTheSameOnOneThread()
    {
        var task = Of("sick").Task;
        string[] lines = Patients.Lines(task, 132_000);
        var play = new TreeOwners(Folder, task, Few with { Rounds = 2 });
        Assert.True(new Workers(threads: 1).PiecesOf(lines.Length) > 1);
        Assert.Equal(play.Pooled(lines, threads: 3), play.Pooled(lines, threads: 1));
    }

    [Fact]
    public async Task Grow_OwnerWithoutATarget_AddsNothing()
    {
        var (task, lines) = Of("sick");
        var play = new TreeOwners(Folder, task, Few);
        JoinThree(play, lines);
        play.Join("d", ["50,1,a,no,"]);
        Assert.Equal(play.Pooled(lines), TreeOwners.Bytes(await play.GrowAsync()));
    }

    private static (TableTask Task, string[] Lines) Of(string target)
    {
        var task = target switch
        {
            "sick" => Patients.Sick,
            "stage" => Patients.Stage,
            "days" => Patients.Days,
            _ => Patients.Visits,
        };
        return (task, [.. Patients.Lines(task, 900).Distinct()]);
    }

    private static void JoinThree(TreeOwners play, string[] lines)
    {
        play.Join("a", lines[..100]);
        play.Join("b", lines[100..700]);
        play.Join("c", lines[700..]);
    }
}
