using DemoFl.Coordinator.Reports;
using DemoFl.Coordinator.Storage;
using DemoFl.Hosting.Ledgers;
using DemoFl.Jobs;
using DemoFl.Learning;
using DemoFl.Ledger;
using DemoFl.Protocol;
using DemoFl.Relay;
using DemoFl.Trees;

namespace DemoFl.Hosting.Runs;

/// <summary>Stored runs that an earlier release derived differently from the same settings.</summary>
internal static class EarlierRuns
{
    /// <summary>
    /// The job for a folder that holds its run. No round can follow <see cref="EarlierTrees"/>, or training that read typed durations as
    /// seconds (release 3) or held out rows and not persons (release 4). Such a run that has finished ends at once, as its report says.
    /// </summary>
    /// <exception cref="InvalidDataException">Such training has not finished. <see cref="StoredTreeRun"/> refuses the trees.</exception>
    public static Job Resumed(string folder, Job job)
    {
        string checkpoints = Path.Combine(folder, RunFiles.Checkpoints);
        if (job.Subject is StoredTreeRun && new CheckpointSeries(checkpoints, CheckpointSeries.States).Newest is { } state)
        {
            return EndIn(folder, job) is { } grown && EarlierTrees.AreIn(File.ReadAllBytes(state.Path)) ? job with { Ended = grown } : job;
        }

        if (!ReadsDifferently(new CheckpointSeries(checkpoints).Newest?.Path, job.Table))
        {
            return job;
        }

        return EndIn(folder, job) is { } trained
            ? job with
            {
                Ended = trained,
            }
            : throw new InvalidDataException(
                "The run cannot resume: it began with DemoFl 0.4.0 or earlier, which read durations or held out rows differently. "
                    + "Its models are kept. Start it again with job retry, or in a new folder."
            );
    }

    /// <summary>The settings with which a job continues the folder's ledger. One of release 3 still reads durations as seconds.</summary>
    public static JobValues ReadingFor(string folder, JobValues job) =>
        ReadsDifferently(Path.Combine(folder, LedgerModel.FileName), LedgerJob.TaskOf(job)) ? job.WithDurationsInSeconds() : job;

    /// <summary>
    /// The terms with which a job continues the folder's ledger. Release 3 used the schedule <c>sqrt</c> for a decaying epsilon too, and
    /// its ledgers keep that step, with a warning.
    /// </summary>
    public static LedgerTerms TermsFor(LedgerFolder ledger, JobValues job, LedgerTerms wanted)
    {
        bool isDerived = new LedgerKeys(job).NamedRateSchedule is null && wanted.RateSchedule == LearningRateSchedule.EpsilonSquared;
        var earlier = wanted with { RateSchedule = LearningRateSchedule.Sqrt };
        if (!isDerived || !ledger.Exists || ledger.States().First().Terms.Hash != earlier.Hash)
        {
            return wanted;
        }

        DiagnosticSink.Report(
            LedgerCodes.StepFallback.Of(
                "this ledger keeps lr-schedule sqrt, with which it began. With a decaying epsilon, more than ten blocks then usually "
                    + "ruin the model. Start a new ledger."
            )
        );
        return earlier;
    }

    /// <summary>Whether a model's task differs from the job's only in the notes that neither its hash nor the job's text has.</summary>
    private static bool ReadsDifferently(string? model, TableTask? task)
    {
        if (task is null || !File.Exists(model))
        {
            return false;
        }

        string? stored = StoredJob.OrNull(() => CheckpointFile.Read(model).Metadata.GetValueOrDefault(TableTask.Fact));
        return stored is not null && stored != task.Text && TableTask.HashOf(stored) == task.Hash;
    }

    /// <summary>The end of a run that has succeeded; null for any other, and if the job now asks for other rounds.</summary>
    private static NextStep.End? EndIn(string folder, Job job)
    {
        string rounds = ModelKeys.Rounds.Key;
        var report = StoredJob.OrNull(() => RunReport.Read(Path.Combine(folder, RunReport.FileName)));
        return report is { Succeeded: true } && report.Job.GetValueOrDefault(rounds) == job.Settings[rounds]
            ? new NextStep.End(true, report.Reason)
            : null;
    }
}
