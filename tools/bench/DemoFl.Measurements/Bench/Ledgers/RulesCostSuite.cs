using System.Collections.Immutable;
using System.Diagnostics;
using DemoFl.Learning;

namespace DemoFl.Measurements.Bench.Ledgers;

/// <summary>Time per round of each robust aggregation rule against numpy, whose result must match. Both use all cores.</summary>
internal sealed class RulesCostSuite : ISuite
{
    private const int Updates = 100,
        Length = 100_000,
        Byzantine = 30,
        Blocks = 5,
        WarmUps = 1,
        Turns = 3;

    /// <summary>Tolerance relative to the largest coordinate: numpy computes in doubles and sums in another order.</summary>
    private const double Rounding = 1e-6;

    /// <summary>Minimum duration of a sample on both sides. A single run may end before all its threads are scheduled.</summary>
    private static readonly TimeSpan LeastTurn = TimeSpan.FromMilliseconds(100);

    public string Name => "rules-cost";

    public async Task<IReadOnlyList<Row>> MeasureAsync(bool isQuick)
    {
        var updates = Make(isQuick ? 1_000 : Length);
        var (blocks, warmUps, turns, least) = isQuick ? (1, 0, 1, TimeSpan.Zero) : (Blocks, WarmUps, Turns, LeastTurn);
        var taken = NumpyRules.Names.ToDictionary(name => name, _ => new Milliseconds(Ours: [], Theirs: []));

        // Interleaved batches, so that machine slowdowns affect both sides. The first warms up the JIT.
        for (int block = -warmUps; block < blocks; block++)
        {
            foreach (
                var (name, (theirs, expected)) in NumpyRules.Names.Zip(
                    await NumpyRules.RunAsync(updates, Byzantine, warmUps + turns, least)
                )
            )
            {
                var rule = AggregationRule.Parse(name is "trimmed-mean" or "krum" or "multi-krum" ? $"{name}:{Byzantine}" : name)!;
                RequireEqual(name, rule.Of(updates), expected);
                double[] ours = InTurn.Run(warmUps, turns, () => 1e3 * SecondsOf(() => rule.Of(updates), least))[0];
                if (block < 0)
                    continue;
                taken[name].Ours.AddRange(ours);
                taken[name].Theirs.AddRange(theirs[warmUps..].Select(seconds => 1e3 * seconds));
            }
        }

        List<Row> rows = [];
        foreach (var (name, times) in taken)
        {
            if (times.Theirs.Count > 0)
            {
                rows.Add(Row.Compare($"rule-{name}", "ms", times.Ours, times.Theirs, Budget.AtMost(1)));
            }
        }

        return rows;
    }

    private static double SecondsOf(Action rule, TimeSpan least)
    {
        var watch = Stopwatch.StartNew();
        int calls = 0;
        for (; calls == 0 || watch.Elapsed < least; calls++)
            rule();
        return watch.Elapsed.TotalSeconds / calls;
    }

    /// <summary>Honest updates that agree up to noise, and widely scattered poisoned ones.</summary>
    private static ImmutableArray<long>[] Make(int length)
    {
        var random = new Random(1);
        double[] truth = [.. Enumerable.Range(0, length).Select(_ => Gaussian.Draw(random))];
        var updates = new ImmutableArray<long>[Updates];
        for (int i = 0; i < Updates; i++)
        {
            bool isHonest = i % 10 < 7;
            updates[i] = [.. truth.Select(value => Coordinate(value, isHonest))];
        }

        return updates;

        long Coordinate(double trueValue, bool isHonest)
        {
            double noise = Gaussian.Draw(random);
            double value = isHonest ? trueValue + noise : 10 * noise;
            return (long)(value * (1 << 20));
        }
    }

    private static void RequireEqual(string rule, RuleOutcome outcome, double[] expected)
    {
        var means = outcome.Sum.Select(sum => (double)sum / outcome.Count);
        double apart = means.Zip(expected, (ours, theirs) => Math.Abs(ours - theirs)).Max();
        if (!(apart <= Rounding * expected.Max(Math.Abs)))
        {
            throw new MeasurementException($"numpy's {rule} is another: a number differs by {apart}.");
        }
    }

    private sealed record Milliseconds(List<double> Ours, List<double> Theirs);
}
