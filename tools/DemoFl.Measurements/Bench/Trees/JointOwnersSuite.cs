using DemoFl.Measurements.Bench.Tables;
using DemoFl.Trees;

namespace DemoFl.Measurements.Bench.Trees;

/// <summary>
/// Accuracy of coopetitive trees on real multi-owner datasets, against trees whose histograms are revealed to the server. One process per
/// owner.
/// </summary>
internal sealed class JointOwnersSuite : ISuite
{
    private const int Trees = 30,
        Seeds = 5;
    private static readonly string[] Names = ["heart", "churn", "churn-by-contract"];

    public string Name => "joint-trees-owners";

    public async Task<IReadOnlyList<Row>> MeasureAsync(bool isQuick)
    {
        if (OwnersTables.FindFolder() is not { } data)
        {
            return [];
        }

        List<Row> rows = [];
        foreach (string name in isQuick ? Names[..1] : Names)
        {
            var folder = Directory.CreateTempSubdirectory("demofl-joint-");
            try
            {
                var study = new TableStudy(OwnersTables.All.Single(t => t.Name == name), data, folder.FullName);
                string[] owners = await study.PrepareAsync(CancellationToken.None);
                string test = await study.PrepareTestAsync(CancellationToken.None);
                List<double> joint = [],
                    open = [];
                for (int seed = 1; seed <= (isQuick ? 1 : Seeds); seed++)
                {
                    joint.Add(await ReachAsync("coopetitive", JointTreeRun.Subject, seed));
                    open.Add(await ReachAsync("masked", "trees", seed));
                }

                rows.Add(Row.Compare($"joint-trees-{name}", "AUC", joint, open, Budget.AtLeast(1 - (0.003 / Quantile.Median(open)))));

                async Task<double> ReachAsync(string layout, string taskName, int seed)
                {
                    var grown = await TreeProcesses.RunAsync(
                        folder.FullName,
                        owners,
                        taskName,
                        [
                            $"layout={layout}",
                            $"seed={seed}",
                            $"rounds={(isQuick ? 2 : Trees)}",
                            "max-depth=3",
                            "max-bin=32",
                            "lr=0.1",
                            "subsample=0.8",
                            "colsample=0.5",
                            "held-out=0",
                        ]
                    );
                    return study.Evaluate(TreesFile.Read(grown.Model), test, CancellationToken.None);
                }
            }
            finally
            {
                folder.Delete(recursive: true);
            }
        }

        return rows;
    }
}
