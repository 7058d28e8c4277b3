using DemoFl.Privacy;
using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>
/// Decides whether a count from <see cref="PooledCells.ScreenAsync"/> shows the minimum of m persons. At level strict such a count has
/// every site's noise, so it must exceed m by a margin. Otherwise it is exact. The rules ask for no sum, and change nothing.
/// </summary>
/// <param name="state">The question and its parties.</param>
/// <param name="unit">See <see cref="Analysis.Unit"/>.</param>
/// <param name="cohort">The counts that say whether a person can be in several cells.</param>
internal sealed class SmallCellRules(StudyState state, RowExpression? unit, CohortCounts cohort)
{
    /// <summary>The thresholds for noisy counts. The first state has no parties yet.</summary>
    private readonly SmallestCount _thresholds = new(state.Question.MinRows, Math.Max(1, state.Parties.Length));

    /// <summary>Whether screened counts have noise, so that no cell is known to be empty.</summary>
    public bool HasNoise => state.Question.IsStrict;

    /// <summary>Whether <see cref="IsEnoughInBoth"/> applies. Totals count rows, so it does not if screens count persons.</summary>
    public bool SplitsTotals => ScreensCountRows;

    /// <summary>States the minimum, for messages.</summary>
    public string Minimum
    {
        get
        {
            string rule = HasNoise
                ? $"a noisy count must reach {_thresholds.Threshold()} to ensure {MinRows}"
                : $"at least {MinRows} are required";
            if (unit is not null)
            {
                return $"{rule}, counting each '{unit.Name}' once";
            }

            return cohort.HasRepeats ? $"{rule}, counting each person once" : rule;
        }
    }

    /// <summary>States the minimum of each part of a total at level strict, for messages.</summary>
    public string MinimumOfParts =>
        SplitsTotals ? $"a noisy estimate must reach {(MinRows + _thresholds.Threshold(counts: 2)) / 2.0} to ensure {MinRows}" : Minimum;

    private int MinRows => state.Question.MinRows;

    private bool ScreensCountRows => unit is null && !cohort.HasRepeats;

    /// <summary>Whether a count shows at least m.</summary>
    /// <param name="count">A screened count, or the sum of several.</param>
    /// <param name="cells">The number of counts in that sum, each of which adds noise.</param>
    public bool IsEnough(long count, int cells = 1) => count >= MinRows && (!HasNoise || _thresholds.IsReachedBy(count, cells));

    /// <summary>Whether a count shows at least m, or is known to be zero.</summary>
    public bool IsEnoughOrNone(long count, int cells = 1) => IsEnough(count, cells) || (count == 0 && !HasNoise);

    /// <summary>
    /// The same for the union of several cells. Counts of persons do not add up, because one person can have rows in several cells. One
    /// count must then suffice, or their sum without the rows that repeat a person.
    /// </summary>
    public bool IsUnionEnoughOrNone(List<long> counts)
    {
        if (ScreensCountRows)
        {
            return IsEnoughOrNone(counts.Sum(), counts.Count);
        }

        if (IsEnoughOrNone(counts.Max()))
        {
            return true;
        }

        if (unit is not null || cohort.Persons is not { } persons)
        {
            return false;
        }

        long repeatedRows = cohort.Rows - persons;
        return IsEnough(counts.Sum() - repeatedRows, counts.Count);
    }

    /// <summary>
    /// Whether two counts, of a part and the rest of an exact total, show at least m rows in each. The total less one count is a second
    /// estimate of the other, and a part's two estimates must add up to 2m and the noise of two counts.
    /// </summary>
    public bool IsEnoughInBoth(long part, long rest, long total)
    {
        long bothEstimatesOfSmaller = total - Math.Abs(part - rest);
        return IsEnough(bothEstimatesOfSmaller - MinRows, cells: 2);
    }

    /// <summary>Whether a count differs from zero by more than its noise.</summary>
    public bool IsSome(long count) => count > (HasNoise ? 3 * _thresholds.Deviation : 0);

    /// <summary>The same for a warning or a refusal, which noise alone gives at most once in 100,000 counts of zero.</summary>
    public bool IsSurelySome(long count) => count > (HasNoise ? _thresholds.Threshold() - MinRows : 0);
}
