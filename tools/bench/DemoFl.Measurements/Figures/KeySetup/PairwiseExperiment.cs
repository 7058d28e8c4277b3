using System.Security.Cryptography;
using DemoFl.Sharing;

namespace DemoFl.Measurements.Figures.KeySetup;

/// <summary>Median processor times in milliseconds.</summary>
/// <param name="Nodes">n.</param>
/// <param name="SetUpMs">Key agreement of all nodes with the leaders.</param>
/// <param name="PairwiseSetUpMs">Key agreement of all pairs of nodes.</param>
/// <param name="PartyMs">One mask for each leader.</param>
/// <param name="AllMasksMs">n masks: a leader's one for each party, or a pairwise client's one for each peer and its self mask.</param>
internal sealed record PairwisePoint(int Nodes, double SetUpMs, double PairwiseSetUpMs, double PartyMs, double AllMasksMs);

/// <summary>DemoFL, figures 7 and 8: leaders beside the pairwise keys and masks of Bonawitz et al., with the same primitives.</summary>
internal sealed class PairwiseExperiment(Workshop workshop)
    : Experiment<PairwisePoint[]>(workshop, "pairwise", "key agreement and masking beside a pairwise scheme (DemoFL figs. 7, 8)")
{
    private const int Leaders = 3;
    private const int Parameters = 1_000_000;
    private const int Repetitions = 3;
    private static readonly int[] Sizes = [10, 20, 50, 100, 150];

    /// <summary>The exponent of n in a cost: the slope of a line through the logarithms.</summary>
    public static double Exponent(PairwisePoint[] points, Func<PairwisePoint, double> cost)
    {
        var logarithms = points.Select(p => (Math.Log(p.Nodes), Math.Log(cost(p))));
        return LinearFit.Of([.. logarithms]).Slope;
    }

    public override Task RunAsync(CancellationToken cancellation)
    {
        // The first measurement includes compilation, and is discarded.
        Measure(100);
        var samples = new List<PairwisePoint>();
        for (int repetition = 1; repetition <= Repetitions; repetition++)
        {
            cancellation.ThrowIfCancellationRequested();
            samples.AddRange(Sizes.Select(Measure));
            Tell($"repetition {repetition} of {Repetitions}");
        }

        Keep([.. samples.GroupBy(sample => sample.Nodes).Select(MedianOf)]);
        return Task.CompletedTask;
    }

    protected override string Numbers(PairwisePoint[] measured)
    {
        var table = new MarkdownTable(
            "clients",
            $"all keys with {Leaders} leaders, ms",
            "all pairwise keys, ms",
            "ratio",
            "a party's masks, ms",
            "a leader's or a pairwise client's masks, ms"
        );
        foreach (var p in measured)
        {
            double ratio = p.PairwiseSetUpMs / p.SetUpMs;
            table.Add($"{p.Nodes}", $"{p.SetUpMs:N0}", $"{p.PairwiseSetUpMs:N0}", $"{ratio:0.0}", $"{p.PartyMs:N1}", $"{p.AllMasksMs:N1}");
        }

        return $"{table}\nKey agreement grows as n^**{Exponent(measured, p => p.SetUpMs):0.00}** with {Leaders} leaders, and as "
            + $"n^**{Exponent(measured, p => p.PairwiseSetUpMs):0.00}** pairwise. Masks are for one round of {Parameters:N0} parameters.";
    }

    private static PairwisePoint Measure(int nodes)
    {
        using var run = new KeySetupRun(nodes, Leaders);
        return new PairwisePoint(nodes, run.Measure().TotalMs, run.MeasurePairwise(), MaskingMs(Leaders), MaskingMs(nodes));
    }

    private static double MaskingMs(int masks)
    {
        var vector = new RingVector(RingWidth.Bits32, Parameters);
        var counters = new RingVector(RingWidth.Bits64, Lanes.Count);
        vector.Clear();
        var since = Environment.CpuUsage.TotalTime;
        for (int mask = 0; mask < masks; mask++)
        {
            using var seed = new MaskSeed(RandomNumberGenerator.GetBytes(MaskSeed.Size));
            Mask.Add(seed, vector, counters);
        }

        return (Environment.CpuUsage.TotalTime - since).TotalMilliseconds;
    }

    private static PairwisePoint MedianOf(IGrouping<int, PairwisePoint> samples)
    {
        double setUp = Of(p => p.SetUpMs);
        double pairwiseSetUp = Of(p => p.PairwiseSetUpMs);
        double party = Of(p => p.PartyMs);
        double allMasks = Of(p => p.AllMasksMs);
        return new PairwisePoint(samples.Key, setUp, pairwiseSetUp, party, allMasks);

        double Of(Func<PairwisePoint, double> time) => Math.Round(Quantile.Median(samples.Select(time)), 2);
    }
}
