using DemoFl.Jobs;
using DemoFl.Ledger;

namespace DemoFl.Hosting.Ledgers;

/// <summary>
/// Release 3 used the schedule <c>sqrt</c> for a decaying epsilon too. Its stored ledgers, and those with its peers, keep that step.
/// </summary>
internal static class Release3Step
{
    /// <summary>The terms that release 3 derives from the same job; null if they are these, or if it refuses the job.</summary>
    public static LedgerTerms? TermsOf(JobValues job, LedgerTerms terms) =>
        new LedgerKeys(job) is { NamedRateSchedule: null, L2Penalty: 0 } && terms.RateSchedule == LearningRateSchedule.EpsilonSquared
            ? terms with
            {
                RateSchedule = LearningRateSchedule.Sqrt,
            }
            : null;

    /// <summary>Warns if a ledger has kept the earlier step in place of the job's.</summary>
    public static void Warn(LedgerTerms wanted, LedgerTerms used)
    {
        if (used.RateSchedule != wanted.RateSchedule && !wanted.IsAdaptive)
        {
            DiagnosticSink.Report(
                LedgerCodes.StepFallback.Of(
                    "this ledger keeps lr-schedule sqrt, because it or a peer is from an earlier release. With a decaying epsilon, "
                        + "more than ten blocks then usually ruin the model. Upgrade all parties, and start a new ledger."
                )
            );
        }
    }
}
