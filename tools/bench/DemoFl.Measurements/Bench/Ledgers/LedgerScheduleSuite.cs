using DemoFl.Learning;
using DemoFl.Ledger;

namespace DemoFl.Measurements.Bench.Ledgers;

/// <summary>Test error in % of LearningChain and both schedules of LearningChainEx, on the paper's sphere data.</summary>
internal sealed class LedgerScheduleSuite : ISuite
{
    private const int Seeds = 9;

    private static readonly (string Name, bool? Decays, LearningRateSchedule Rate)[] Variants =
    [
        ("per-block", null, LearningRateSchedule.Sqrt),
        ("uniform", false, LearningRateSchedule.Sqrt),
        ("decaying", true, LearningRateSchedule.EpsilonSquared),
        ("decaying-sqrt", true, LearningRateSchedule.Sqrt),
    ];

    /// <summary>For each variant, the recorded median error in NumPy.</summary>
    private static readonly (int Epsilon, double[] Errors)[] References =
    [
        (1, [0.28, 16, 2.0, 48]),
        (20, [0.35, 0.99, 0.8, 38]),
        (60, [0.34, 0.45, 0.8, 28]),
    ];

    public string Name => "ledger-ex";

    public Task<IReadOnlyList<Row>> MeasureAsync(bool isQuick)
    {
        TrainTest[] spheres = [.. Enumerable.Range(1, isQuick ? 1 : Seeds).Select(Sphere.Draw)];
        List<Row> rows = [];
        foreach (var (epsilon, references) in isQuick ? References[..1] : References)
        {
            foreach (var ((name, decays, rate), reference) in Variants.Zip(references))
            {
                double[] errors = Array.ConvertAll(spheres, data => ErrorOf(data, epsilon, isQuick ? 2 : 200, decays, rate));
                rows.Add(Row.Compare($"ledger-ex-{name}-{epsilon}", "%", errors, [.. errors.Select(_ => reference)]));
            }
        }

        return Task.FromResult<IReadOnlyList<Row>>(rows);
    }

    private static double ErrorOf(TrainTest data, double epsilon, int blocks, bool? decays, LearningRateSchedule rate) =>
        new LedgerCourse(data, Holders: 30, new AggregationRule(RuleKind.Nearest, 15), blocks)
        {
            Epsilon = decays is null ? epsilon : 0,
            Schedule = decays is null ? null : new EpsilonSchedule(epsilon, blocks, decays.Value),
            RateSchedule = rate,
        }.Error();
}
