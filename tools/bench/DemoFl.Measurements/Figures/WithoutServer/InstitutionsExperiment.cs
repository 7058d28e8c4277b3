using DemoFl.Measurements.Figures.Charts;
using DemoFl.Measurements.Figures.Runs;

namespace DemoFl.Measurements.Figures.WithoutServer;

/// <summary>The same job with a server and without one: test accuracy round by round.</summary>
internal sealed class InstitutionsExperiment(Workshop workshop)
    : Experiment<CurveRecord>(
        workshop,
        "institutions",
        $"accuracy with a server and without one: MNIST, {Parties} parties, {Rounds} rounds, {Seeds.Length} seeds"
    )
{
    public const int Parties = 10;

    private const string DataSet = "mnist";
    private const int Rounds = 20;
    private static readonly ulong[] Seeds = [1, 2];

    private static readonly (string Name, string Partition, string Title, double LowestDrawn)[] Partitions =
    [
        ("institutions-iid", "iid", "MNIST, IID", 85),
        ("institutions-shards", "shards:2", "MNIST, two labels a party (non-IID)", 0),
    ];

    private IEnumerable<(string Partition, Coordination Coordination, ulong Seed)> MissingRuns =>
        from seed in Seeds
        from partition in Partitions
        from coordination in Enum.GetValues<Coordination>()
        where Measured?.Find(partition.Partition, coordination, seed) is null
        select (partition.Partition, coordination, seed);

    public override IReadOnlyList<string> Missing() =>
        [.. MissingRuns.Select(r => $"{r.Partition}, {NameOf(r.Coordination)}, seed {r.Seed}")];

    public override async Task RunAsync(CancellationToken cancellation)
    {
        string data = $"{DataSet}:{Workshop.DataSet(DataSet)}";
        foreach (var (partition, coordination, seed) in MissingRuns.ToArray())
        {
            var folder = new RunFolder(
                Path.Combine(Workshop.Runs, Name, $"{partition.Replace(':', '-')}-{coordination}-{seed}".ToLowerInvariant())
            );
            var job = JobOf(partition, seed);
            var rounds =
                coordination == Coordination.Institutions
                    ? await new InstitutionProcesses(folder).RunAsync(data, job, cancellation)
                    : await WithServerAsync(folder, data, job, cancellation);
            var curve = new Curve(
                partition,
                coordination,
                seed,
                (int)rounds[^1].Round - rounds.Count,
                rounds.Sum(r => Parties - r.Parties),
                [.. rounds.Select(r => Math.Round(r.Accuracy, 6))]
            );
            Tell($"{partition}, {NameOf(coordination)}, seed {seed}: {curve.Accuracy[^1]:0.00 %} after {rounds.Count} rounds");
            job.Remove("partition");
            job.Remove("seed");
            var curves = (Measured?.Curves ?? [])
                .Append(curve)
                .OrderBy(c => c.Partition, StringComparer.Ordinal)
                .ThenBy(c => c.Seed)
                .ThenBy(c => c.Coordination);
            Keep(new CurveRecord(DataSet, job, [.. curves]));
        }
    }

    protected override IEnumerable<(string Name, string Svg)> Draw(CurveRecord measured)
    {
        return Partitions
            .Where(p => measured.Curves.Any(c => c.Partition == p.Partition))
            .Select(p =>
                (
                    p.Name,
                    Chart.OfLines(
                        $"Test accuracy with a server and without one: {p.Title}",
                        $"{measured.Job["model"]}, {Parties} parties, all in every round, 3 leaders, rotating; mean, least and most of {Seeds.Length} seeds",
                        Chart.Scale("round", 0),
                        Chart.Scale("test accuracy, %", p.LowestDrawn, 100),
                        LineOf("institutions, no server", p.Partition, Coordination.Institutions, 0, Stroke.Solid),
                        LineOf("server", p.Partition, Coordination.Server, 1, Stroke.Dashed)
                    )
                )
            );

        Line LineOf(string name, string partition, Coordination coordination, int colour, Stroke stroke) =>
            Line.OfRuns(
                name,
                colour,
                stroke,
                [.. measured.Curves.Where(c => c.Partition == partition && c.Coordination == coordination).Select(c => c.Accuracy)]
            );
    }

    protected override string Numbers(CurveRecord measured)
    {
        var table = new MarkdownTable(
            "partition",
            "seed",
            "after the last round: institutions",
            "server",
            "server, again",
            "**furthest apart: institutions and server**",
            "the two with a server",
            "updates missing"
        );
        foreach (var curve in measured.Curves.Where(c => c.Coordination == Coordination.Institutions))
        {
            var server = measured.Find(curve.Partition, Coordination.Server, curve.Seed);
            var again = measured.Find(curve.Partition, Coordination.ServerAgain, curve.Seed);
            table.Add(
                $"`{curve.Partition}`",
                $"{curve.Seed}",
                Last(curve),
                Last(server),
                Last(again),
                $"**{Furthest(curve, server)}**",
                Furthest(server, again),
                $"{curve.Absent + (server?.Absent ?? 0) + (again?.Absent ?? 0)}"
            );
        }

        return table.ToString();
    }

    private static string Last(Curve? curve) => curve is null ? "-" : $"{curve.Accuracy[^1]:0.00 %}";

    private static string Furthest(Curve? one, Curve? other) =>
        one is not null && other is not null && one.FurthestFrom(other) is var (round, distance)
            ? $"{100 * distance:0.00} points, round {round}"
            : "-";

    private static string NameOf(Coordination coordination) =>
        coordination switch
        {
            Coordination.Institutions => "institutions",
            Coordination.Server => "server",
            _ => "server again",
        };

    private static async Task<IReadOnlyList<JudgedRound>> WithServerAsync(
        RunFolder folder,
        string data,
        SortedDictionary<string, string> job,
        CancellationToken cancellation
    )
    {
        await folder.RunAsync(data, job, _ => { }, cancellation);
        return [.. folder.Rounds().Select(r => new JudgedRound(r.Round, r.Intersection, r.Accuracy!.Value))];
    }

    private static SortedDictionary<string, string> JobOf(string partition, ulong seed) =>
        new(StringComparer.Ordinal)
        {
            ["model"] = "mlp:128",
            ["partition"] = partition,
            ["parties"] = $"{Parties}",
            ["processes"] = $"{Parties}",
            ["rounds"] = $"{Rounds}",
            ["epochs"] = "1",
            ["batch"] = "10",
            ["lr"] = "0.05",
            ["leaders"] = "3",
            ["layout"] = "rotating",
            ["averaging"] = "clipped",
            ["seed"] = $"{seed}",

            // Parties and leaders must not time out on a busy machine.
            ["heartbeat"] = "5s",
            ["key-deadline"] = "10m",
            ["upload-deadline"] = "1h",
            ["close-deadline"] = "30m",
        };
}
