using DemoFl.Learning;
using DemoFl.Privacy;
using DemoFl.Rounds;
using DemoFl.Tables;

namespace DemoFl.Trees.Tests;

/// <summary>Differentially private trees keep their sensitivity, and learn despite loose bounds.</summary>
[Slow]
public sealed class PrivateTreesTests : FolderTests
{
    private static readonly TreeSettings Usual = new() { Depth = 3, LearningRate = 0.5 };

    /// <summary>The huge learning rate and budget drive the margins, and so the gradients, to their extremes.</summary>
    [Theory]
    [InlineData("sick", "no", "yes")]
    [InlineData("stage", "I", "III")]
    [InlineData("days", "-1e30", "1e300")]
    public async Task Answers_OfNeighbouringTables_DifferByAtMostTheSensitivity(string target, string low, string high)
    {
        var task = TaskOf(target);
        var (run, play) = Start(task, Usual with { Rounds = 4, LearningRate = 100 }, epsilon: 100);
        string[] rows =
        [
            $"20,0,a,no,{low}",
            $"20,0,a,no,{high}",
            $"9999,1e300,e,yes,{high}",
            $"x,-5,z,?,{low}",
            "50,1,a,no,",
            "50,1,a,no,x",
        ];
        var state = run.Begin;
        string[] others = Patients.Lines(task, 60);
        for (int round = 0; round < run.Noise.Rounds; round++)
        {
            var sums = new List<long[]>();
            foreach (string row in rows)
            {
                sums.Add(await play.With([.. others[..30], row, .. others[30..]]).SumAsync(state));
            }

            double farthest = sums.Max(one => sums.Max(other => Math.Sqrt(one.Zip(other, (a, b) => Math.Pow(a - b, 2)).Sum())));
            Assert.InRange(farthest / GaussianRounds.Sensitivity, round == 0 ? 0 : 0.4, round == 0 ? 0 : 1);
            state = await play.RunAsync(state, rounds: 1);
        }
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(5)]
    public void Row_WithAnyMargins_StaysWithinHalfTheSensitivity(int outputs)
    {
        var target = new SchemaField("y", FieldType.Category) { Levels = [.. Enumerable.Range(0, outputs).Select(i => $"c{i}")] };
        var task = outputs == 1 ? Patients.Days : new TableTask(new TableSchema([new SchemaField("x", FieldType.Number), target], "y"));
        var leaves = new NoisyLeaves(task.Objective, null);
        var random = new Random(1);
        int width = TreeLoss.OutputsOf(task.Objective);
        float[] margins = [0, 0.5f, -0.5f, 1, -1, 3, -3, 1e30f, -1e30f, float.NaN, float.PositiveInfinity];
        for (int trial = 0; trial < 5000; trial++)
        {
            long[] sums = new long[2 * width];
            leaves.Add(random.GetItems(margins, width), random.Next(outputs), sums);
            Assert.InRange(Math.Sqrt(sums.Sum(x => (double)x * x)), 0, GaussianRounds.Sensitivity / 2);
        }
    }

    [Theory]
    [InlineData("sick")]
    [InlineData("stage")]
    [InlineData("days")]
    public async Task Run_AtEpsilonOne_RemovesMostOfTheError(string target)
    {
        var task = TaskOf(target);
        var (run, play) = Start(task, Usual, epsilon: 1);
        var model = TreesFile.GrownIn((await play.With(Patients.Lines(task, 6000)).RunAsync(run.Begin)).Content)!;
        string test = play.Write("test", Patients.Lines(task, 1000, seed: 2));
        double error = JointTreesTests.ErrorOf(XgboostReader.Read(TreeOwners.Bytes(model)), test);
        Assert.InRange(error / JointTreesTests.ErrorOf(model with { Trees = [] }, test), 0, 0.45);
    }

    private static TableTask TaskOf(string target) =>
        Patients.WithBounds(new[] { Patients.Sick, Patients.Stage, Patients.Days }.Single(task => task.Target.Name == target));

    private (PrivateTreeRun Run, LeadingOwners Play) Start(TableTask task, TreeSettings settings, double epsilon)
    {
        var run = PrivateTreeRun.Calibrate(task, settings, new PrivacyBudget(epsilon, 1e-5), leaders: 3)!;
        return (run, new LeadingOwners(Folder, task, run, source => new PrivateTreeParty(source)));
    }
}
