using DemoFl.Learning;
using DemoFl.Ledger;

namespace DemoFl.Measurements.Bench.Ledgers;

/// <summary>Test error in % of LearningChain and both schedules of LearningChainEx, on the paper's sphere data.</summary>
internal sealed class LedgerScheduleSuite : ISuite
{
    private const int Seeds = 9;

    private static readonly (string Name, int Blocks, bool? Decays)[] Variants =
    [
        ("per-block", 200, null),
        ("uniform", 200, false),
        ("decaying", 200, true),
        ("decaying-5-blocks", 5, true),
    ];

    /// <summary>For each variant, the recorded median of 15 seeds in NumPy.</summary>
    private static readonly (int Epsilon, double[] Errors)[] References =
    [
        (1, [0.28, 16, 48, 25]),
        (20, [0.35, 0.99, 38, 2.7]),
        (60, [0.34, 0.45, 28, 2.4]),
    ];

    public string Name => "ledger-ex";

    public Task<IReadOnlyList<Row>> MeasureAsync(bool isQuick)
    {
        TrainTest[] spheres = [.. Enumerable.Range(1, isQuick ? 1 : Seeds).Select(LedgerSuite.SyntheticOf)];
        List<Row> rows = [];
        foreach (var (epsilon, references) in isQuick ? References[..1] : References)
        {
            foreach (var ((name, blocks, decays), reference) in Variants.Zip(references))
            {
                double[] errors = Array.ConvertAll(spheres, data => ErrorOf(data, epsilon, isQuick ? 2 : blocks, decays));
                rows.Add(Row.Compare($"ledger-ex-{name}-{epsilon}", "%", errors, [.. errors.Select(_ => reference)]));
            }
        }

        return Task.FromResult<IReadOnlyList<Row>>(rows);
    }

    private static double ErrorOf(TrainTest data, double epsilon, int blocks, bool? decays) =>
        new LedgerCourse(data, Holders: 30, new AggregationRule(RuleKind.Nearest, 15), blocks)
        {
            Epsilon = decays is null ? epsilon : 0,
            Schedule = decays is null ? null : new EpsilonSchedule(epsilon, blocks, decays.Value),
            HasVotes = false,
        }.Error();
}
