using System.Globalization;
using DemoFl.Coordinator.Events;
using DemoFl.Coordinator.Reports;
using DemoFl.Jobs;
using Steps = System.Collections.Generic.SortedDictionary<int, System.Collections.Generic.Dictionary<string, double>>;

namespace DemoFl.Sdk;

/// <summary>Assigns a run's metrics to steps: the number of training or boosting rounds behind the model that they describe.</summary>
internal sealed class MetricHistory(JobTask task)
{
    private readonly Steps _steps = [];
    private int _done;

    public static SortedDictionary<int, IReadOnlyDictionary<string, double>> Of(RunReport report, JobTask task)
    {
        var history = new MetricHistory(task);
        var rounds = report.Rounds.Select(row => (row.Round, Event: (RunLine)new RunLine.RoundCommitted(row)));
        var evaluations = report.Evaluations.Select(row => (row.Round, Event: (RunLine)new RunLine.Evaluated(row)));
        foreach (var (_, happened) in rounds.Concat(evaluations).OrderBy(row => row.Round))
        {
            history.Add(happened);
        }

        return new(history._steps.ToDictionary(step => step.Key, step => (IReadOnlyDictionary<string, double>)step.Value));
    }

    public static string LineOf(int step, IReadOnlyDictionary<string, double> metrics)
    {
        var figures = metrics.Select(metric => string.Create(CultureInfo.InvariantCulture, $"{metric.Key} {metric.Value:G4}"));
        return $"round {step}: {string.Join(", ", figures.DefaultIfEmpty("committed"))}";
    }

    /// <summary>Returns the event's new metrics by step. A step that it completes is listed even without any.</summary>
    public Steps Add(RunLine happened)
    {
        var added = new Steps();
        if (happened is RunLine.Evaluated { Row: var evaluation })
        {
            Take(evaluation.TrainingRounds, "val_", evaluation.Loss, evaluation.Accuracy, evaluation.Metrics);
        }
        else if (happened is RunLine.RoundCommitted { Row: { Stage: null } row })
        {
            int done = row.Progress?.Done ?? (int)row.Round;
            int step = task.EvaluatesBeforeRound ? _done : done;
            int measured = row.IsValidation || row.IsAsReceived ? step - 1 : step;
            Take(measured, row.IsValidation ? "val_" : "train_", row.TrainingLoss, row.TrainingAccuracy, row.Metrics);
            Take(step, "", row.Loss, row.Accuracy, named: null);
            if (done > _done)
            {
                added.TryAdd(done, []);
            }

            _done = done;
        }

        return added;

        void Take(int step, string prefix, double? loss, double? accuracy, IReadOnlyDictionary<string, double>? named)
        {
            var own = named?.Select(metric => (metric.Key, (double?)metric.Value)) ?? [];
            (string, double?)[] all = [("loss", loss), ("accuracy", accuracy), .. own];
            foreach (var (name, value) in all)
            {
                if (value is { } number && RowOf(_steps, step).TryAdd(prefix + name, number))
                {
                    RowOf(added, step)[prefix + name] = number;
                }
            }
        }
    }

    private static Dictionary<string, double> RowOf(Steps steps, int step)
    {
        steps.TryAdd(step, []);
        return steps[step];
    }
}
