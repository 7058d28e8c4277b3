using DemoFl.Learning;
using DemoFl.Rounds;
using DemoFl.Tables;
using static DemoFl.Trees.Tests.Columns;

namespace DemoFl.Trees.Tests;

/// <summary>The bins and scales of exact trees follow the data, wherever it lies.</summary>
public sealed class AdaptiveBinsTests : FolderTests
{
    private static readonly TableTask Unbounded = TaskOf(new SchemaField("x", FieldType.Number), -1e30, 1e30);
    private static readonly TreeSettings Few = new()
    {
        Rounds = 5,
        Depth = 2,
        LearningRate = 0.8,
        HeldOut = 0,
    };

    [Slow]
    [Theory]
    [InlineData(151.19, 0.004, false)]
    [InlineData(1.7e9, 259_200, false)]
    [InlineData(-1e-6, 1e-10, false)]
    [InlineData(1e9, 1, true)]
    [InlineData(-1e9, 300, true)]
    [InlineData(1000, 1e-5, true)]
    public async Task Bins_OfANarrowColumn_AreQuantiles(double start, double width, bool hasOrigin)
    {
        // One row in a hundred has the placeholder 0.
        double X(double u) => u < 0.01 ? 0 : start + (width * u);
        string[] lines = Lines(6000, X, Band);
        string[] fresh = Lines(2000, X, Band, seed: 2);
        var play = Play(Unbounded, Few, lines);
        var progress = TreeProgress.Read((await play.RunAsync()).Content);

        Assert.InRange(progress.Cuts[0].Length, 200, 254);
        Assert.InRange(Explained(Folder, progress.ToModel(), fresh), 0.97, 1);
        Assert.Equal(hasOrigin, play.Warnings.Contains("float32 cannot hold the thresholds", StringComparison.Ordinal));
        Assert.Equal(play.Pooled(lines), TreeOwners.Bytes(progress.ToModel()));
        Assert.Equal(hasOrigin, play.Pooled(lines).AsSpan().IndexOf("demofl_origins"u8) >= 0);
    }

