using DemoFl.Learning;

namespace DemoFl.Measurements.Bench.Ledgers;

/// <summary>
/// LearningChain's test error in % after 200 real blocks, against recorded medians of the same aggregation rule in numpy.
/// </summary>
internal sealed class LedgerSuite : ISuite
{
    private const int Rounds = 200,
        Dimensions = 10,
        Points = 30_000;

    private static readonly double[] Epsilons = [0, 0.3, 0.1];

    /// <summary>Reference errors per epsilon, by the number of Byzantine parties among 30.</summary>
    private static readonly (int Garbage, double[] Errors)[] Synthetic =
    [
        (0, [0.37, 0.41, 1.0]),
        (5, [0.37, 0.95, 1.7]),
        (12, [0.36, 1.2, 2.0]),
        (20, [0.31, 1.9, 3.5]),
    ];

    /// <summary>Medians of sixty seeds: with 149 test rows, medians of nine vary by several points.</summary>
    private static readonly double[] BreastCancer = [2.7, 5.7, 12.8];

    public string Name => "ledger";

    public async Task<IReadOnlyList<Row>> MeasureAsync(bool isQuick)
    {
        List<Row> rows = [];
        foreach (var (garbage, errors) in isQuick ? Synthetic[1..2] : Synthetic)
        {
            for (int i = 0; i < errors.Length; i++)
            {
                double epsilon = Epsilons[i];
                rows.Add(
                    Median($"ledger-{garbage}-of-30-{epsilon}", errors[i] + 0.5, isQuick, seed =>
                        ErrorOf(SyntheticOf(seed), holders: 30, nearest: 15, garbage, epsilon, isQuick)
                    )
                );
            }
        }

        string cancer = Path.Combine(Environment.GetEnvironmentVariable("DEMOFL_DATA") ?? "", "tabular", "breast_cancer.csv");
        if (!File.Exists(cancer))
        {
            await Console.Error.WriteLineAsync("  breast cancer is left out: DEMOFL_DATA names no folder with tabular/breast_cancer.csv");
            return rows;
        }

        for (int i = 0; i < BreastCancer.Length; i++)
        {
            double epsilon = Epsilons[i];
            double most = BreastCancer[i] + (epsilon == 0.1 ? 3 : 0.5);
            rows.Add(Median($"ledger-cancer-{epsilon}", most, isQuick, seed => CancerError(seed, epsilon)));
        }

        return rows;

        double CancerError(int seed, double epsilon)
        {
            var data = Datasets.Load($"csv:{cancer},test=0.26,seed={seed}");
            return ErrorOf(data, holders: 10, nearest: 6, garbage: 0, epsilon, isQuick);
        }
    }

    /// <summary>Samples until the median is conclusive: fresh noise moves a median of nine seeds by more than some budgets allow.</summary>
    internal static Row Median(string name, double most, bool isQuick, Func<int, double> errorOf)
    {
        var (median, seeds) = isQuick ? (errorOf(1), 1) : Statistics.SettledMedian.Of(errorOf, most);
        Console.Error.WriteLine($"  {name}: {seeds} seeds");
        return Row.AtMost(name, "%", most, median);
    }

    internal static double ErrorOf(TrainTest data, int holders, int nearest, int garbage, double epsilon, bool isQuick) =>
        new LedgerCourse(data, holders, new AggregationRule(RuleKind.Nearest, nearest), isQuick ? 10 : Rounds)
        {
            Byzantine = garbage,
            Epsilon = epsilon,
            HasVotes = false,
        }.Error();

    /// <summary>Points on a sphere, separated by a hyperplane through the origin.</summary>
    internal static TrainTest SyntheticOf(int seed)
    {
        var random = new Random(seed);
        double[] plane = Normal(random);
        return new TrainTest(Part(), Part());

        Dataset Part()
        {
            float[] features = new float[Points * Dimensions];
            int[] labels = new int[Points];
            for (int i = 0; i < Points; i++)
            {
                double[] x = Normal(random);
                double length = Math.Sqrt(x.Sum(v => v * v));
                for (int d = 0; d < Dimensions; d++)
                {
                    features[(i * Dimensions) + d] = (float)(x[d] / length);
                }

                labels[i] = x.Zip(plane, (a, b) => a * b).Sum() > 0 ? 1 : 0;
            }

            return new Dataset(new InputShape(1, 1, Dimensions), 2, features, labels);
        }
    }

    private static double[] Normal(Random random) => [.. Enumerable.Range(0, Dimensions).Select(_ => Gaussian.Draw(random))];
}
