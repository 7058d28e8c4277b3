using DemoFl.Measurements.Figures.Charts;
using DemoFl.Measurements.Figures.Runs;

namespace DemoFl.Measurements.Figures.Accuracy;

/// <summary>
/// DemoFL, figure 5, and SOFL, figure 3: test accuracy round by round, masked and plain, over the same first models, draws and shuffles.
/// </summary>
internal sealed class AccuracyExperiment(Workshop workshop, AccuracyStudy study)
    : Experiment<AccuracyRecord>(
        workshop,
        study.Name,
        $"accuracy of masked and plain: {study.Title}, {study.Rounds} rounds, {AccuracyStudy.Seeds.Length} seeds (DemoFL fig. 5, SOFL fig. 3)"
    )
{
    private static IEnumerable<(string Layout, ulong Seed)> Plan =>
        AccuracyStudy.Seeds.SelectMany(s => AccuracyStudy.Layouts.Select(l => (l, s)));

    private IEnumerable<(string Layout, ulong Seed)> MissingRuns => Plan.Where(r => RoundsOf(r.Layout, r.Seed) < study.Rounds);

    public override IReadOnlyList<string> Missing() =>
        [.. MissingRuns.Select(r => $"{r.Layout} seed {r.Seed} ({RoundsOf(r.Layout, r.Seed)} of {study.Rounds} rounds)")];

    public override void Gather()
    {
        foreach (var (layout, seed) in Plan)
        {
            KeepRounds(layout, seed, FolderOf(layout, seed).Rounds());
        }
    }

    public override async Task RunAsync(CancellationToken cancellation)
    {
        string data = $"{study.DataSet}:{Workshop.DataSet(study.DataSet)}";
        foreach (var (layout, seed) in MissingRuns.ToArray())
        {
            var folder = FolderOf(layout, seed);
            var progress = new RunProgress(study.Rounds);
            try
            {
                await folder.RunAsync(
                    data,
                    study.Job(layout, seed, study.Rounds),
                    r => Workshop.Tell($"{Name} {layout}, seed {seed}: {progress.Take(r)}"),
                    cancellation
                );
            }
            finally
            {
                KeepRounds(layout, seed, folder.Rounds());
            }
        }
    }

    /// <summary>One line per aggregation mode: mean and range over the seeds that are complete in both.</summary>
    protected override IEnumerable<(string Name, string Svg)> Draw(AccuracyRecord measured)
    {
        var seeds = AccuracySummary.Of(measured, study.Rounds).Seeds.Select(s => s.Seed).ToArray();
        string covers = seeds.Length > 1 ? $"mean, least and most of {seeds.Length} seeds" : "one seed";
        if (seeds.Length == 0)
        {
            seeds = [measured.Runs[0].Seed];
            covers = "one seed, unfinished";
        }

        var lines = AccuracyStudy
            .Layouts.Select(
                (layout, i) =>
                    Line.OfRuns(
                        layout,
                        i,
                        i == 0 ? Stroke.Solid : Stroke.Dashed,
                        [.. measured.Runs.Where(r => r.Layout == layout && seeds.Contains(r.Seed)).Select(r => r.Accuracy)]
                    )
            )
            .ToList();
        if (study.WantedBest is { } wanted)
        {
            lines.Add(
                new Line(
                    $"{wanted:0.# %}",
                    Palette.Grey,
                    Stroke.Dotted,
                    [new Point(1, 100 * wanted), new Point(study.Rounds, 100 * wanted)]
                )
            );
        }

        yield return (
            Name,
            Chart.OfLines(
                $"Test accuracy: {study.Title}",
                $"CNN, {AccuracyStudy.Parties} parties, 10 a round, 5 epochs, batch 10, rate 0.05, 3 leaders; {covers}",
                Chart.Scale("round", 0),
                Chart.Scale("test accuracy, %", study.LowestDrawn, study.WantedBest is null ? double.NaN : 100),
                lines
            )
        );
    }

    protected override string Numbers(AccuracyRecord measured)
    {
        var table = new MarkdownTable("layout", "seed", "rounds", "best accuracy", "mean of the last 10 rounds");
        foreach (var run in measured.Runs)
        {
            string last = run.Accuracy.Count < study.Rounds ? "-" : $"{run.MeanOfLast:0.00 %}";
            table.Add($"`{run.Layout}`", $"{run.Seed}", $"{run.Accuracy.Count} of {study.Rounds}", $"{run.Accuracy.Max():0.00 %}", last);
        }

        return $"{table}\n{Verdict(AccuracySummary.Of(measured, study.Rounds))}";
    }

    private static string Verdict(AccuracySummary summary)
    {
        if (summary.MeanDifference is not { } mean)
        {
            return "No seed is complete in both layouts yet.";
        }

        string each = string.Join(", ", summary.Seeds.Select(s => $"{Points(s.Difference)} (seed {s.Seed})"));
        return $"`masked` minus `plain`, mean over the last {AccuracyRun.RoundsCompared} rounds: **{Points(mean)} points** over {summary.Seeds.Count} of "
            + $"{AccuracyStudy.Seeds.Length} seeds: {each}.";

        static string Points(double share) => $"{100 * share:+0.00;-0.00;0.00}";
    }

    private int RoundsOf(string layout, ulong seed) => Measured?.Find(layout, seed)?.Accuracy.Count ?? 0;

    private RunFolder FolderOf(string layout, ulong seed) => new(Path.Combine(Workshop.Runs, Name, $"{layout}-{seed}"));

    /// <summary>Keeps a run's rounds if they are more than are kept already.</summary>
    private void KeepRounds(string layout, ulong seed, IReadOnlyList<ReportedRound> rounds)
    {
        if (rounds.Count <= RoundsOf(layout, seed))
        {
            return;
        }

        var kept = rounds.Take(study.Rounds).ToArray();
        var run = new AccuracyRun(
            layout,
            seed,
            (int)(kept[^1].Round - (ulong)kept.Length),
            [.. kept.Select(r => Math.Round(r.Accuracy!.Value, 6))],
            [.. kept.Select(r => Math.Round(r.Loss!.Value, 5))]
        );
        var others = Measured?.Runs.Where(r => r.Layout != layout || r.Seed != seed) ?? [];
        var job = study.Job(layout, seed, study.Rounds);
        job.Remove("layout");
        job.Remove("seed");
        Keep(
            new AccuracyRecord(
                study.DataSet,
                job,
                [.. others.Append(run).OrderBy(r => r.Seed).ThenBy(r => r.Layout, StringComparer.Ordinal)]
            )
        );
    }
}
