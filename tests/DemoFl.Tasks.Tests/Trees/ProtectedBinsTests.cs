using DemoFl.Learning;
using DemoFl.Privacy;
using DemoFl.Rounds;
using DemoFl.Tables;
using static DemoFl.Trees.Tests.Columns;

namespace DemoFl.Trees.Tests;

/// <summary>Coopetitive and private trees refine their bins within their own disclosure rules, or warn.</summary>
[Slow]
public sealed class ProtectedBinsTests : FolderTests
{
    private static readonly TreeSettings Few = new()
    {
        Rounds = 2,
        Depth = 2,
        Bins = 16,
        LearningRate = 1,
        HeldOut = 0,
    };

    [Theory]
    [InlineData(151.19, 0.04, 0, 180, "")]
    [InlineData(1e9, 1, 1e9, 1e9 + 1, "float32 cannot hold the thresholds")]
    public async Task Coopetitive_OfANarrowColumn_RefinesToBinsOfMinRows(
        double start,
        double width,
        double low,
        double high,
        string warning
    )
    {
        var task = TaskOf(Number(low, high));
        string[] lines = Lines(600, u => start + (width * u), Band);
        var (trees, warnings) = await JointAsync(task, lines);
        var values = lines.Select(line => (float)((double)System.Text.Json.Nodes.JsonNode.Parse(line.Split(',')[0])! - trees.Origins[0]));

        Assert.InRange(values.CountBy(value => trees.Cuts[0].Count(edge => edge <= value)).Count(bin => bin.Value >= Few.MinRows), 15, 15);
        Assert.InRange(Explained(Folder, trees.ToModel(), lines), 0.7, 1);
        AssertWarning(warning, warnings);
    }

    [Fact]
    public async Task Coopetitive_OfAColumnWithinOneFloat_Warns() =>
        AssertWarning("too few bins for 'x'", (await JointAsync(TaskOf(Number(0, 2e9)), Lines(300, u => 1e9 + u, Band))).Warnings);

    [Theory]
    [InlineData(0, true)]
    [InlineData(1000, false)]
    public async Task Coopetitive_OfModerateValuesWithinOneFloat_WarnsTheOwnerUnlessBoundsGiveAnOrigin(double low, bool warns)
    {
        using var owner = new OwnerWarnings(Folder.Path);
        await JointAsync(TaskOf(Number(low, 1000.00001)), Lines(300, u => 1000 + (1e-5 * u), Band));
        Assert.Equal(warns, owner.Has("too few bins for 'x': its values lie too close together"));
    }

    [Fact]
    public async Task Coopetitive_OfATargetWithFarBounds_Warns() =>
        AssertWarning("no tree has a split", (await JointAsync(TaskOf(Number(0, 1), -1e9, 1e9), Lines(300, u => u, Band))).Warnings);

    [Theory]
    [InlineData(0, 6, 0.5, "'y' are still too high")]
    [InlineData(-5, 1, 0.5, "'y' are still too low")]
    [InlineData(-2048, 2048, 1, "coarsely rounded")]
    [InlineData(0, 6, 1, "")]
    [InlineData(-5, 6, 0.5, "")]
    public async Task Coopetitive_OfATargetWithLooseBounds_WarnsIfTheModelSuffers(double low, double high, double rate, string warning)
    {
        var (_, warnings) = await JointAsync(TaskOf(Number(0, 1), low, high), Lines(300, u => u, u => u), rate: rate);
        AssertWarning(warning, warnings);
    }

    [Theory]
    [InlineData(FieldType.Number)]
    [InlineData(FieldType.Category)]
    internal async Task Coopetitive_WhereOnlyPresenceMatters_SplitsByIt(FieldType type)
    {
        var task = TaskOf(new SchemaField("x", type) { Levels = type == FieldType.Category ? ["0", "1", "2"] : [] });
        var (trees, _) = await JointAsync(task, Lines(300, u => u < 0.5 ? double.NaN : Math.Floor((u - 0.5) * 6), u => u < 0.5 ? 1 : 0));
        Assert.Equal("x is missing", SplitText.Of(trees.Grown[0][0].Split!, trees.ToModel().Inputs));
    }

    [Theory]
    [InlineData(151.19, 0.04, 180, "")]
    [InlineData(0, 1e-6, 1, "")]
    [InlineData(1e9, 10, 1.001e9, "float32 cannot hold the thresholds")]
    public async Task Private_WithWideBounds_FindsTheColumn(double start, double width, double high, string warning)
    {
        var task = TaskOf(Number(high > 1e9 ? 0.999e9 : 0, high));
        string[] lines = Lines(6000, u => start + (width * u), Band);
        var (model, warnings) = await PrivateAsync(task, lines);
        Assert.InRange(Explained(Folder, model, lines), 0.75, 1);
        AssertWarning(warning, warnings);
    }

    [Fact]
    public async Task Private_WithBoundsTooWideToFindTheColumn_Warns() =>
        AssertWarning("too few bins for 'x'", (await PrivateAsync(TaskOf(Number(0, 1e13)), Lines(3000, u => 1e9 + u, Band))).Warnings);

