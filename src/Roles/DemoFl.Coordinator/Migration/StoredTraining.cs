using DemoFl.Coordinator.Storage;
using DemoFl.Wire;

namespace DemoFl.Coordinator.Migration;

/// <summary>Converts the training state that releases up to 4 stored, in memory.</summary>
internal static class StoredTraining
{
    /// <summary>An accuracy that was not measured was stored as 0.</summary>
    public static double AccuracyOf(double stored) => stored == 0 ? double.NaN : stored;

    /// <summary>Whether the job minimises a metric that those releases maximised.</summary>
    public static bool MinimisesByName(Job job) => job.Rules.Options is { Minimises: true, IsDirectionInferred: true };

    /// <summary>The history of the run's last commit, or null.</summary>
    public static TrainingHistory? HistoryOf(RunProgress progress, Job job) =>
        TrainingRecords.FromWire(progress.LastCommit?.History) is { } stored ? WithDirection(stored, job) : Unrecorded(progress, job);

    /// <summary>Corrects the history of a run that has maximised an error so far. Its patience begins anew.</summary>
    private static TrainingHistory WithDirection(TrainingHistory history, Job job)
    {
        if (history.MinimisesByName || !MinimisesByName(job))
        {
            return history;
        }

        return history with
        {
            MinimisesByName = true,
            Measured = history.Measured is { } measured ? measured with { Score = -measured.Score } : null,
            Best = null,
            RoundsSinceBest = 0,
        };
    }

    /// <summary>A table run's final evaluation was unmarked: it is the commit after training with no examples.</summary>
    private static TrainingHistory? Unrecorded(RunProgress progress, Job job)
    {
        if (job is not { Table.IsAgreed: true, Rules.Noise: null })
        {
            return null;
        }

        bool followsTraining = progress.CommittedRounds > job.Rules.PreparationRounds + 1;
        bool isFinalEvaluation = followsTraining && progress.LastCommit is { Totals.SampleCount: 0 };
        return isFinalEvaluation ? new TrainingHistory(IsExact: false) { IsFinal = true, FinalEvaluations = 1 } : null;
    }
}
