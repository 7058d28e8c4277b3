using DemoFl.Learning;
using DemoFl.Measurements.Federations;
using DemoFl.Measurements.Figures.Charts;
using DemoFl.Relay;

namespace DemoFl.Measurements.Figures.Compression;

/// <summary>Accuracy against bytes sent per party, by quantisation width.</summary>
internal sealed class CompressionExperiment(Workshop workshop)
    : Experiment<CompressionRun[]>(
        workshop,
        "compression",
        $"accuracy against bytes a party sends, in 32, 16 and 8 bits a value: MNIST, two labels a party, {Rounds} rounds"
    )
{
    private const int Rounds = 40,
        ExamplesOfEach = 600,
        RoundsCompared = 5;
    private const double Megabyte = 1e6;

    /// <summary>The last setting is the limit of 8 bits: each party's values are -1, 0 or 1.</summary>
    private static readonly (int Parties, int Bits)[] Wanted = [(10, 32), (10, 16), (10, 8), (100, 32), (100, 8)];

    private IEnumerable<(int Parties, int Bits)> Done => (Measured ?? []).Select(run => (run.Parties, run.Bits));

    private IEnumerable<(int Parties, int Bits)> Left => Wanted.Except(Done);

    public override IReadOnlyList<string> Missing() => [.. Left.Select(w => $"{w.Bits} bits, {w.Parties} parties")];

    public override async Task RunAsync(CancellationToken cancellation)
    {
        var (train, test) = Datasets.Load($"mnist:{Workshop.DataSet("mnist")}");
        var model = Models.Parse("mlp:64", train.Input, train.Classes);
        foreach (var (parties, bits) in Left.ToArray())
        {
            var rules = LocalFederation.RulesOf(parties, Rounds, model.Name, model.Layout.Length);
            rules = rules with
            {
                Encoding = rules.Encoding with { RingBits = bits, IsRotated = bits < 32 },
                Care = LeaderCare.Default with { Heartbeat = TimeSpan.FromMinutes(1) },
            };
            Dataset[] parts = [.. Partitioner.Split(train, "shards:2", parties, 1).Select(p => train.Subset(Some(p)))];
            var reports = new List<RoundReport>();
            await TrainingFederation.RunAsync(
                Job.Of("compression", model, 1, rules, test),
                parts,
                (_, _) => { },
                new Watch { Reported = reports.Add },
                cancellation
            );
            Keep([.. Measured ?? [], RunOf(bits, parties, reports)]);
            Tell($"{bits} bits, {parties} parties: {reports[^1].Accuracy:0.0 %}");
        }
    }

    protected override IEnumerable<(string Name, string Svg)> Draw(CompressionRun[] measured) =>
        [
            (
                Name,
                Chart.OfLines(
                    "Test accuracy against what a party has sent",
                    $"MNIST, two labels and {ExamplesOfEach} examples a party; mlp:64, {Rounds} rounds, batch 10, rate 0.05, 3 leaders",
                    Chart.Scale("sent by a party, MB", 0),
                    Chart.Scale("test accuracy, %", 0, 100),
                    [.. measured.Select(LineOf)]
                )
            ),
        ];

    protected override string Numbers(CompressionRun[] measured)
    {
        var table = new MarkdownTable(
            "parties",
            "bits a value",
            "a party sends a round",
            $"accuracy, mean of the last {RoundsCompared} of {Rounds} rounds"
        );
        foreach (var run in measured)
        {
            table.Add(
                $"{run.Parties}",
                $"{run.Bits}",
                $"{run.PartyBytes[^1] / run.PartyBytes.Count / 1000:0.0} kB",
                $"{run.Accuracy.TakeLast(RoundsCompared).Average():0.0 %}"
            );
        }

        return table.ToString();
    }

    private static CompressionRun RunOf(int bits, int parties, List<RoundReport> reports)
    {
        List<double> bytesSoFar = [];
        double sent = 0;
        foreach (var report in reports)
        {
            sent += (double)report.Traffic.PartiesUp / report.Parties;
            bytesSoFar.Add(Math.Round(sent));
        }

        double[] accuracy = [.. reports.Select(report => Math.Round(report.Accuracy, 4))];
        return new CompressionRun(bits, parties, bytesSoFar, accuracy);
    }

    /// <summary>A strided sample, because a party's examples are sorted by label.</summary>
    private static int[] Some(int[] examples) =>
        [.. Enumerable.Range(0, ExamplesOfEach).Select(i => examples[i * (examples.Length / ExamplesOfEach)])];

    private static Line LineOf(CompressionRun run)
    {
        int colour = run.Bits switch
        {
            32 => 0,
            16 => 1,
            _ => 2,
        };
        var stroke = run.Parties == Wanted[0].Parties ? Stroke.Solid : Stroke.Dashed;
        var points = run.PartyBytes.Zip(run.Accuracy, (bytes, accuracy) => new Point(bytes / Megabyte, 100 * accuracy));
        return new Line($"{run.Bits} bits, {run.Parties} parties", colour, stroke, [.. points]);
    }
}