    [Theory]
    [InlineData(1e-10, true)]
    [InlineData(0, false)]
    [InlineData(1e-3, false)]
    public async Task Private_OfSmallValuesWithinOneCell_WarnsTheOwnerUnlessTheyAreEqual(double width, bool warns)
    {
        using var owner = new OwnerWarnings(Folder.Path);
        AssertWarning("", (await PrivateAsync(TaskOf(Number(0, 1)), Lines(3000, u => width * u, Band))).Warnings);
        Assert.Equal(warns, owner.Has("too few bins for 'x': most of its values lie within one bin"));
    }

    /// <summary>The counts are in tenths of the noise's standard deviation.</summary>
    [Fact]
    public void Histogram_OfNoiseWithOneChancePeak_SpreadsItsQuantiles()
    {
        long[] counts =
        [
            .. Enumerable
                .Range(0, 32)
                .Select(cell =>
                    cell switch
                    {
                        26 => 30L,
                        _ when cell % 2 == 0 => 12,
                        _ => -2,
                    }
                ),
        ];
        var histogram = new NoisyHistogram(0, 1, IsInteger: false).With(counts, 10, isLast: true);
        Assert.Equal((true, true, false), (histogram.Quantile(0.2) < 10, histogram.Quantile(0.9) > 26, histogram.HasFewCells));
    }

    [Theory]
    [InlineData(150, 0.0)]
    [InlineData(80, 7.0)]
    public void Histogram_OfOneCellAmongNoiseThatAddsUp_DividesItOrWarns(long peak, double cell)
    {
        long[] counts = [.. Enumerable.Range(0, 32).Select(cell => cell == 7 ? peak : 2)];
        var histogram = new NoisyHistogram(0, 1, IsInteger: false).With(counts, 10, isLast: false);
        Assert.Equal((cell, cell > 0), (histogram.CellOf(7.01)!.Value, histogram.HasFewCells));
    }

    [Fact]
    public async Task Private_OfAColumnWithMissingValues_SplitsByPresence()
    {
        string[] lines = Lines(3000, u => u < 0.5 ? double.NaN : u, u => u < 0.5 ? 1 : 0);
        var (model, _) = await PrivateAsync(TaskOf(Number(0, 1)), lines);
        Assert.Contains(model.Trees, tree => SplitText.Of(tree[0].Split!, model.Inputs) == "x is missing");
        Assert.InRange(Explained(Folder, model, lines), 0.95, 1);
    }

    /// <summary>A row moves between a refined cell, the rest of the range and the missing values.</summary>
    [Fact]
    public async Task Private_InRefinedRounds_KeepsItsSensitivity()
    {
        var task = TaskOf(Number(0, 180));
        string[] others = Lines(900, u => 151.19 + (0.04 * u), Band);
        var run = PrivateTreeRun.Calibrate(task, Few with { Rounds = 60 }, new PrivacyBudget(20, 1e-5), leaders: 3)!;
        var play = new LeadingOwners(Folder, task, run, source => new PrivateTreeParty(source)).With(others);
        var state = await play.RunAsync(run.Begin, rounds: 3);
        List<long[]> sums = [];
        foreach (string row in (string[])["151.19,0", "151.23,1", "3,2", ",-1"])
        {
            sums.Add(await play.With([.. others, row]).SumAsync(state));
        }

        double farthest = sums.Max(one => sums.Max(other => Math.Sqrt(one.Zip(other, (a, b) => Math.Pow(a - b, 2)).Sum())));
        Assert.InRange(farthest / GaussianRounds.Sensitivity, 0.7, 1);
    }

    private static void AssertWarning(string expected, string warnings) => Assert.Matches(expected == "" ? "^$" : expected, warnings);

    private async Task<(TreeProgress Trees, string Warnings)> JointAsync(TableTask task, string[] lines, double rate = 1)
    {
        var run = new VerifiedTreeRun(Few.Rounds, isSealed: false);
        var play = new LeadingOwners(Folder, task, run, source => new VerifiedTreeParty(source, Few.MinRows, keepsBook: false));
        var state = await play.With(lines).RunAsync(run.Begin(task, Few with { LearningRate = rate }));
        return (VerifiedTreeRun.TreesOf(new SubjectState(state.Content)).Trees!, play.Warnings);
    }

    private async Task<(BoostedTrees Model, string Warnings)> PrivateAsync(TableTask task, string[] lines)
    {
        var run = PrivateTreeRun.Calibrate(
            task,
            new TreeSettings { Depth = 3, LearningRate = 0.5 },
            new PrivacyBudget(2, 1e-5),
            leaders: 3
        )!;
        var play = new LeadingOwners(Folder, task, run, source => new PrivateTreeParty(source));
        return (TreesFile.GrownIn((await play.With(lines).RunAsync(run.Begin)).Content)!, play.Warnings);
    }
}
