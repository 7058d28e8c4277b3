using DemoFl.Measurements.Figures.Charts;

namespace DemoFl.Measurements.Figures.Growth;

/// <summary>Cost of masked and plain rounds, from 10 to 3,000 parties and from 10,000 to 100 million parameters.</summary>
internal sealed class GrowthExperiment(Workshop workshop)
    : Experiment<GrowthPoint[]>(workshop, "growth", "time, memory and bytes of a round against parties and parameters, masked and plain")
{
    private const int Few = 5,
        Small = 10_000;

    private static readonly (int Parties, int Parameters, int Rounds)[] Sizes =
    [
        (10, Small, 12),
        (100, Small, 12),
        (1_000, Small, 8),
        (3_000, Small, 4),
        (Few, 10_000, 12),
        (Few, 100_000, 12),
        (Few, 1_000_000, 12),
        (Few, 10_000_000, 8),
        (Few, 100_000_000, 4),
    ];

    private static readonly Layout[] Layouts = [Layout.Masked, Layout.Plain];

    public override IReadOnlyList<string> Missing() => [.. Left.Select(s => $"{s.Parties:N0} parties with {s.Parameters:N0} parameters")];

    private IEnumerable<(int Parties, int Parameters, int Rounds)> Left => Sizes.Where(size => !IsMeasured(size.Parties, size.Parameters));

    public override async Task RunAsync(CancellationToken cancellation)
    {
        foreach (var (parties, parameters, rounds) in Left.ToArray())
        {
            List<GrowthPoint> both = [];
            foreach (var layout in Layouts)
            {
                cancellation.ThrowIfCancellationRequested();
                if (await GrowthRun.MeasureAsync(parties, parameters, layout, rounds) is not { } point)
                {
                    Tell(
                        $"{parties:N0} parties, {parameters:N0} parameters: aborted, because parties were lost or the rounds not over after {GrowthRun.Patience.TotalMinutes} minutes"
                    );
                    break;
                }

                both.Add(point);
            }

            if (both.Count < Layouts.Length)
                continue;
            Keep([.. Measured ?? [], .. both]);
            Tell($"{parties:N0} parties, {parameters:N0} parameters: {both[0].Seconds} s masked, {both[1].Seconds} s plain");
        }
    }

    protected override IEnumerable<(string Name, string Svg)> Draw(GrowthPoint[] measured)
    {
        var ofSmallModel = measured.Where(p => p.Parameters == Small && p.Parties != Few);
        string againstParties = Chart.OfLines(
            "A round against parties",
            $"{Small:N0} parameters; all on one machine of two processors",
            Chart.Decades("parties, n"),
            Chart.Decades("seconds, and MB"),
            Lines(ofSmallModel, p => p.Parties)
        );

        var ofFewParties = measured.Where(p => p.Parties == Few);
        string againstParameters = Chart.OfLines(
            "A round against parameters",
            $"{Few} parties; all on one machine of two processors",
            Chart.Decades("parameters, d"),
            Chart.Decades("seconds, and MB"),
            Lines(ofFewParties, p => p.Parameters)
        );
        return [("growth-parties", againstParties), ("growth-parameters", againstParameters)];
    }

    protected override string Numbers(GrowthPoint[] measured)
    {
        var table = new MarkdownTable(
            "parties",
            "parameters",
            "s",
            "`plain`, s",
            "server's memory, MB",
            "`plain`",
            "a leader's",
            "MB through the server",
            "`plain`",
            "of a leader for leading",
            "of a party"
        );
        foreach (var (parties, parameters, _) in Sizes)
        {
            var masked = Find(measured, parties, parameters, Layout.Masked);
            var plain = Find(measured, parties, parameters, Layout.Plain);
            if (masked is null || plain is null)
            {
                continue;
            }

            double[] seconds = [masked.Seconds, plain.Seconds];
            double[] memory = [masked.ServerMegabytes, plain.ServerMegabytes, masked.LeaderMegabytes];
            double[] traffic = [masked.ServerBytes, plain.ServerBytes, masked.LeaderBytes, masked.PartyBytes];
            double[] figures = [.. seconds, .. memory, .. traffic];
            table.Add([$"{parties:N0}", $"{parameters:N0}", .. figures.Select(Of)]);
        }

        return table.ToString();

        static string Of(double value)
        {
            if (value < 1)
            {
                return $"{value:0.00}";
            }

            return value < 10 ? $"{value:0.0}" : $"{value:N0}";
        }
    }

    private bool IsMeasured(int parties, int parameters) =>
        Layouts.All(layout => Find(Measured ?? [], parties, parameters, layout) is not null);

    private static GrowthPoint? Find(GrowthPoint[] points, int parties, int parameters, Layout layout) =>
        Array.Find(points, p => p.Parties == parties && p.Parameters == parameters && p.Layout == layout);

    private static Line[] Lines(IEnumerable<GrowthPoint> points, Func<GrowthPoint, int> at)
    {
        return
        [
            Of("masked, s", 0, Stroke.Solid, Layout.Masked, p => p.Seconds),
            Of("plain, s", 0, Stroke.Dashed, Layout.Plain, p => p.Seconds),
            Of("server’s memory, MB", 1, Stroke.Solid, Layout.Masked, p => p.ServerMegabytes),
            Of("plain", 1, Stroke.Dashed, Layout.Plain, p => p.ServerMegabytes),
            Of("through the server, MB", 2, Stroke.Solid, Layout.Masked, p => p.ServerBytes),
            Of("plain", 2, Stroke.Dashed, Layout.Plain, p => p.ServerBytes),
            Of("to and from a leader for leading, MB", 3, Stroke.Solid, Layout.Masked, p => p.LeaderBytes),
        ];

        Line Of(string name, int colour, Stroke stroke, Layout layout, Func<GrowthPoint, double> value)
        {
            var shown = points.Where(p => p.Layout == layout && value(p) > 0).OrderBy(at);
            var drawn = shown.Select(p => new Point(at(p), value(p)));
            return new Line(name, colour, stroke, [.. drawn]);
        }
    }
}
