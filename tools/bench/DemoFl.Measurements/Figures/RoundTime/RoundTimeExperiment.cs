using DemoFl.Learning;
using DemoFl.Measurements.Federations;
using DemoFl.Measurements.Figures.Charts;
using DemoFl.Relay;

namespace DemoFl.Measurements.Figures.RoundTime;

/// <summary>DemoFL, figure 8: a party's round time by phase.</summary>
internal sealed class RoundTimeExperiment(Workshop workshop)
    : Experiment<RoundTimeRecord>(
        workshop,
        "round-time",
        "run time per participant and round, phase by phase: MNIST CNN, 10 parties (DemoFL fig. 8)"
    )
{
    private const int Parties = 10;
    private const int Repetitions = 2;

    private static readonly (string Name, Layout Layout, int Leaders)[] Settings =
    [
        ("plain", Layout.Plain, 0),
        ("masked, 3 leaders", Layout.Masked, 3),
        ("masked, 7 leaders", Layout.Masked, 7),
    ];

    /// <summary>Runs a federation in this process and takes the seconds of each phase, for every party and round but the first.</summary>
    /// <exception cref="MeasurementException">The run did not succeed.</exception>
    public static async Task<IReadOnlyList<double[]>> MeasureAsync(
        IReadOnlyList<Dataset> parts,
        Model model,
        Layout layout,
        int leaders,
        int rounds,
        CancellationToken cancellation
    )
    {
        using var clock = new PhaseClock();
        var rules = LocalFederation.RulesOf(parts.Count, rounds, model.Name, model.Layout.Length, epochs: 5) with
        {
            Layout = layout,
            Leaders = Math.Max(1, leaders),
        };
        await TrainingFederation.RunAsync(
            Job.Of("round time", model, seed: 1, rules),
            parts,
            (party, spec) => clock.Begin($"node-{party}", spec),
            new Watch(),
            cancellation
        );
        return clock.Phases();
    }

    public override async Task RunAsync(CancellationToken cancellation)
    {
        var train = Datasets.Load($"mnist:{Workshop.DataSet("mnist")}").Train;
        Dataset[] parts = [.. Partitioner.Split(train, "iid", 100, 1).Take(Parties).Select(p => train.Subset(p))];
        var model = Models.Parse("cnn", train.Input, train.Classes);
        var phases = Settings.ToDictionary(s => s.Name, _ => new List<double[]>());

        // Interleaved, so that machine slowdowns affect every setting.
        for (int repetition = 1; repetition <= Repetitions; repetition++)
        {
            foreach (var (name, layout, leaders) in Settings)
            {
                Tell($"{name}, {repetition} of {Repetitions}");
                phases[name].AddRange(await MeasureAsync(parts, model, layout, leaders, rounds: 2, cancellation));
            }
        }

        Keep(
            new RoundTimeRecord(
                Parties,
                Repetitions,
                Environment.ProcessorCount,
                [.. Settings.Select(s => TimesOf(s.Name, s.Leaders, phases[s.Name]))]
            )
        );
    }

    protected override IEnumerable<(string Name, string Svg)> Draw(RoundTimeRecord measured)
    {
        string subtitle =
            $"MNIST CNN (1.66 M parameters), {measured.Parties} parties of 600 examples, 5 epochs; "
            + $"one machine, {measured.Cores} cores; medians";
        (string, int)[] protocol = [("fetch model", 2), ("encode, announce, mask", 1), ("upload", 3), ("close", 5)];
        yield return (
            Name,
            Chart.OfBars(
                "Run time of a participant in a round",
                subtitle,
                Chart.Scale("seconds"),
                [.. protocol, ("train", 0), ("wait for others", Palette.Grey)],
                [.. measured.Settings.Select(s => (s.Setting, new[] { s.Fetch, s.Prepare, s.Upload, s.Close, s.Train, s.Queue + s.Wait }))]
            )
        );
        yield return (
            $"{Name}-protocol",
            Chart.OfBars(
                "The same without training and waiting",
                subtitle,
                Chart.Scale("seconds"),
                protocol,
                [.. measured.Settings.Select(s => (s.Setting, new[] { s.Fetch, s.Prepare, s.Upload, s.Close }))]
            )
        );
    }

    protected override string Numbers(RoundTimeRecord measured)
    {
        var table = new MarkdownTable(
            "setting",
            "fetch model",
            "train",
            "encode, announce, mask",
            "upload",
            "wait for a core",
            "wait for the others",
            "close"
        );
        foreach (var s in measured.Settings)
        {
            table.Add(
                $"{s.Setting}",
                $"{s.Fetch:0.000}",
                $"{s.Train:0.00}",
                $"{s.Prepare:0.000}",
                $"{s.Upload:0.000}",
                $"{s.Queue:0.00}",
                $"{s.Wait:0.00}",
                $"{s.Close:0.000}"
            );
        }

        return $"{table}\nSeconds; medians of {measured.Parties} parties in {measured.Rounds} runs of one round, "
            + "after one that does not count; the settings took turns.";
    }

    private static RoundTimes TimesOf(string setting, int leaders, List<double[]> phases)
    {
        if (phases.Count == 0)
        {
            throw new MeasurementException("No party was seen to pass through all phases of a round.");
        }

        double[] medians = [.. phases[0].Select((_, phase) => Math.Round(Quantile.Median(phases.Select(p => p[phase])), 4))];
        return new RoundTimes(setting, leaders, medians[0], medians[1], medians[2], medians[3], medians[4], medians[5], medians[6]);
    }
}
