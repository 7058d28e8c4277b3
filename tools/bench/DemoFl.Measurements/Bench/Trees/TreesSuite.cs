using System.Diagnostics;
using DemoFl.Learning;
using DemoFl.Trees;

namespace DemoFl.Measurements.Bench.Trees;

/// <summary>Tree training on one dataset against XGBoost's <c>hist</c>: time and accuracy.</summary>
/// <param name="onAllCores">Whether to measure only the wall time on all cores, in alternating pairs.</param>
internal sealed class TreesSuite(bool onAllCores = false) : ISuite
{
    public const int Rows = 100_000,
        Columns = 28;

    private const int Seeds = 8,
        ThreadPairs = 3;

    /// <summary>Prints CPU seconds, wall seconds and test AUC per seed.</summary>
    private const string Xgboost = """
        import sys, time, numpy, pandas, xgboost
        from sklearn.metrics import roc_auc_score
        train, test, threads, seeds = sys.argv[1], sys.argv[2], int(sys.argv[3]), int(sys.argv[4])
        def read(path):
            rows = pandas.read_csv(path)
            return rows.drop(columns='y').values.astype(numpy.float32), rows.y.values
        (x, y), (z, t) = read(train), read(test)
        for seed in range(1, seeds + 1):
            data = xgboost.DMatrix(x, y, nthread=threads)
            cpu, wall = time.process_time(), time.time()
            how = dict(tree_method='hist', max_depth=6, eta=0.1, subsample=0.8, colsample_bytree=0.8, seed=seed, nthread=threads, objective='binary:logistic')
            model = xgboost.train(how, data, 100)
            print(time.process_time() - cpu, time.time() - wall, roc_auc_score(t, model.predict(xgboost.DMatrix(z))))
        """;

    private static readonly TreeSettings Settings = new()
    {
        Rounds = 100,
        Depth = 6,
        LearningRate = 0.1,
        RowShare = 0.8,
        ColumnShare = 0.8,
        HeldOut = 0,
        MinRows = 1,
    };

    public string Name => onAllCores ? "trees-threads" : "trees";

    public async Task<IReadOnlyList<Row>> MeasureAsync(bool isQuick)
    {
        var folder = Directory.CreateTempSubdirectory("demofl-trees-");
        try
        {
            int rows = isQuick ? 2_000 : Rows,
                seeds = isQuick ? 1 : Seeds;
            var made = new SyntheticRows(Columns);
            string train = Path.Combine(folder.FullName, "train.csv"),
                test = Path.Combine(folder.FullName, "test.csv");
            made.Write(train, rows);
            made.Write(test, rows / 5);
            var table = made.Read(train);
            var fresh = made.Read(test);
            if (onAllCores)
            {
                List<double> own = [],
                    reference = [];
                for (int pair = 0; pair < (isQuick ? 1 : ThreadPairs); pair++)
                {
                    // The second seed counts, so that both sides are warm.
                    own.Add(Measure(made.Task, table, fresh, Environment.ProcessorCount, seeds: 2)[1].Wall);
                    reference.AddRange((await XgboostAsync(train, test, Environment.ProcessorCount, seeds: 2)).Skip(1).Select(t => t.Wall));
                }

                return reference.Count == 0 ? [] : [Row.Compare(Name, "s", own, reference, Budget.AtMost(1))];
            }

            List<Row> measured = [];
            var ours = Measure(made.Task, table, fresh, threads: 1, seeds);
            if (await XgboostAsync(train, test, threads: 1, seeds) is { Length: > 0 } theirs)
            {
                double[] ourCpu = [.. ours.Select(run => run.Cpu)];
                double[] theirCpu = [.. theirs.Select(run => run.Cpu)];
                measured.Add(Row.Compare("trees-cpu", "CPU-s", ourCpu, theirCpu, Budget.AtMost(1.2)));

                double[] ourAreas = [.. ours.Select(run => run.Area)];
                double[] theirAreas = [.. theirs.Select(run => run.Area)];
                var areaBudget = Budget.AtLeast(1 - (0.002 / theirAreas.Average()));
                measured.Add(Row.Compare("trees-auc", "AUC", ourAreas, theirAreas, areaBudget));
            }

            return measured;
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    /// <summary>The CPU seconds of one model on one thread.</summary>
    public static double CpuOf(TableTask task, PartyTable table) => Grow(task, table, threads: 1, seed: 1).Cpu;

    /// <summary>The area under the ROC curve of a binary model on a table.</summary>
    public static double AreaOf(BoostedTrees model, PartyTable table)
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

    private static Trial[] Measure(TableTask task, PartyTable table, PartyTable fresh, int threads, int seeds)
    {
        var trials = new Trial[seeds];
        for (int i = 0; i < seeds; i++)
        {
            var (model, cpu, wall) = Grow(task, table, threads, seed: i + 1);
            trials[i] = new Trial(cpu, wall, AreaOf(model, fresh));
        }

        return trials;
    }

    private static (BoostedTrees Model, double Cpu, double Wall) Grow(TableTask task, PartyTable table, int threads, int seed)
    {
        var cpu = Environment.CpuUsage.TotalTime;
        long begin = Stopwatch.GetTimestamp();
        var model = PooledTrees.Grow(task, Settings with { Seed = (ulong)seed }, table, threads, CancellationToken.None);
        return (model, (Environment.CpuUsage.TotalTime - cpu).TotalSeconds, Stopwatch.GetElapsedTime(begin).TotalSeconds);
    }

    /// <summary>Runs XGBoost; empty if it is not installed.</summary>
    private static async Task<Trial[]> XgboostAsync(string train, string test, int threads, int seeds)
    {
        double[][] lines = await PeerPython.RunAsync(Xgboost, train, test, $"{threads}", $"{seeds}");
        return Array.ConvertAll(lines, line => new Trial(line[0], line[1], line[2]));
    }

    /// <summary>The CPU seconds, wall seconds and test AUC of one seed's model.</summary>
    private readonly record struct Trial(double Cpu, double Wall, double Area);
}
