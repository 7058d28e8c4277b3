using DemoFl.Learning;
using DemoFl.Measurements.Figures.Accuracy;
using DemoFl.Measurements.Figures.Runs;
using DemoFl.Sharing;

namespace DemoFl.Measurements.Figures.OneRound;

/// <summary>One study's comparison after one round.</summary>
/// <param name="Study">The study whose settings were used.</param>
/// <param name="Parties">|B|.</param>
/// <param name="SampleCount">Sum C over B, each capped at C_max.</param>
/// <param name="Ulp">c / (2^(b-1) - 1).</param>
/// <param name="Bound">|B| * ulp * C_max / sum C.</param>
/// <param name="Distance">Between the masked and the plain model.</param>
internal sealed record OneRoundDistance(string Study, int Parties, long SampleCount, double Ulp, double Bound, ParameterDistance Distance);

/// <summary>
/// DESIGN C4: after one round from the same model, masked and plain differ by no more than rounding to the ring can explain.
/// </summary>
internal sealed class OneRoundExperiment(Workshop workshop)
    : Experiment<OneRoundDistance[]>(workshop, "one-round", "parameters after one round, masked against plain, and the bound of DESIGN C4")
{
    /// <summary>The defaults of clipped averaging: c and C_max.</summary>
    private const double Clip = 0.5;

    private const uint MaxSampleCount = 1000;
    private const ulong Seed = 1;

    private IEnumerable<AccuracyStudy> MissingStudies => AccuracyStudy.All.Where(s => Measured?.Any(d => d.Study == s.Name) != true);

    public override IReadOnlyList<string> Missing() => [.. MissingStudies.Select(s => s.Title)];

    public override async Task RunAsync(CancellationToken cancellation)
    {
        foreach (var study in MissingStudies.ToArray())
        {
            Tell(study.Title);
            var (masked, row) = await ModelAsync(study, "masked", cancellation);
            var (plain, _) = await ModelAsync(study, "plain", cancellation);
            var encoding = new Sharing.Encoding(RingWidth.Bits32, row.Parties, Clip, MaxSampleCount);
            double ulp = encoding.Clip / encoding.MaxUnits;
            long sampleCount = SampleCount(study, row.Parties);
            double bound = row.Intersection * ulp * MaxSampleCount / sampleCount;
            Keep([
                .. Measured ?? [],
                new OneRoundDistance(
                    study.Name,
                    row.Intersection,
                    sampleCount,
                    ulp,
                    bound,
                    ParameterDistance.Between(masked, plain, bound)
                ),
            ]);
        }
    }

    protected override string Numbers(OneRoundDistance[] measured)
    {
        var table = new MarkdownTable(
            "study",
            "parameters",
            "bound",
            "largest distance",
            "largest beyond float32 rounding",
            "share whose distance is within the bound"
        );
        foreach (var (study, _, _, _, bound, distance) in measured)
        {
            table.Add(
                $"{AccuracyStudy.All.First(s => s.Name == study).Title}",
                $"{distance.Parameters:N0}",
                $"{bound:0.00e+0}",
                $"{distance.Largest:0.00e+0}",
                $"**{distance.LargestBeyondFloat:0.00e+0}**",
                $"{distance.ShareWithin:0.000 %}"
            );
        }

        return table.ToString();
    }

    /// <summary>Every party of these studies has the same number of examples, so the sum does not depend on who was drawn.</summary>
    private long SampleCount(AccuracyStudy study, int parties)
    {
        var train = Datasets.Load($"{study.DataSet}:{Workshop.DataSet(study.DataSet)}").Train;
        int[] sizes = [.. Partitioner.Split(train, study.Partition, AccuracyStudy.Parties, Seed).Select(p => p.Length).Distinct()];
        return sizes.Length == 1
            ? parties * Math.Min(sizes[0], MaxSampleCount)
            : throw new MeasurementException($"{study.Title}: the parties have different numbers of examples.");
    }

    private async Task<(float[] Model, ReportedRound Row)> ModelAsync(AccuracyStudy study, string layout, CancellationToken cancellation)
    {
        var folder = new RunFolder(Path.Combine(Workshop.Runs, Name, $"{study.Name}-{layout}"));
        if (folder.Rounds().Count == 0)
        {
            await folder.RunAsync(
                $"{study.DataSet}:{Workshop.DataSet(study.DataSet)}",
                study.Job(layout, Seed, rounds: 1),
                _ => { },
                cancellation
            );
        }

        var row = folder.Rounds()[0];
        return row.Intersection == row.Parties
            ? (Safetensors.Read(folder.NewestCheckpoint!).Values, row)
            : throw new MeasurementException(
                $"{study.Title}, {layout}: only {row.Intersection} of {row.Parties} parties are in the sum. Delete {folder.Path} and run again."
            );
    }
}
