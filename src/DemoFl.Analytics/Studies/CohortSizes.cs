namespace DemoFl.Analytics.Studies;

/// <summary>The counts with which a question begins. Those of rows that are left out have noise at level strict.</summary>
/// <param name="Rows">The cohort's rows.</param>
/// <param name="Missing">The rows that pass the filter, and lack a required value.</param>
/// <param name="Sites">The sites with rows.</param>
/// <param name="WithoutFollowUp">Those of the missing rows whose entry equals their exit; 0 if noise could explain the count.</param>
internal sealed record CohortSizes(long Rows, long Missing, long Sites, long WithoutFollowUp)
{
    /// <summary>
    /// The last two counts share a word, so that nodes of release 4 can answer. They send 0 rows without follow-up, and refuse the model if
    /// they have one.
    /// </summary>
    private const int SiteBits = 20;

    private const long SiteMask = (1L << SiteBits) - 1;

    public static async Task<CohortSizes> OfAsync(Study study)
    {
        double[] sums = await study.AskAsync(new StudyRound.Counts(3, IsExact: true, Count) { Redact = WithoutMereNoise });
        long shared = (long)sums[2];
        return new CohortSizes((long)sums[0], Math.Max(0, (long)sums[1]), shared & SiteMask, shared >> SiteBits);

        IEnumerable<long> Count(StudyRows rows)
        {
            long missing = study.IsStrict ? rows.NoisyMissing : rows.Missing;
            long withoutFollowUp = study.Rules.CountsEmptyFollowUp ? EmptyFollowUp.CountAt(study, rows) : 0;
            return [rows.Count, missing, Math.Sign(rows.Count) + (withoutFollowUp << SiteBits)];
        }

        long[] WithoutMereNoise(long[] counts) =>
            study.IsSome(counts[2] >> SiteBits) ? counts : [counts[0], counts[1], counts[2] & SiteMask];
    }
}
