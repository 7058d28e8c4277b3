using DemoFl.Measurements.Bench.Tables;
using DemoFl.Trees;

namespace DemoFl.Measurements.Bench.Trees;

/// <summary>
/// AUC of trees at epsilon 1 on the churn tables, with default settings and the loose bounds of <c>demofl data describe</c>. One process
/// per owner; three leaders add the noise.
/// </summary>
internal sealed class PrivateTreesSuite : ISuite
{
    private const int Runs = 5;

    /// <summary>XGBoost on the pooled rows, without noise.</summary>
    private const double Exact = 0.857;

    private const double Wanted = 0.83;

    public string Name => "private-trees";

    public async Task<IReadOnlyList<Row>> MeasureAsync(bool isQuick)
    {
        if (OwnersTables.FindFolder() is not { } data)
        {
            return [];
        }

        var folder = Directory.CreateTempSubdirectory("demofl-private-trees-");
        try
        {
            var study = new TableStudy(OwnersTables.All.Single(t => t.Name == "churn"), data, folder.FullName);
            string[] owners = await study.PrepareAsync(CancellationToken.None);
            string test = await study.PrepareTestAsync(CancellationToken.None);
            List<double> reached = [];
            for (int seed = 1; seed <= (isQuick ? 1 : Runs); seed++)
            {
                var grown = await TreeProcesses.RunAsync(folder.FullName, owners, TreeRun.Subject, ["epsilon=1", $"seed={seed}"]);
                reached.Add(study.Evaluate(TreesFile.Read(grown.Model), test, CancellationToken.None));
            }

            return [Row.Compare("private-trees-churn", "AUC", reached, [.. reached.Select(_ => Exact)], Budget.AtLeast(Wanted / Exact))];
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }
}
