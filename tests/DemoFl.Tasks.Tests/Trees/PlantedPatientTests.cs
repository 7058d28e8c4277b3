using DemoFl.Learning;
using DemoFl.Privacy;
using DemoFl.Rounds;

namespace DemoFl.Trees.Tests;

/// <summary>One patient has a unique dose and is alone in a ward. Each kind of trees shows that only if its declaration says so.</summary>
[Slow]
public sealed class PlantedPatientTests : FolderTests
{
    private const string Planted = "50,77,d,no,yes";
    private const string Twin = "50,93,e,no,yes";

    private static readonly TableTask Task = Patients.WithBounds(Patients.Sick);
    private static readonly TreeSettings Few = new()
    {
        Rounds = 2,
        Depth = 2,
        HeldOut = 0,
    };

    /// <summary>Exactly the patients without a ward are sick, so the best split would add the planted ward to them.</summary>
    private static readonly string[] Others =
    [
        .. Enumerable.Range(0, 120).Select(i => $"50,{1 + (i % 7)},{(i < 30 ? ",no,yes" : $"{"ab"[i % 2]},no,no")}"),
    ];

    [Fact]
    public async Task Masked_AsDeclared_ShowsValueCategoryAndOutcome()
    {
        var play = new TreeOwners(Folder, Task, Few);
        play.Join("a", Others);
        play.Join("b", [Planted]);
        var progress = TreeState.Of(await play.RunAsync()).Progress;
        int ward = 2 * (new LevelLayout(progress).Offsets[2] + 3);
        long[] root = play.Seen.First(round => round.Stage == TreeStage.Level).Sum;

        Assert.InRange(progress.Cuts[1][^1], 76, 77);
        Assert.Equal((-1, 1L), (Math.Sign(root[ward]), progress.Units!.RowsOf(root[ward + 1])));
        Assert.Matches("that row's outcome.*a unique value or a rare category", Declarations.Find(TreeRun.Subject)!.Caveat);
    }

    /// <summary>The state is all that the server stores and that parties receive.</summary>
    [Fact]
    public async Task Coopetitive_WithAnotherValueAndCategory_HasTheSameState()
    {
        var run = new VerifiedTreeRun(Few.Rounds, isSealed: false);
        var state = await JointAsync(run, Planted);
        Assert.Equal(state.Hash, (await JointAsync(run, Twin)).Hash);
        Assert.NotNull(LeadingOwners.ModelOf(state).Trees[0][0].Split);
    }

    /// <summary>Only noisy sums are stored. At epsilon 1 and delta 1e-5, they may move by 1 / 3.7306 standard deviations in all.</summary>
    [Fact]
    public async Task Private_OverTheWholeRun_DrownsThePatientInOneLeadersNoise()
    {
        var run = PrivateTreeRun.Calibrate(Task, Few with { Rounds = 20 }, new PrivacyBudget(1, 1e-5), leaders: 3)!;
        var play = new LeadingOwners(Folder, Task, run, source => new PrivateTreeParty(source));
        var state = run.Begin;
        double squares = 0;
        for (int round = 0; round < run.Noise.Rounds; round++)
        {
            long[] without = await play.With([.. Others, "20,1,a,yes,no"]).SumAsync(state);
            squares += (await play.With([.. Others, Planted]).SumAsync(state)).Zip(without, (a, b) => Math.Pow(a - b, 2)).Sum();
            state = await play.RunAsync(state, rounds: 1);
        }

        Assert.IsType<Protocol.NextStep.End>(run.Next(state));
        Assert.InRange(Math.Sqrt(squares) / run.Noise.Deviation, 0.1, 1 / 3.7306);
    }

    private Task<SubjectState> JointAsync(VerifiedTreeRun run, string patient) =>
        new LeadingOwners(Folder, Task, run, source => new VerifiedTreeParty(source, Few.MinRows, keepsBook: false))
            .With([.. Others, patient])
            .RunAsync(run.Begin(Task, Few));
}
