using DemoFl.Coordinator.Storage;
using DemoFl.Jobs;
using DemoFl.Learning;
using DemoFl.Ledger;

namespace DemoFl.Hosting.Runs;

/// <summary>Stored runs that an earlier release derived differently from the same settings.</summary>
internal static class EarlierRuns
{
    /// <summary>
    /// Refuses a run that read typed durations as seconds (release 3) or held out rows and not persons (release 4). The job's text says
    /// neither, but the task in its model does.
    /// </summary>
    /// <param name="model">The path of the run's newest model; null or missing if it has none.</param>
    /// <param name="task">The job's task; null without a schema.</param>
    /// <exception cref="InvalidDataException">The model's task differs only in that way.</exception>
    public static void RequireSameReading(string? model, TableTask? task)
    {
        if (task is null || !File.Exists(model))
        {
            return;
        }

        string? stored = StoredJob.OrNull(() => CheckpointFile.Read(model).Metadata.GetValueOrDefault(TableTask.Fact));
        if (stored is not null && stored != task.Text && TableTask.HashOf(stored) == task.Hash)
        {
            throw new InvalidDataException(
                "The run cannot resume: it began with DemoFl 0.4.0 or earlier, which read durations or held out rows differently. "
                    + "Its models are kept. Start it again with job retry, or in a new folder."
            );
        }
    }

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
}
