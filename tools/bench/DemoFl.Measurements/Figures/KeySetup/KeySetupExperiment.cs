using DemoFl.Measurements.Figures.Charts;
using DemoFl.Measurements.Figures.Messages;

namespace DemoFl.Measurements.Figures.KeySetup;

/// <summary>DemoFL, figures 6 and 7, and SOFL, figure 4: what setting up costs, against leaders and against clients.</summary>
internal sealed class KeySetupExperiment(Workshop workshop, KeySetupSweep sweep)
    : Experiment<KeySetupRecord>(
        workshop,
        sweep.Name,
        $"computation and messages of the key agreement against {sweep.Counts}, with {sweep.Fixed} (DemoFL figs. 6, 7; SOFL fig. 4)"
    )
{
    private const int Repetitions = 21;
    private const ulong Seed = 1;

    public override Task RunAsync(CancellationToken cancellation)
    {
        using (var warmUp = new KeySetupRun(20, 3))
        {
            _ = Enumerable.Range(0, 10).Select(_ => warmUp.Measure()).Last();
        }

        var costs = sweep.Sizes.ToDictionary(s => s, _ => new List<KeySetupCost>());

        // Interleaved, so that machine slowdowns spread over all points.
        for (int repetition = 1; repetition <= Repetitions; repetition++)
        {
            foreach (var (nodes, leaders) in sweep.Sizes)
            {
                cancellation.ThrowIfCancellationRequested();
                using var run = new KeySetupRun(nodes, leaders);
                costs[(nodes, leaders)].Add(run.Measure());
            }

            Tell($"repetition {repetition} of {Repetitions}");
        }

        Keep(new KeySetupRecord("processor time", Repetitions, [.. sweep.Sizes.Select(s => PointOf(s.Nodes, s.Leaders, costs[s]))]));
        return Task.CompletedTask;
    }

    protected override IEnumerable<(string Name, string Svg)> Draw(KeySetupRecord measured)
    {
        var total = FitOf(measured, p => p.TotalMs);
        double last = sweep.At(measured.Points[^1]);
        yield return (
            Name,
            Chart.OfLines(
                $"Key agreement: computation against {sweep.Counts}",
                $"{sweep.Fixed}; {measured.Clock}, median of {measured.Repetitions}; R² of the fitted line: {total.RSquared:0.0000}",
                Chart.Scale(sweep.Counts, from: 0),
                Chart.Scale("seconds", from: 0),
                LineOf("all nodes together", 0, Stroke.Points, p => p.TotalMs),
                LineOf("one leader", 1, Stroke.Solid, p => p.LeaderMs),
                LineOf("one node as a party", 2, Stroke.Solid, p => p.NodeMs),
                new Line("fitted", 0, Stroke.Dotted, [new Point(0, total.At(0) / 1000), new Point(last, total.At(last) / 1000)])
            )
        );

        Line LineOf(string name, int colour, Stroke stroke, Func<KeySetupPoint, double> milliseconds) =>
            new(name, colour, stroke, [.. measured.Points.Select(p => new Point(sweep.At(p), milliseconds(p) / 1000))]);
    }

    protected override string Numbers(KeySetupRecord measured)
    {
        var table = new MarkdownTable("clients", "leaders", "one node as a party, ms", "one leader, ms", "all together, ms", "messages");
        foreach (var p in measured.Points.Where(p => sweep.At(p) is 1 or 3 or 7 or 10 or 15 or 100 or 1_000))
        {
            table.Add($"{p.Nodes:N0}", $"{p.Leaders}", $"{p.NodeMs:0.00}", $"{p.LeaderMs:N1}", $"{p.TotalMs:N0}", $"{p.Messages:N0}");
        }

        var (time, messages) = (FitOf(measured, p => p.TotalMs), FitOf(measured, p => p.Messages));
        return $"{table}\nAll together, a straight line: {time.Slope:0.00} ms for each of the {sweep.Counts}, "
            + $"R² = **{time.RSquared:0.0000}**. Messages: {messages.Slope:0.0} for each, R² = {messages.RSquared:0.0000}.";
    }

    private static KeySetupPoint PointOf(int nodes, int leaders, List<KeySetupCost> costs)
    {
        long messages = MessageCount.Run(Layout.Masked, nodes, leaders, rounds: 1, Seed).SetUp;
        return new KeySetupPoint(nodes, leaders, messages, Median(c => c.NodeMs), Median(c => c.LeaderMs), Median(c => c.TotalMs));

        double Median(Func<KeySetupCost, double> of) => Math.Round(Quantile.Median(costs.Select(of)), 4);
    }

    private LinearFit FitOf(KeySetupRecord measured, Func<KeySetupPoint, double> value) =>
        LinearFit.Of([.. measured.Points.Select(p => ((double)sweep.At(p), value(p)))]);
}