    [Theory]
    [InlineData(2e-5, true)]
    [InlineData(1, false)]
    public async Task Bins_OfValuesThatDifferOnlyInTheirLastDigits_Warn(double width, bool warns)
    {
        var play = Play(Unbounded, Few with { Rounds = 1 }, Lines(900, u => 1e9 + (width * u), Band));
        await play.RunAsync();
        Assert.Equal(warns, play.Warnings.Contains("too few bins for 'x'", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(151.19, 1e-4, true)]
    [InlineData(1, 1e-9, true)]
    [InlineData(151.19, 0.004, false)]
    [InlineData(151.19, 0, false)]
    [InlineData(1000, 1e-5, false)]
    public async Task Bins_OfSmallValuesThatFloat32Merges_WarnTheOwner(double start, double width, bool warns)
    {
        using var owner = new OwnerWarnings(Folder.Path);
        await Play(Unbounded, Few with { Rounds = 1 }, Lines(900, u => u < 0.01 ? 0 : start + (width * u), Band)).RunAsync();
        Assert.Equal(warns, owner.Has("too few bins for 'x': its values lie too close together for float32"));
    }

    [Fact]
    public async Task Bins_OfFewLargeValues_SeparateAllWithoutAnOrigin()
    {
        var play = Play(Unbounded, Few, Lines(3000, u => 2000.1 + Math.Floor(u * 20), Band));
        var progress = TreeState.Of(await play.RunAsync()).Progress;
        Assert.Equal((19, 0, ""), (progress.Cuts[0].Length, progress.Origins[0], play.Warnings));
    }

    [Fact]
    public async Task Bins_OfADoseWithTheRoundingErrorOfAUnitConversion_KeepItTogether()
    {
        double[] doses = [250, 500, 1005, 1.005 * 1000];
        var play = Play(Unbounded, Few, Lines(900, u => doses[(int)(u * 4)], Band));
        var progress = TreeState.Of(await play.RunAsync()).Progress;
        Assert.Equal((2, 0, ""), (progress.Cuts[0].Length, progress.Origins[0], play.Warnings));
    }

    /// <summary>All parties read the log, so a grid must not close in on a small group.</summary>
    [Theory]
    [InlineData(9, false)]
    [InlineData(10, true)]
    public async Task Cell_WithFewerThanMinRows_IsNotRefined(int rows, bool isRefined)
    {
        var play = Play(Unbounded, Few, [.. Lines(200, u => u, Band), .. Lines(rows, u => 77.7 + (u / 1000), Band)]);
        await play.RunAsync();
        Assert.Equal(isRefined, play.Seen.Count(round => round.Stage == TreeStage.Cuts) > 1);
    }

    [Fact]
    public async Task Run_RestartedInEveryRefinement_IsTheSame()
    {
        var play = Play(Unbounded, Few, Lines(900, u => 1e9 + u, Band));
        byte[] undisturbed = TreeOwners.Bytes(await play.GrowAsync());
        play.Between = state =>
        {
            play.Restart(0);
            return new SubjectState(state.Content);
        };
        Assert.Equal(undisturbed, TreeOwners.Bytes(await play.GrowAsync()));
    }

    [Theory]
    [InlineData(FieldType.Number)]
    [InlineData(FieldType.Category)]
    internal async Task Split_WhereOnlyPresenceMatters_IsMissingAgainstPresent(FieldType type)
    {
        var task = TaskOf(new SchemaField("x", type) { Levels = type == FieldType.Category ? ["0", "1", "2"] : [] });
        string[] lines = Lines(900, u => u < 0.5 ? double.NaN : Math.Floor((u - 0.5) * 6), u => u < 0.5 ? 1 : 0);
        var play = Play(task, Few with { Rounds = 1, Depth = 1, LearningRate = 1 }, lines);
        var model = await play.GrowAsync();

        Assert.Equal("x is missing", SplitText.Of(model.Trees[0][0].Split!, model.Inputs));
        Assert.InRange(Explained(Folder, model, lines), 0.99, 1);
    }

    [Fact]
    public async Task Split_OfFourCategories_CanBeTwoAgainstTwo()
    {
        var task = TaskOf(new SchemaField("x", FieldType.Category) { Levels = ["0", "1", "2", "3"] });
        string[] lines = Lines(900, u => Math.Floor(u * 4), u => Math.Floor(u * 4) % 2);
        var play = Play(task, Few with { Rounds = 1, Depth = 1, LearningRate = 1 }, lines);
        Assert.InRange(Explained(Folder, await play.GrowAsync(), lines), 0.99, 1);
    }

    [Fact]
    public async Task Gradients_OfATinyTarget_AreLearned()
    {
        string[] lines = Lines(900, u => u, u => 1e-9 * Band(u));
        var play = Play(Unbounded, Few, lines);
        Assert.InRange(Explained(Folder, await play.GrowAsync(), lines), 0.97, 1);
    }

    [Fact]
    public async Task Gradients_BesideAHugeTarget_AreLearned()
    {
        string[] lines = Lines(900, u => u, Band);
        var settings = Few with { Rounds = 12, Depth = 4, MinRows = 1, Lambda = 0 };
        var play = Play(Unbounded, settings, [.. lines, "2,1e8", "3,-1e8"]);
        Assert.InRange(Explained(Folder, await play.GrowAsync(), lines), 0.97, 1);
    }

    [Theory]
    [InlineData(1e4, false)]
    [InlineData(1e9, true)]
    public async Task Target_ThatFloat32CannotResolve_IsRefused(double offset, bool isRefused)
    {
        var play = Play(Unbounded, Few, Lines(900, u => u, u => offset + Band(u)));
        var refusal = await Record.ExceptionAsync(() => play.GrowAsync());
        Assert.Equal(isRefused ? true : null, refusal?.Message.StartsWith("the target 'y' varies too little", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(20, false)]
    [InlineData(24, true)]
    public void Hessians_OfRareEventsInVeryManyRows_AreWarnedOf(int countBits, bool warns)
    {
        var units = new GradientUnits(Patients.Sick.Objective, countBits, 1);
        var progress = TreeProgress.Cut(Patients.Sick, Few, units, [], start: 1e-4f);
        Assert.Equal(warns, TreeWarnings.AfterBinning(progress, 1, []) is not []);
    }

    private TreeOwners Play(TableTask task, TreeSettings settings, string[] lines)
    {
        var play = new TreeOwners(Folder, task, settings);
        play.Join("a", lines[..100]);
        play.Join("b", lines[100..]);
        return play;
    }
}
