using DemoFl.Learning;

namespace DemoFl.Analytics.Studies;

/// <summary>The round that counts a cohort, in three words: its rows, the rows with missing values, and the sites with rows.</summary>
internal static class RowCountRound
{
    /// <summary>The rows without follow-up share the third word, above these bits.</summary>
    private const int SiteBits = 20;

    private const long SiteMask = (1L << SiteBits) - 1;

    public static async Task<CohortCounts> AskAsync(Study study)
    {
        double[] sums = await study.Sums.AskAsync(new StudyRound.Counts(3, IsExact: true, Count) { Redact = Stored });
        long shared = (long)sums[2];
        return study.Counts with
        {
            Rows = (long)sums[0],
            Missing = new RowCount(Math.Max(0, (long)sums[1]), !study.IsStrict),
            Sites = shared & SiteMask,
            WithoutFollowUp = shared >> SiteBits,
        };

        IEnumerable<long> Count(StudyRows rows)
        {
            long missing = study.IsStrict ? rows.NoisyMissing : rows.Missing;
            long withoutFollowUp = EmptyFollowUp.CountAt(study, rows);
            return [rows.Count, missing, Math.Sign(rows.Count) + (withoutFollowUp << SiteBits)];
        }

        long[] Stored(long[] counts)
        {
            bool keepsFollowUp = study.SmallCells.IsSurelySome(counts[2] >> SiteBits);
            return [counts[0], counts[1], keepsFollowUp ? counts[2] : counts[2] & SiteMask];
        }
    }
}
