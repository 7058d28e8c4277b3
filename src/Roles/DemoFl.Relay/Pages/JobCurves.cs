using System.Collections.ObjectModel;
using DemoFl.Coordinator.Reports;

namespace DemoFl.Relay.Pages;

/// <summary>One metric over a job's progress.</summary>
/// <param name="Name">Such as <c>validation loss</c>.</param>
/// <param name="Points">Pairs of progress and value, in ascending progress; never empty.</param>
internal sealed record JobCurve(string Name, IReadOnlyList<double[]> Points);

/// <summary>Extracts learning curves from a report. Progress counts training rounds or the task's unit, so that jobs compare.</summary>
internal static class JobCurves
{
    public const int MaxPoints = 500;

    public static IReadOnlyList<JobCurve> Of(RunReport report)
    {
        var curves = new OrderedDictionary<string, SortedDictionary<int, double>>();
        foreach (var (index, round) in report.Rounds.Where(r => r.Stage is null).Index())
        {
            int done = round.Progress?.Done ?? index + 1;
            Add("", done, round.Accuracy, round.Loss, named: null);

            // Parties validate the model that they received, before they train.
            var (prefix, at) = round.IsValidation ? ("validation ", done - 1) : ("training ", round.IsAsReceived ? done - 1 : done);
            Add(prefix, at, round.TrainingAccuracy, round.TrainingLoss, round.Metrics);
        }

        foreach (var row in report.Evaluations)
        {
            Add("validation ", row.TrainingRounds, row.Accuracy, row.Loss, row.Metrics);
        }

        var trainingLast = curves.OrderBy(curve => curve.Key.StartsWith("training ", StringComparison.Ordinal));
        return [.. trainingLast.Select(curve => new JobCurve(curve.Key, Thin(curve.Value)))];

        void Add(string prefix, int at, double? accuracy, double? loss, IReadOnlyDictionary<string, double>? named)
        {
            double? share = accuracy is { } reported ? Judgement.ShareOf(reported) : null;
            AddPoint(prefix + "accuracy", at, share);
            AddPoint(prefix + "loss", at, loss);
            foreach (var (name, value) in named ?? ReadOnlyDictionary<string, double>.Empty)
            {
                AddPoint(prefix + name, at, value);
            }
        }

        void AddPoint(string curve, int at, double? value)
        {
            if (value is { } measured && double.IsFinite(measured))
            {
                curves.TryAdd(curve, []);
                curves[curve][at] = measured;
            }
        }
    }

    /// <summary>Keeps evenly spaced points, and the last one.</summary>
    private static double[][] Thin(SortedDictionary<int, double> points)
    {
        int step = (points.Count / MaxPoints) + 1;
        var kept = points.Where((_, i) => i % step == 0 || i == points.Count - 1);
        return [.. kept.Select(point => new[] { point.Key, point.Value })];
    }
}
