using DemoFl.Learning;
using DemoFl.Measurements.Bench.Ledgers;
using DemoFl.Privacy;
using DemoFl.Tables;

namespace DemoFl.Measurements.Bench.Privacy;

/// <summary>
/// Test error in % at a total per-row epsilon of 1, with noise from each of three leaders, from each party, or none. Learning rate,
/// clipping norm and rounds are the job defaults.
/// </summary>
internal sealed class PrivacySuite : ISuite
{
    private const int Rounds = 20,
        Leaders = 3;
    private const double Rate = 30,
        Clip = 0.5;

    private static readonly PrivacyBudget Budget = new(1, 1e-5);

    public string Name => "privacy";

    public async Task<IReadOnlyList<Row>> MeasureAsync(bool isQuick)
    {
        double[] mostErrors = [0.5, 0.7, 1.6];
        List<Row> rows = [.. Measure("synthetic", holders: 30, Sphere.Draw, mostErrors, isQuick)];
        string cancer = Path.Combine(Environment.GetEnvironmentVariable("DEMOFL_DATA") ?? "", "tabular", "breast_cancer.csv");
        if (File.Exists(cancer))
        {
            TrainTest CancerOf(int seed) => Datasets.Load($"csv:{cancer},test=0.26,seed={seed}");
            rows.AddRange(Measure("cancer", holders: 10, CancerOf, [4.5, 8.5, 16], isQuick));
        }
        else
        {
            await Console.Error.WriteLineAsync("  breast cancer is left out: DEMOFL_DATA names no folder with tabular/breast_cancer.csv");
        }

        return rows;
    }

    private static IEnumerable<Row> Measure(string set, int holders, Func<int, TrainTest> dataOf, double[] most, bool isQuick)
    {
        (string Who, int Sources)[] noises = [("nobody", 0), ("leaders", Leaders), ("holders", holders)];
        foreach (var (i, (who, sources)) in noises.Index())
        {
            yield return Median($"privacy-{set}-{who}", most[i], isQuick, seed =>
                ErrorOf(dataOf(seed), holders, sources, isQuick ? 5 : Rounds)
            );
        }
    }

    /// <summary>Samples until the median is conclusive: fresh noise moves a median of nine seeds by more than some budgets allow.</summary>
    private static Row Median(string name, double most, bool isQuick, Func<int, double> errorOf)
    {
        var (median, seeds) = isQuick ? (errorOf(1), 1) : SettledMedian.Of(errorOf, most);
        Console.Error.WriteLine($"  {name}: {seeds} seeds");
        return Row.AtMost(name, "%", most, median);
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
