using System.Diagnostics;
using DemoFl.Market;

namespace DemoFl.Measurements.Bench.Market;

/// <summary>Encrypted training with all participants in this process.</summary>
internal static class EncryptedSteps
{
    /// <summary>Seconds to compute and aggregate all owners' answers on all cores.</summary>
    public static double Run(PaillierKey key, int owners, int columns, int steps)
    {
        var random = new Random(1);
        var order = RegressionOrder.WithRamp(columns, steps, columns, labelSize: 10);
        RegressionOwner[] parties =
        [
            .. Enumerable
                .Range(0, owners)
                .Select(_ =>
                {
                    double[][] rows =
                    [
                        .. Enumerable
                            .Range(0, 88)
                            .Select(_ => Enumerable.Range(0, columns).Select(_ => (random.NextDouble() * 2) - 1).ToArray()),
                    ];
                    return new RegressionOwner(key.Public, order, rows, [.. rows.Select(r => r[0])], 1.0 / owners);
                }),
        ];
        var answers = new SealedModel[owners];
        long begin = Stopwatch.GetTimestamp();
        SealedModel model = FirstModel.Of(key, new double[columns]),
            before = model;
        for (int step = 0; step < steps; step++)
        {
            var last = model;
            Parallel.For(0, owners, i => answers[i] = parties[i].Answer(last));
            model = SealedModel.Add(key.Public, answers).GoOn(key.Public, last, before, order.MomentumAfter(last.Steps));
            before = last;
        }

        return Stopwatch.GetElapsedTime(begin).TotalSeconds;
    }
}
