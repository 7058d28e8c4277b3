using DemoFl.Measurements.Figures.Charts;
using OxyPlot.Axes;

namespace DemoFl.Measurements.Figures.Elections;

/// <summary>Cost of electing the coordinator and leaders without a server, against the number of institutions.</summary>
internal sealed class ElectionExperiment(Workshop workshop)
    : Experiment<ElectionRecord>(
        workshop,
        "elections",
        $"institutions without a server: time and messages of elections, {Sizes[0]} to {Sizes[^1]} of them, {Runs} runs each"
    )
{
    private const int Runs = 7;
    private static readonly int[] Sizes = [3, 5, 7, 11, 15, 21, 31];

    private ElectionPoint[] Points =>
        [.. Sizes.Select(n => Measured?.Points.FirstOrDefault(p => p.Institutions == n) ?? ElectionPoint.None(n))];

    public override IReadOnlyList<string> Missing() =>
        [.. Points.Where(p => p.Listening.Count < Runs).Select(p => $"{p.Institutions} institutions ({p.Listening.Count} of {Runs} runs)")];

    public override async Task RunAsync(CancellationToken cancellation)
    {
        // The first run of a process is slower than any other, and does not count.
        await ElectionRun.RunAsync(Sizes[0], cancellation);

        // Interleaved, so that machine slowdowns affect every size.
        for (int run = 0; run < Runs; run++)
        {
            foreach (int size in Points.Where(p => p.Listening.Count <= run).Select(p => p.Institutions))
            {
                await MeasureAsync(size, cancellation);
            }
        }
    }

    /// <summary>Draws medians with their ranges.</summary>
    protected override IEnumerable<(string Name, string Svg)> Draw(ElectionRecord measured)
    {
        string election = $"window {measured.WindowMs} ms, {measured.Leaders} leaders; median, least and most";
        string setting = $"heartbeat {measured.HeartbeatMs} ms, {measured.MissedBeats} may be missed, {election}";
        Line[] afterDeath = Takeovers(p => p.Death);
        var fromDeath = Chart.Scale("seconds from the death", 0);
        yield return (Name, ChartOf("After the death of the coordinating institution", setting, fromDeath, afterDeath));

        Line[] afterStart = [.. Takeovers(p => p.Start), LineOf("all listen", Palette.Grey, p => p.Listening)];
        var fromStart = Chart.Decades("seconds from the start");
        yield return ($"{Name}-start", ChartOf("After the start of all institutions, on one machine", setting, fromStart, afterStart));

        Line[] messages =
        [
            LineOf("all", 0, p => p.Messages()),
            Words("recommendations", 1, ElectionWord.Recommendation),
            Words("consensus", 2, ElectionWord.Agreement),
            Words("votes", 3, ElectionWord.Vote),
            Words("notices", 5, ElectionWord.Notice),
        ];
        var count = Chart.Scale("messages", 0);
        yield return ($"{Name}-messages", ChartOf("Messages of an election of leaders by votes", election, count, messages));

        static string ChartOf(string title, string subtitle, Axis y, Line[] lines) =>
            Chart.OfLines(title, subtitle, Chart.Scale("institutions", 0), y, lines);

        Line[] Takeovers(Func<ElectionPoint, Takeovers> of) =>
            [
                LineOf("coordinator elected", 0, p => of(p).Coordinator),
                LineOf("leaders seated", 1, p => of(p).Leaders),
                LineOf("round open", 2, p => of(p).Round),
            ];

        Line Words(string name, int colour, ElectionWord word)
        {
            IEnumerable<double> Counts(ElectionPoint point) => point.Words[word].Messages.Select(count => (double)count);
            return LineOf(name, colour, Counts);
        }

        Line LineOf(string name, int colour, Func<ElectionPoint, IEnumerable<double>> valuesOf)
        {
            List<Point> points = [];
            foreach (var point in measured.Points)
            {
                double[] values = [.. valuesOf(point)];
                if (values.Length > 0)
                {
                    points.Add(new Point(point.Institutions, Quantile.Median(values), values.Min(), values.Max()));
                }
            }

            return new Line(name, colour, Stroke.Solid, points);
        }
    }

    protected override string Numbers(ElectionRecord measured) => ElectionTables.Of(measured);

    /// <summary>Measures one run. A size that exceeds the machine's resources stays missing; the others continue.</summary>
    private async Task MeasureAsync(int size, CancellationToken cancellation)
    {
        try
        {
            var run = await ElectionRun.RunAsync(size, cancellation);
            var withRun = Points.Select(p => p.Institutions == size ? p.With(run) : p);
            var points = withRun.Where(p => p.Listening.Count > 0);
            var care = QuietAlliance.Care;
            Keep(
                new ElectionRecord(
                    (int)care.Heartbeat.TotalMilliseconds,
                    care.MissedBeats,
                    (int)QuietAlliance.Window.TotalMilliseconds,
                    QuietAlliance.Leaders,
                    Environment.ProcessorCount,
                    [.. points]
                )
            );
            Tell(
                $"{size} institutions: a round {run.Start.Round:0.0} s after the start, another {run.Death.Round ?? run.Death.Coordinator:0.0} s after a death"
            );
        }
        catch (MeasurementException e)
        {
            Tell(e.Message);
        }
    }
}
