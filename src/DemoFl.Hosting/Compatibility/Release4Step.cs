using DemoFl.Jobs;
using DemoFl.Ledger;

namespace DemoFl.Hosting.Ledgers;

/// <summary>Releases up to 4 lack the adaptive step. Their ledgers, and those with their peers, keep a job's plain defaults.</summary>
internal static class Release4Step
{
    public static readonly Diagnostic Fallback = LedgerCodes.StepFallback.Of(
        "This ledger uses lr-schedule sqrt, which often does not converge, because a peer is offline, has other settings or runs an "
            + "earlier release. Upgrade all parties, and start a new ledger with lr-schedule adaptive."
    );

    /// <summary>The job with the adaptive step's defaults, unless the run folder has a ledger with another step.</summary>
    /// <exception cref="InvalidDataException">The stored terms are damaged.</exception>
    public static JobValues Resolve(JobValues job, string folder)
    {
        var ledger = new LedgerFolder(Path.Combine(folder, LedgerRun.FolderName));
        var stored = ledger.Exists ? ledger.States().First().Terms : null;
        return stored is { IsAdaptive: false } ? job : new LedgerKeys(job).WithAdaptiveDefaults(stored);
    }

    /// <summary>The terms that earlier releases derive from the job as it was written; null if it names the step or has another.</summary>
    public static LedgerTerms? TermsOf(JobValues written, LedgerTerms terms, Learning.Dataset examples) =>
        terms.IsAdaptive && new LedgerKeys(written).NamedRateSchedule is null ? LedgerJob.TermsOf(written, examples, terms.Holders) : null;
}
