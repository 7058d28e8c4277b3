using DemoFl.Learning;
using DemoFl.Protocol;

namespace DemoFl.Trees.Tests;

public sealed class TreeRunTests : FolderTests
{
    private static readonly TreeSettings Few = new()
    {
        Rounds = 4,
        Depth = 3,
        MinRows = 20,
    };

    /// <summary>Two binning rounds, one round per level, one to evaluate the final model, and two or more for its AUC.</summary>
    [Fact]
    public async Task Run_OfSomeTrees_TakesARoundForEachLevel()
    {
        var play = Play(Patients.Sick, Few);
        await play.GrowAsync();
        Assert.InRange(TreeRun.RoundsOf(Few) - play.Seen.Count, 0, ScoreRanking.MostRounds - 2);
        Assert.InRange(play.Seen.Max(s => s.Length), 1, TreeRun.LongestAnswer(Patients.Sick, Few));
    }

    /// <summary>A finished run resumes with more boosting rounds and matches an uninterrupted run.</summary>
    [Fact]
    public async Task Run_WithMoreRoundsThanItHad_Resumes()
    {
        var some = Play(Patients.Sick, Few);
        var more = Play(Patients.Sick, Few with { Rounds = 7 });
        var state = await some.RunAsync();
        Assert.IsType<NextStep.End>(new TreeRun(Few.Rounds).Next(state));
        byte[] wanted = TreeOwners.Bytes(await more.GrowAsync());
        Assert.Equal(wanted, TreeOwners.Bytes(TreeRun.ModelOf(await more.RunAsync(state))));
    }

    /// <summary>Early stopping: noisy labels make the model overfit after some rounds.</summary>
    [Fact]
    public async Task Run_WithEarlyStopping_EndsAndKeepsTheBest()
    {
        var noise = new Random(5);
        string[] lines =
        [
            .. Patients
                .Lines(Patients.Sick, 600)
                .Select(line => noise.Next(3) == 0 ? $"{line[..line.LastIndexOf(',')]},{(noise.Next(2) == 0 ? "yes" : "no")}" : line),
        ];
        var settings = new TreeSettings
        {
            Rounds = 200,
            Depth = 6,
            LearningRate = 0.5,
            MinRows = 1,
            HeldOut = 0.3,
            Patience = 5,
        };
        var play = new TreeOwners(Folder, Patients.Sick, settings);
        play.Join("a", lines[..300]);
        play.Join("b", lines[300..]);
        var state = await play.RunAsync();
        var progress = TreeState.Of(state).Progress;

        Assert.InRange(progress.Round, 6, 199);
        Assert.Equal(progress.Round - 5, progress.BestRound);
        Assert.Equal(progress.BestRound, TreeRun.ModelOf(state).Trees.Length);
        Assert.Contains(
            $"the best {progress.BestRound}",
            Assert.IsType<NextStep.End>(new TreeRun(200).Next(state)).Reason,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task Run_OfTablesWithTooFewRows_SaysSo()
    {
        var play = new TreeOwners(Folder, Patients.Sick, Few);
        play.Join("a", Patients.Lines(Patients.Sick, 20));
        play.Join("b", Patients.Lines(Patients.Sick, 19));
        Assert.Contains(
            "39 rows together",
            (await Assert.ThrowsAsync<UnusableSumException>(play.GrowAsync)).Message,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void Begin_WithALossThatTreesDoNotHave_SaysWhichTheyHave()
    {
        var task = new TableTask(Patients.Days.Schema, LossKind.Huber);
        Assert.Contains(
            "squared or poisson",
            Assert.Throws<InvalidDataException>(() => TreeRun.Begin(task, Few)).Message,
            StringComparison.Ordinal
        );
    }

    private TreeOwners Play(TableTask task, TreeSettings settings)
    {
        var play = new TreeOwners(Folder, task, settings);
        string[] lines = Patients.Lines(task, 900);
        play.Join("a", lines[..200]);
        play.Join("b", lines[200..]);
        return play;
    }
}
