namespace DemoFl.Analytics.Studies;

/// <summary>
/// The round that counts a cohort, in three words: its rows, the rows with missing values, and the sites with rows. A further word for each
/// of <see cref="Analysis.Described"/> counts the sites with values, and the coordinator stores the indices of those with only one. A
/// survival analysis adds <see cref="OtherCauses.CountUndeclared"/>, and a total that refuses it is stored as three zeros. In a plan, the
/// words of <see cref="SparseSets"/> follow.
/// </summary>
internal static class RowCountRound
{
    private const int CohortWords = 3;

    /// <summary>The rows without follow-up share the third word, above these bits.</summary>
    private const int SiteBits = 20;

    private const long SiteMask = (1L << SiteBits) - 1;

    /// <exception cref="StudyRefusal">The outcome has codes whose meaning the question does not give.</exception>
    public static async Task<CohortCounts> AskAsync(Study study)
    {
        var described = study.State.Parties.Length > 1 ? study.Analysis.Described : [];
        bool hasCauses = study.Analysis.Survival is not null;
        int wordOfCauses = CohortWords + described.Length;
        var round = new StudyRound.Counts(hasCauses ? wordOfCauses + 1 : wordOfCauses, IsExact: true, Count)
        {
            Redact = Stored,
            FewestStored = CohortWords,
        };
        double[] sums = await (study.State.Question.IsApproved ? AskWithConsentAsync(study, round) : study.Sums.AskAsync(round));
        if (hasCauses && sums is [0, 0, 0])
        {
            throw OtherCauses.RefusalOfCodes(study.State.Question);
        }

        long shared = (long)sums[2];
        return study.Counts with
        {
            Rows = (long)sums[0],
            Missing = new RowCount(Math.Max(0, (long)sums[1]), !study.IsStrict),
            Sites = shared & SiteMask,
            WithoutFollowUp = shared >> SiteBits,
            AtOneSite = Array.ConvertAll(sums[CohortWords..], index => (int)index),
        };

        IEnumerable<long> Count(StudyRows rows)
        {
            long missing = study.IsStrict ? rows.NoisyMissing : rows.Missing;
            long withoutFollowUp = EmptyFollowUp.CountAt(study, rows);
            var haveValues = described.Select(column => Array.TrueForAll(rows[column], double.IsNaN) ? 0L : 1);
            long[] undeclared = hasCauses ? [OtherCauses.CountUndeclared(study.State.Question, rows.Table)] : [];
            return [rows.Count, missing, Math.Sign(rows.Count) + (withoutFollowUp << SiteBits), .. haveValues, .. undeclared];
        }

        long[] Stored(long[] counts)
        {
            if (hasCauses && counts[wordOfCauses] >= OtherCauses.PersonsOfCode)
            {
                return new long[CohortWords];
            }

            bool keepsFollowUp = study.SmallCells.IsSurelySome(counts[2] >> SiteBits);
            long shared = keepsFollowUp ? counts[2] : counts[2] & SiteMask;
            var atOneSite = Enumerable.Range(0, described.Length).Where(column => counts[CohortWords + column] == 1);
            return [counts[0], counts[1], shared, .. atOneSite];
        }
    }

    /// <summary>
    /// If too few sites have some set of rows, the coordinator stores zeros for the counts, and then the indices of those sets. The round
    /// is repeated with the consent of the owners who have such rows. No cohort that reaches this round is empty, so a zero is no count.
    /// </summary>
    private static async Task<double[]> AskWithConsentAsync(Study study, StudyRound.Counts round)
    {
        var sets = new SparseSets(study);
        var screened = round with
        {
            Values = round.Values + sets.Words,
            Count = rows => round.Count(rows).Concat(sets.Count(rows)),
            Redact = Stored,
        };
        double[] sums = await study.Sums.AskAsync(screened);
        if (sums[0] != 0 || sums.Length == CohortWords)
        {
            return sums;
        }

        double[] sparse = sums[CohortWords..];
        return await study.Sums.AskAsync(round with { SparseFigures = rows => sets.CoversOf(rows, sparse) });

        long[] Stored(long[] counts)
        {
            long[] found = sets.FoundIn(counts[round.Values..]);
            return found is [] ? round.Redact(counts) : [.. new long[CohortWords], .. found];
        }
    }
}
