using DemoFl.Learning;
using DemoFl.Sharing.Replicated;
using DemoFl.Tests;
using DemoFl.Trees;

namespace DemoFl.Measurements.Bench.Trees;

/// <summary>
/// Coopetitive trees with three owner processes: time and accuracy against trees with revealed histograms, and communication rounds between
/// leaders, which dominate on a WAN.
/// </summary>
internal sealed class JointTreesSuite : ISuite
{
    private const int Owners = 3,
        Rows = 50_000,
        Columns = 28,
        Bins = 32,
        Trees = 20,
        Depth = 3;

    public string Name => "joint-trees";

    public async Task<IReadOnlyList<Row>> MeasureAsync(bool isQuick)
    {
        var folder = Directory.CreateTempSubdirectory("demofl-joint-");
        try
        {
            var made = new SyntheticRows(Columns, mainEffect: 0.5);
            await File.WriteAllTextAsync(Path.Combine(folder.FullName, "schema.json"), made.Task.Schema.ToJson());
            for (int owner = 0; owner < Owners; owner++)
            {
                made.Write(Path.Combine(folder.FullName, $"{owner}.csv"), (isQuick ? 600 : Rows) / Owners);
            }

            string test = Path.Combine(folder.FullName, "test.csv");
            made.Write(test, isQuick ? 500 : 20_000);
            List<Row> rows = [];
            foreach (int depth in isQuick ? [Depth] : new[] { Depth, Depth + 2 })
            {
                string name = depth == Depth ? "joint-trees" : "joint-trees-deep";
                int trees = isQuick ? 1 : Trees;
                var joint = await RunAsync(folder.FullName, "coopetitive", depth, trees);
                var open = await RunAsync(folder.FullName, "masked", depth, trees);
                double openArea = AreaOf(TreesFile.Read(open.Model), made.Read(test));
                double jointArea = AreaOf(TreesFile.Read(joint.Model), made.Read(test));
                var areaBudget = Budget.AtLeast(1 - (0.003 / openArea));
                rows.Add(Row.Compare(name, "s", [joint.Seconds], [open.Seconds]));
                rows.Add(Row.Compare($"{name}-sent", "MB", [joint.Sent], [open.Sent]));
                rows.Add(Row.Compare($"{name}-auc", "AUC", [jointArea], [openArea], areaBudget));
            }

            var (waits, megabytes) = await TreeAsync(made);
            rows.Add(Row.AtMost("joint-trees-messages", "a tree", 438, waits));
            rows.Add(Row.AtMost("joint-trees-leader", "MB a tree", 9.4, megabytes));
            return rows;
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    private static Task<TreeProcesses> RunAsync(string folder, string layout, int depth, int trees) =>
        TreeProcesses.RunAsync(
            folder,
            TreeProcesses.TablesOf(folder, Owners),
            layout == "masked" ? "trees" : VerifiedTreeRun.Subject,
            [
                $"layout={layout}",
                $"rounds={trees}",
                $"max-depth={depth}",
                $"max-bin={Bins}",
                "lr=0.3",
                .. layout == "masked" ? ["held-out=0"] : Array.Empty<string>(),
            ]
        );

    /// <summary>The area under the ROC curve of a binary model on a table.</summary>
    private static double AreaOf(BoostedTrees model, PartyTable table)
    {
        float ScoreOf(int row) => model.Predict(table.Values[row])[1];
        var byScore = table.Targets.Index().GroupBy(row => ScoreOf(row.Index), row => row.Item);
        double below = 0;
        double rankSum = 0;
        foreach (var tied in byScore.OrderBy(tied => tied.Key))
        {
            int count = tied.Count();
            rankSum += tied.Sum() * (below + ((count + 1) / 2.0));
            below += count;
        }

        double positives = table.Targets.Count(target => target == 1);
        return ClassMetrics.AucOf(rankSum, positives, below - positives);
    }

    /// <summary>Communication rounds and bytes received per leader for one tree, in process. Neither depends on the row count.</summary>
    private static async Task<(double Waits, double Megabytes)> TreeAsync(SyntheticRows made)
    {
        float[] ofColumn = [.. Enumerable.Range(0, Bins - 1).Select(i => (float)i)];
        float[][] edges = [.. Enumerable.Repeat(ofColumn, Columns)];
        var progress = JointProgress
            .Read(
                JointProgress.Begin(
                    made.Task,
                    new TreeSettings
                    {
                        Depth = Depth,
                        Bins = Bins,
                        MinRows = 1,
                        MinChildWeight = 0,
                        HeldOut = 0,
                    }
                )
            )
            .WithEdges(16, [.. edges]);
        var leaders = new ThreeLeaders();
        var random = new Random(1);
        while (progress.Trees!.Round == 0)
        {
            var parts = ThreeLeaders.Split(SumsOf(progress, random), random);
            var concluded = await leaders.DoAsync(leader =>
                JointLevel.ConcludeAsync(progress, leader, [.. parts[leader.Index].Select(x => (long)x.Low)])
            );
            progress = progress.With(concluded[0]);
        }

        return (leaders.Rounds, leaders.BytesEach / 1e6);
    }

    /// <summary>Random histograms for every tree node, with each row in one bin per feature.</summary>
    private static Int192[] SumsOf(JointProgress progress, Random random)
    {
        const int RowsEach = 500;
        var (layout, _, units) = progress.Level();
        int cells = layout.Width * layout.Measured.Length;
        var sums = new Int192[3 * cells];
        for (int row = 0; row < RowsEach * layout.Measured.Length; row++)
        {
            long gradient = random.Next(2) == 0 ? -1 : 1;
            foreach (int offset in layout.Offsets)
            {
                int cell = (row / RowsEach * layout.Width) + offset + random.Next(Bins);
                sums[cell] += gradient << (units.GradientBits - 1);
                sums[cells + cell] += 1L << (units.HessianBits - 2);
                sums[(2 * cells) + cell] += 1;
            }
        }

        return sums;
    }
}
