using DemoFl.Coordinator.Storage;

namespace DemoFl.Coordinator.Compatibility;

/// <summary>Converts the files of a run that was stored before version 0.3.</summary>
internal static class EarlierRuns
{
    /// <summary>An accuracy that was not measured was stored as 0.</summary>
    public static double AccuracyOf(double stored) => stored == 0 ? double.NaN : stored;

    /// <summary>A table run's final evaluation was unmarked: it is the commit after training with no examples.</summary>
    public static TrainingHistory? HistoryOf(RunProgress progress, Job job) =>
        job is { Table.IsAgreed: true, Rules.Noise: null }
        && progress.CommittedRounds > job.Rules.PreparationRounds + 1
        && progress.LastCommit is { Totals.SampleCount: 0 }
            ? new TrainingHistory(IsExact: false) { IsFinal = true, FinalEvaluations = 1 }
            : null;
}
