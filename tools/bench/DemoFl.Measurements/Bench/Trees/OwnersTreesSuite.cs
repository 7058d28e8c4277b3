using System.Collections.Immutable;
using DemoFl.Learning;
using DemoFl.Measurements.Bench.Tables;
using DemoFl.Privacy;
using DemoFl.Trees;

namespace DemoFl.Measurements.Bench.Trees;

/// <summary>
/// Accuracy of trees on real multi-owner datasets against XGBoost on the pooled data. Trained without the protocol, which tests show gives
/// identical bytes.
/// </summary>
internal sealed class OwnersTreesSuite : ISuite
{
    private const int Seeds = 8;

    /// <summary>Per dataset: XGBoost's median over as many seeds, and the acceptance threshold.</summary>
    private static readonly (string Name, double Pooled, double Wanted)[] References =
    [
        ("heart", 0.884, 0.877),
        ("churn", 0.855, 0.851),
        ("churn-by-contract", 0.856, 0.852),
        ("students", 2.18, 2.21),
        ("bike", 220, 225.4),
    ];

    public string Name => "trees-owners";

    public async Task<IReadOnlyList<Row>> MeasureAsync(bool isQuick)
    {
        if (OwnersTables.FindFolder() is not { } data)
        {
            return [];
        }

        List<Row> rows = [];
        foreach (var (name, pooled, wanted) in isQuick ? References[..1] : References)
        {
            var folder = Directory.CreateTempSubdirectory("demofl-trees-");
            try
            {
                var tables = OwnersTables.All.Single(t => t.Name == name);
                double[] reached = await MeasureAsync(new TableStudy(tables, data, folder.FullName), isQuick ? 1 : Seeds);
                var budget = tables.IsError ? Budget.AtMost(wanted / pooled) : Budget.AtLeast(wanted / pooled);
                rows.Add(Row.Compare($"trees-{name}", tables.IsError ? "RMSE" : "AUC", reached, [.. reached.Select(_ => pooled)], budget));
            }
            finally
            {
                folder.Delete(recursive: true);
            }
        }

        return rows;
    }

    private static async Task<double[]> MeasureAsync(TableStudy study, int seeds)
    {
        string[] owners = await study.PrepareAsync(CancellationToken.None);
        string test = await study.PrepareTestAsync(CancellationToken.None);
        var task = TableTask.Read(study.Schema);
        var all = new FloatRows(new TreeInputs(task.Schema).Features.Length);
        var targets = new List<float>();
        foreach (string owner in owners)
        {
            var table = PartyTable.Read(Datasets.TableOf(owner, DatasetLimits.None), task, salt: null, CancellationToken.None);
            for (int row = 0; row < table.Values.Count; row++)
            {
                all.Add(Array.ConvertAll(table.Values[row].ToArray(), value => (double)value));
            }

            targets.AddRange(table.Targets);
        }

        // The settings of the XGBoost reference.
        var settings = new TreeSettings
        {
            Rounds = task.Objective.IsRegression ? 200 : 100,
            Depth = 4,
            LearningRate = 0.1,
            RowShare = 0.8,
            ColumnShare = 0.5,
            HeldOut = 0,
            MinRows = 10,
        };
        var together = new PartyTable(all, [.. targets], ImmutableSortedDictionary<string, ColumnVersion>.Empty);
        var scores = new double[seeds];
        for (int i = 0; i < seeds; i++)
        {
            var seeded = settings with { Seed = (ulong)(i + 1) };
            var model = PooledTrees.Grow(task, seeded, together, Environment.ProcessorCount, CancellationToken.None);
            scores[i] = study.Evaluate(model, test, CancellationToken.None);
        }

        return scores;
    }
}
