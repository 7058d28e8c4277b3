using DemoFl.Learning;

namespace DemoFl.Measurements.Bench.Ledgers;

/// <summary>
/// Robust aggregation on MNIST in a ledger: 100 parties with 120 images each, some sending noise of standard deviation 200. Test error in %
/// after 200 rounds with one seed, against recorded numpy results.
/// </summary>
internal sealed class RulesSuite : ISuite
{
    private const int Holders = 100,
        Images = 12_000,
        Rounds = 200;

    /// <summary>Relative to the mean of a party's gradients, not their sum.</summary>
    private const double Sigma = 200,
        LearningRate = 10;

    /// <summary>Tolerance in percentage points, and the error above which a model is at chance level.</summary>
    private const double Points = 2,
        Guessing = 80;

    /// <summary>Error in % by aggregation rule and number of Byzantine parties. In the last entries they collude.</summary>
    private static readonly (string Rule, int Byzantine, double Error, bool AreColluding)[] Expected =
    [
        ("mean", 10, 90, false),
        ("mean", 40, 93, false),
        ("mean", 70, 91, false),
        ("nearest:30", 10, 13, false),
        ("nearest:30", 40, 13, false),
        ("nearest:30", 70, 25, false),
        ("multi-krum:10", 10, 13, false),
        ("multi-krum:40", 40, 13, false),
        ("multi-krum:70", 70, 13, false),
        ("multi-krum:30", 10, 13, false),
        ("multi-krum:30", 40, 87, false),
        ("multi-krum:30", 70, 88, false),
        ("nearest:30", 40, 88, true),
    ];

    public string Name => "rules";

    public async Task<IReadOnlyList<Row>> MeasureAsync(bool isQuick)
    {
        string mnist = Path.Combine(Environment.GetEnvironmentVariable("DEMOFL_DATA") ?? "", "mnist");
        if (!Directory.Exists(mnist))
        {
            await Console.Error.WriteLineAsync("  left out: DEMOFL_DATA names no folder with mnist");
            return [];
        }

        var all = Datasets.Load($"mnist:{mnist}");
        var data = new TrainTest(all.Train.Subset([.. Enumerable.Range(0, Images)]), all.Test);
        List<Row> rows = [];
        foreach (var (rule, byzantine, error, areColluding) in isQuick ? Expected[3..4] : Expected)
        {
            var course = new LedgerCourse(data, Holders, AggregationRule.Parse(rule)!, isQuick ? 3 : Rounds)
            {
                Clip = (double)Holders / Images,
                LearningRate = LearningRate,
                Byzantine = byzantine,
                CreateByzantine = (index, key, examples) => new NoiseAttacker(index, key, examples, Sigma, areColluding),
            };
            rows.Add(RowOf($"rules-{rule}-{byzantine}-{(areColluding ? "one-vector" : "noise")}", error, course));
        }

        return rows;
    }

    private static Row RowOf(string name, double expected, LedgerCourse course)
    {
        double error = course.Error();

        // Intermediate errors get no verdict: they depend on whether a single poisoned update is selected.
        bool? ok;
        if (expected > Guessing)
        {
            ok = error > Guessing;
        }
        else if (expected < 20)
        {
            ok = Math.Abs(error - expected) <= Points;
        }
        else
        {
            ok = null;
        }

        return Row.Compare(name, "%", [error], [expected]) with
        {
            Ok = ok,
        };
    }
}
