using DemoFl.Coordinator.Reports;
using DemoFl.Protocol;

namespace DemoFl.Cli.Output.Curves;

/// <summary>One metric by round, on the same scale as in the web console.</summary>
/// <param name="Title">The metric's name.</param>
/// <param name="About">Subtitle saying how it was measured.</param>
/// <param name="Points">Values of the rounds that report the metric.</param>
/// <param name="Low">The bottom of the scale.</param>
/// <param name="High">The top of the scale; larger values are clamped.</param>
/// <param name="Show">Formats a value.</param>
internal sealed record Curve(
    string Title,
    string About,
    IReadOnlyList<(ulong Round, double Value)> Points,
    double Low,
    double High,
    Func<double, string> Show
)
{
    /// <summary>Caps the time axis at this multiple of the median, so that one timed-out round does not flatten the rest.</summary>
    private const double Tall = 5;

    private static readonly double[] Floors = [0.9, 0.8, 0.5, 0];

    /// <summary>A report's curves: accuracy and loss if evaluated, and round duration.</summary>
    public static IEnumerable<Curve> Of(RunReport report)
    {
        bool held = report.Rounds.Any(r => r.Accuracy is not null || r.Loss is not null);
        string evaluatedOn = held ? "on held-out data" : "on the parties' training data";
        var accuracy = PointsOf(report, r => held ? r.Accuracy : ShareOf(r.TrainingAccuracy));
        if (accuracy.Count > 0)
        {
            double worst = accuracy.Min(p => p.Value);
            yield return new Curve("Accuracy", evaluatedOn, accuracy, Array.Find(Floors, edge => edge <= worst), 1, Percent);
        }

        var loss = PointsOf(report, r => held ? r.Loss : r.TrainingLoss);
        if (loss.Count > 0)
        {
            yield return new Curve("Loss", evaluatedOn, loss, 0, RoundedUp(loss.Max(p => p.Value)), value => NumberText.Trimmed(value));
        }

        var seconds = PointsOf(report, r => r.Seconds);
        double median = seconds.Select(p => p.Value).Order().ElementAt(seconds.Count / 2);
        double longest = seconds.Max(p => p.Value);
        yield return new Curve(
            "Seconds per round",
            $"median {Seconds(median)}, maximum {Seconds(longest)}",
            seconds,
            0,
            RoundedUp(median > 0 ? Math.Min(longest, Tall * median) : longest),
            Seconds
        );
    }

    private static List<(ulong Round, double Value)> PointsOf(RunReport report, Func<ReportedRound, double?> value)
    {
        List<(ulong Round, double Value)> points = [];
        foreach (var round in report.Rounds)
        {
            if (value(round) is { } known && double.IsFinite(known))
            {
                points.Add((round.Round, known));
            }
        }

        return points;
    }

    /// <summary>Rounds up to a multiple of half the value's power of ten.</summary>
    private static double RoundedUp(double value)
    {
        double step = Math.Pow(10, Math.Floor(Math.Log10(value > 0 ? value : 1))) / 2;
        return step * Math.Max(1, Math.Ceiling(value / step));
    }

    private static string Percent(double value) => NumberText.Percent(value, 3);

    private static string Seconds(double value) => NumberText.Trimmed(value, 3) + " s";

    private static double? ShareOf(double? accuracy) => accuracy is { } known ? Judgement.ShareOf(known) : null;
}
