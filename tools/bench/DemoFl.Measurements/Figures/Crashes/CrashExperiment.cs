using DemoFl.Measurements.Figures.Charts;

namespace DemoFl.Measurements.Figures.Crashes;

/// <summary>
/// DemoFL, figure 9, and SOFL, figure 7: messages against the rate at which nodes crash, for different numbers of clients and of leaders.
/// </summary>
internal sealed class CrashExperiment(Workshop workshop)
    : Experiment<CrashCount[]>(
        workshop,
        "crashes",
        "logical messages a round against the crash rate, clients and leaders (DemoFL fig. 9, SOFL fig. 7)"
    )
{
    private const int FewestLeaders = 3;
    private const int NodesOverLeaders = 30;
    private static readonly double[] Rates = [0, 0.01, 0.02, 0.04, 0.06, 0.08, 0.1];
    private static readonly ulong[] Seeds = [1, 2, 3, 4, 5];
    private static readonly int[] Nodes = [10, 30, 50];
    private static readonly int[] Leaders = [3, 5, 7];

    public override Task RunAsync(CancellationToken cancellation)
    {
        var overNodes = Nodes.Select(nodes => (nodes, FewestLeaders));
        var overLeaders = Leaders.Select(leaders => (NodesOverLeaders, leaders));
        var counts = new List<CrashCount>();
        foreach (var (nodes, leaders) in overNodes.Union(overLeaders))
        {
            foreach (double rate in Rates)
            {
                foreach (ulong seed in Seeds)
                {
                    cancellation.ThrowIfCancellationRequested();
                    counts.Add(CrashCount.Run(rate, nodes, leaders, seed));
                }
            }
        }

        foreach (double rate in Rates.Where(rate => rate is 0 or 0.1))
        {
            counts.AddRange(Seeds.Select(seed => CrashCount.Run(rate, Nodes[^1], FewestLeaders, seed, stableLeaders: true)));
        }

        Keep([.. counts]);
        Tell($"{counts.Count} runs counted");
        return Task.CompletedTask;
    }

    protected override IEnumerable<(string Name, string Svg)> Draw(CrashCount[] measured)
    {
        CrashCount[] elected = [.. measured.Where(c => !c.HasStableLeaders)];
        var byClients = Nodes.Select((n, colour) => LineOf($"{n} clients", colour, RunsWith(n, FewestLeaders)));
        yield return ("crashes-clients", Of($"{FewestLeaders} leaders", byClients));

        var byLeaders = Leaders.Select((l, colour) => LineOf($"{l} leaders", colour, RunsWith(NodesOverLeaders, l)));
        yield return ("crashes-leaders", Of($"{NodesOverLeaders} clients", byLeaders));

        IEnumerable<CrashCount> RunsWith(int nodes, int leaders) => elected.Where(c => c.Nodes == nodes && c.Leaders == leaders);

        static string Of(string setting, IEnumerable<Line> lines) =>
            Chart.OfLines(
                $"Messages against crashes, {setting}",
                $"logical messages without heartbeats for each of {CrashCount.Rounds} committed rounds; mean, least and most of {Seeds.Length} runs",
                Chart.Scale("nodes that crash in a round, %", 0),
                Chart.Scale("messages a committed round", 0),
                [.. lines]
            );

        static Line LineOf(string name, int colour, IEnumerable<CrashCount> counts)
        {
            var byRate = counts.GroupBy(c => c.Rate, c => c.PerRound).OrderBy(messages => messages.Key);
            var points = byRate.Select(messages => Point.MeanOf(100 * messages.Key, [.. messages]));
            return new Line(name, colour, Stroke.Solid, [.. points]);
        }
    }

    protected override string Numbers(CrashCount[] measured)
    {
        var table = new MarkdownTable(
            "n",
            "N_l",
            "crash rate",
            "crashes",
            "rounds committed",
            "rounds aborted",
            "slots filled anew in a round",
            "messages a committed round",
            "of no crashes"
        );
        var shown = measured.Where(c => c.Rate is 0.02 or 0.1);
        foreach (var runs in shown.GroupBy(c => (c.Nodes, c.Leaders, c.Rate, c.HasStableLeaders)))
        {
            var (nodes, leaders, rate, stable) = runs.Key;
            double perRound = runs.Average(c => c.PerRound);
            double calm = measured
                .Where(c => (c.Nodes, c.Leaders, c.Rate, c.HasStableLeaders) == (nodes, leaders, 0, stable))
                .Average(c => c.PerRound);
            table.Add(
                $"{nodes}",
                stable ? $"{leaders}, stable" : $"{leaders}",
                $"{rate:0 %}",
                $"{runs.Sum(c => c.Crashes)}",
                $"{runs.Sum(c => c.Committed)}",
                $"{runs.Sum(c => c.Aborted)}",
                $"{runs.Sum(c => c.Reorganised)}",
                $"{perRound:N0}",
                $"{perRound / calm:0.00}"
            );
        }

        return table.ToString();
    }
}
