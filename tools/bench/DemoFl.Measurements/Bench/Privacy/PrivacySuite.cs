using DemoFl.Learning;
using DemoFl.Measurements.Bench.Ledgers;
using DemoFl.Privacy;
using DemoFl.Tables;

namespace DemoFl.Measurements.Bench.Privacy;

/// <summary>
/// Test error in % at a total per-row epsilon of 1, with noise from each of three leaders, from each party, or none; and for a ledger with
/// the same total budget. Learning rate, clipping norm and rounds are the job defaults.
/// </summary>
internal sealed class PrivacySuite : ISuite
{
    private const int Rounds = 20,
        Leaders = 3,
        Blocks = 200;
    private const double Rate = 30,
        Clip = 0.5;

    private static readonly PrivacyBudget Budget = new(1, 1e-5);

    public string Name => "privacy";

    public async Task<IReadOnlyList<Row>> MeasureAsync(bool isQuick)
    {
        double[] mostErrors = [0.5, 0.7, 1.6, 7];
        List<Row> rows = [.. Measure("synthetic", holders: 30, nearest: 15, LedgerSuite.SyntheticOf, mostErrors, isQuick)];
        string cancer = Path.Combine(Environment.GetEnvironmentVariable("DEMOFL_DATA") ?? "", "tabular", "breast_cancer.csv");
        if (File.Exists(cancer))
        {
            rows.AddRange(
                Measure(
                    "cancer",
                    holders: 10,
                    nearest: 6,
                    seed => Datasets.Load($"csv:{cancer},test=0.26,seed={seed}"),
                    [4.5, 8.5, 16, 40],
                    isQuick
                )
            );
        }
        else
        {
            await Console.Error.WriteLineAsync("  breast cancer is left out: DEMOFL_DATA names no folder with tabular/breast_cancer.csv");
        }

        return rows;
    }

    private static IEnumerable<Row> Measure(string set, int holders, int nearest, Func<int, TrainTest> dataOf, double[] most, bool isQuick)
    {
        (string Who, int Sources)[] noises = [("nobody", 0), ("leaders", Leaders), ("holders", holders)];
        foreach (var (i, (who, sources)) in noises.Index())
        {
            yield return LedgerSuite.Median($"privacy-{set}-{who}", most[i], isQuick, seed =>
                ErrorOf(dataOf(seed), holders, sources, isQuick ? 5 : Rounds)
            );
        }

        yield return LedgerSuite.Median($"privacy-{set}-ledger", most[3], isQuick, seed =>
            LedgerSuite.ErrorOf(dataOf(seed), holders, nearest, garbage: 0, BlockEpsilon(), isQuick)
        );
    }

    private static double ErrorOf(TrainTest data, int holders, int sources, int rounds)
    {
        // The ledger standardises features over all rows, which differential privacy does not allow here.
        data = new TrainTest(data.Train.Unscaled!, data.Test.Unscaled!);
        var task = SchemaOf(data);
        var model = task.Build(Models.Prepared("softmax"));
        float[] start = model.Initialise(1);
        PublicBounds.Apply(task, model, start);
        var terms = new NoiseTerms((uint)(Budget.NoiseFor(rounds) * ClippedSum.MostChange), rounds, Clip, PrivacyUnit.Record)
        {
            Middles = rounds / 5,
        };
        var parts = Partitioner.Split(data.Train, "iid", holders, seed: 1);
        Dataset[] parties = [.. parts.Select(part => data.Train.Subset(part))];
        float[] trained = PrivateRehearsal.Train(model, start, parties, terms, Rate, sources);
        return 100 * (1 - Evaluator.Evaluate(model, trained, data.Test, CancellationToken.None).Accuracy);
    }

    /// <summary>The per-block epsilon that composes to the total budget.</summary>
    private static double BlockEpsilon()
    {
        double low = 0,
            high = Budget.Epsilon;
        while (high - low > 1e-5)
        {
            double middle = (low + high) / 2;
            (low, high) =
                PrivacyLoss.Of(PrivacySpending.Pure(middle, Blocks)).EpsilonAt(Budget.Delta) > Budget.Epsilon
                    ? (low, middle)
                    : (middle, high);
        }

        return low;
    }

    /// <summary>Numbers with round bounds, as `demofl data describe` proposes them.</summary>
    private static TableTask SchemaOf(TrainTest data)
    {
        var fields = Enumerable
            .Range(0, data.Train.Input.Length)
            .Select(column =>
            {
                float[] values =
                [
                    .. new[] { data.Train, data.Test }.SelectMany(d =>
                        Enumerable.Range(0, d.Count).Select(row => d.FeaturesOf(row)[column])
                    ),
                ];
                double unit = Math.Pow(10, Math.Floor(Math.Log10(values.Max() - values.Min())));
                return new SchemaField($"x{column}", FieldType.Number)
                {
                    Minimum = Math.Floor(values.Min() / unit) * unit,
                    Maximum = Math.Ceiling(values.Max() / unit) * unit,
                };
            });
        return new TableTask(new TableSchema([.. fields, new SchemaField("class", FieldType.YesNo) { Levels = ["0", "1"] }], "class"));
    }
}
