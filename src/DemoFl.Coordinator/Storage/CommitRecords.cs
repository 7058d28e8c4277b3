using DemoFl.Coordinator.Compatibility;
using DemoFl.Coordinator.Reports;
using DemoFl.Learning;
using DemoFl.V1;
using DemoFl.Wire;

namespace DemoFl.Coordinator.Storage;

/// <summary>
/// Converts between task states and the journal's commit records. For non-training tasks, the training fields keep the job's values.
/// </summary>
internal static class CommitRecords
{
    public static RoundCommittedRecord Of(Round round, int parties, SubjectStep step, Job job)
    {
        var record = new RoundCommittedRecord
        {
            Round = round.Value,
            ModelHash = Field.Of(step.State.Hash),
            NextClip = job.Rules.Encoding.Clip,
            Parties = (uint)parties,
            Totals = Records.ToWire(step.Totals),
            Progress = StatusFigures.ToWire(job.About.ProgressOf(step.State)),
        };
        if (step.State is TrainingState state)
        {
            (record.NextClip, record.QuietRounds) = (state.Clip.Clip, (uint)state.Clip.QuietRounds);
            bool followsFromTotals = job.HeldOut is null && state.History is not ({ IsEvaluation: true } or { IsFinal: true });
            record.Judged = !followsFromTotals && state.Judged is { } judged ? Records.ToWire(judged) : null;
            record.History = TrainingRecords.ToWire(state.History);
            record.Beside = Field.Of(state.Beside);
        }

        return record;
    }

    /// <summary>Rebuilds the task state from the run's progress.</summary>
    public static SubjectState StateOf(RunProgress progress, Job job)
    {
        var content = progress.Model!.Blob;
        return job.HasWeights
            ? new TrainingState(content, progress.CommittedRounds, progress.Clip, progress.Moments, progress.JudgedFor(job))
            {
                Beside = progress.LastCommit?.Beside.Memory ?? default,
                History = TrainingRecords.FromWire(progress.LastCommit?.History) ?? EarlierRuns.HistoryOf(progress, job),
            }
            : new SubjectState(content);
    }
}
