using DemoFl.Coordinator.Storage;

namespace DemoFl.Coordinator.Compatibility;

/// <summary>Converts the files of a run that an earlier release stored.</summary>
internal static class EarlierRuns
{
    /// <summary>An accuracy that was not measured was stored as 0.</summary>
    public static double AccuracyOf(double stored) => stored == 0 ? double.NaN : stored;

    /// <summary>Whether the job minimises a metric that releases up to 4 maximised.</summary>
    public static bool MinimisesByName(Job job) => job.Rules.Options is { Minimises: true, IsDirectionInferred: true };

    /// <summary>Corrects the history of a run that has maximised an error so far. Its patience begins anew.</summary>
    public static TrainingHistory? WithDirection(TrainingHistory? history, Job job) =>
        history is { MinimisesByName: false } && MinimisesByName(job)
            ? history with
            {
                MinimisesByName = true,
                Measured = history.Measured is { } measured ? measured with { Score = -measured.Score } : null,
                Best = null,
                RoundsSinceBest = 0,
            }
            : history;

    /// <summary>A table run's final evaluation was unmarked: it is the commit after training with no examples.</summary>
    public static TrainingHistory? HistoryOf(RunProgress progress, Job job)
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
