using DemoFl.Learning;
using DemoFl.Measurements.Figures.Charts;

namespace DemoFl.Measurements.Figures.Dropouts;

/// <summary>The training of a dropout experiment, and the number of last rounds whose accuracy is averaged.</summary>
internal sealed record DropoutStudy(string Name, string Model, int Rounds, int Epochs, int RoundsCompared)
{
    public static readonly DropoutStudy Cnn = new("dropouts", "cnn", Rounds: 20, Epochs: 5, RoundsCompared: 5);

    /// <summary>The paper finds that the gap closes after about 160 rounds.</summary>
    public static readonly DropoutStudy ManyRounds = new("dropouts-long", "mlp:128", Rounds: 200, Epochs: 1, RoundsCompared: 40);
}

/// <summary>DemoFL, figure 10: accuracy when parties drop out of rounds.</summary>
internal sealed class DropoutExperiment(Workshop workshop, DropoutStudy study)
    : Experiment<DropoutRun[]>(
        workshop,
        study.Name,
        $"accuracy when parties drop out of rounds: MNIST, two labels a party, {study.Rounds} rounds (DemoFL fig. 10)"
    )
{
    private const int Parties = 100;
    private const double Fraction = 0.1;
    private static readonly double[] Rates = [0, 0.05, 0.1, 0.2];

    private IEnumerable<double> MissingRates => Rates.Except((Measured ?? []).Select(r => r.Rate));

    public override IReadOnlyList<string> Missing() => [.. MissingRates.Select(rate => $"{rate:0 %}")];

    public override async Task RunAsync(CancellationToken cancellation)
    {
        var (train, test) = Datasets.Load($"mnist:{Workshop.DataSet("mnist")}");
        Dataset[] parts = [.. Partitioner.Split(train, "shards:2", Parties, 1).Select(p => train.Subset(p))];
        var model = Models.Parse(study.Model, train.Input, train.Classes);
        foreach (double rate in MissingRates.ToArray())
        {
            var run = await DropoutRun.MeasureAsync(
                rate,
                parts,
                model,
                test!,
                Fraction,
                study.Rounds,
                study.Epochs,
                r =>
                    Tell(
                        $"{rate:0 %} drop out, round {r.Round} of {study.Rounds}, {r.Intersection} of {r.Parties}, accuracy {r.Accuracy:0.00 %}"
                    ),
                cancellation
            );
            Keep([.. (Measured ?? []).Append(run).OrderBy(r => r.Rate)]);
        }
    }

    protected override IEnumerable<(string Name, string Svg)> Draw(DropoutRun[] measured) =>
        [
            (
                Name,
                Chart.OfLines(
                    "Test accuracy when parties drop out",
                    $"MNIST, two labels a party; {study.Model}, {Parties} parties, 10 a round, epochs: {study.Epochs}, batch 10, rate 0.05, 3 leaders",
                    Chart.Scale("round", 0),
                    Chart.Scale("test accuracy, %", 0, 100),
                    [
                        .. measured.Select(
                            (r, i) =>
                                new Line(
                                    $"{100 * r.Rate:0} % drop out",
                                    i,
                                    Stroke.Solid,
                                    [.. r.Accuracy.Select((a, round) => new Point(round + 1, 100 * a))]
                                )
                        ),
                    ]
                )
            ),
        ];

    protected override string Numbers(DropoutRun[] measured)
    {
        var table = new MarkdownTable(
            "chance to drop out",
            "parties selected",
            "parties summed",
            "best accuracy",
            $"mean of the last {study.RoundsCompared} rounds"
        );
        foreach (var run in measured)
        {
            table.Add(
                $"{run.Rate:0 %}",
                $"{run.Parties.Sum()}",
                $"{run.Summed.Sum()}",
                $"{run.Accuracy.Max():0.00 %}",
                $"{run.Accuracy.TakeLast(study.RoundsCompared).Average():0.00 %}"
            );
        }

        return table.ToString();
    }
}
