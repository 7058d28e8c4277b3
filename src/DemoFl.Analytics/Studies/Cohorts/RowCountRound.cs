using DemoFl.Learning;

namespace DemoFl.Analytics.Studies;

/// <summary>
/// The round that counts a cohort, in three words: its rows, the rows with missing values, and the sites with rows. A node adds a mark for
/// each group of optional rounds that it knows: two to the first word, and one to the second.
/// </summary>
internal static class RowCountRound
{
    /// <summary>
    /// The rows without follow-up share the third word, above these bits, so that nodes of release 4 can answer. They send 0 such rows, and
    /// refuse the model if they have one.
    /// </summary>
    private const int SiteBits = 20;

    private const long SiteMask = (1L << SiteBits) - 1;

    /// <summary>The marks for further counts are summed above those for the checks of sites.</summary>
    private const long FurtherMark = 1 << 16;

    public static async Task<CohortCounts> AskAsync(Study study)
    {
        double[] sums = await study.Sums.AskAsync(new StudyRound.Counts(3, IsExact: true, Count) { Redact = Stored, MayStoreMore = true });
        if (sums[0] < int.MinValue || sums[1] < int.MinValue)
        {
            // An earlier server has taken over, and left the marks in a count.
            throw StudyState.Invalid();
        }

        long shared = (long)sums[2];
        bool knowAllRounds = sums is [< 0, _, _];
        return study.Counts with
        {
            Rows = (long)Math.Abs(sums[0]),
            Missing = new RowCount(Math.Max(0, (long)sums[1]), !study.IsStrict),
            Sites = shared & SiteMask,
            WithoutFollowUp = shared >> SiteBits,
            AreNodesKnown = true,
            ChecksSites = sums.Length > 3 || knowAllRounds,
            HasFurtherCounts = sums[0] < 0,
            HasFlowAndQuartiles = knowAllRounds,
        };

        IEnumerable<long> Count(StudyRows rows)
        {
            long missing = study.IsStrict ? rows.NoisyMissing : rows.Missing;
            long withoutFollowUp = study.Rules.CountsEmptyFollowUp ? EmptyFollowUp.CountAt(study, rows) : 0;
            long marks = (study.Rules.OffersSiteChecks ? 1 : 0) + (study.Rules.OffersFurtherCounts ? FurtherMark : 0);
            long flowMark = study.Rules.OffersFlowAndQuartiles ? 1 : 0;
            long ofSite = Math.Sign(rows.Count) + (withoutFollowUp << SiteBits);
            return [PersonSignal.Pack(rows.Count, marks), PersonSignal.Pack(missing, flowMark), ofSite];
        }

        // An earlier release must refuse to continue a question with rounds that it lacks. So if all nodes check the sites, a fourth value
        // is stored. If all know the further counts, the rows are stored as a negative number, which release 6 refuses. If all
        // know the flow too, the fourth value is left out again, and release 7 refuses a negative number without it.
        long[] Stored(long[] counts)
        {
            var (rows, marks) = PersonSignal.Unpack(counts[0]);
            var (further, checking) = Math.DivRem(marks, FurtherMark);
            var (missing, withFlow) = PersonSignal.Unpack(counts[1]);
            int sites = study.State.Parties.Length;
            long[] kept =
            [
                further == sites ? -rows : rows,
                missing,
                study.SmallCells.IsSurelySome(counts[2] >> SiteBits) ? counts[2] : counts[2] & SiteMask,
            ];
            return checking == sites && withFlow != sites ? [.. kept, checking] : kept;
        }
    }
}
