using System.Collections.Immutable;
using DemoFl.Privacy;
using DemoFl.Rounds;

namespace DemoFl.Analytics;

/// <summary>
/// Cell suppression: decides which exact values are revealed. Each covers at least m rows, and so does the difference of any two, because a
/// small count could otherwise be derived from a total.
/// </summary>
internal sealed class CellSuppression
{
    private readonly StatisticsPlan _plan;
    private readonly SmallestCount _least;
    private readonly Dictionary<int, ImmutableArray<bool>> _levels = [];
    private readonly Dictionary<int, List<(int First, int Cells)>> _cells = [];
    private readonly HashSet<int> _crossed = [];

    public CellSuppression(StatisticsPlan plan)
    {
        _plan = plan;
        _least = plan.Least;
        Parts.Add(AnswerPart.Rows, 0, 1);
        if (plan.State.Persons == PersonFindings.Repeats && HasRows)
        {
            Parts.Add(AnswerPart.Persons, 0, 1);
        }

        foreach (int field in plan.Fields)
        {
            Parts.Add(AnswerPart.Values, field, 1);
            if (plan.Schema.Fields[field].HasLevels)
            {
                _levels[field] = HasValues(field) ? OpenLevels(field) : [];
                Parts.Add(AnswerPart.Levels, field, _levels[field].Length);
            }
            else
            {
                _cells[field] = HasValues(field) ? NumberGrid.Merged(plan.FineOf(AnswerPart.Numbers, field), _least) : [];
                Parts.Add(AnswerPart.Numbers, field, _cells[field].Count);
                Parts.Add(AnswerPart.Moments, field, HasMoments(field) ? 2 * ExactSum.Words : 0);
                if (IsStrict && _cells[field].Count > 1)
                {
                    Parts.Add(AnswerPart.WithheldBins, field, 1);
                }
            }
        }

        foreach (var (index, pair) in plan.State.Crossed.Index())
        {
            if (HasRows && !pair.Any(plan.HasTooFewSites) && AreAllOpen(index, pair))
            {
                _crossed.Add(index);
                Parts.Add(AnswerPart.Crossed, index, StatisticsPlan.CellsOf(plan.Schema, pair));
            }
        }

        AddCompared();
    }

    /// <summary>The layout of the exact answer.</summary>
    public AnswerParts Parts { get; } = new();

    /// <summary>The columns whose correlations are revealed.</summary>
    public ImmutableArray<int> Compared { get; private set; } = [];

    /// <summary>
    /// The number of complete rows that each party excludes from correlations at random: m, or all it has. Needed if only a few rows have
    /// one column but not all others, because the difference of that column's two sums would expose them.
    /// </summary>
    public int LeftOut { get; private set; }

    /// <summary>Whether the exact row count is revealed.</summary>
    public bool HasRows =>
        IsAudited ? _plan.FineOf(AnswerPart.ScreenedRows)[0] != 0 : _least.IsReachedBy(_plan.SizesOf(AnswerPart.Rows)[0]);

    private bool IsAudited => _plan.State.Level == ProtectionLevel.Audited;

    private bool IsStrict => !IsAudited;

    /// <summary>
    /// Whether a column's exact value count is revealed. It implies the missing count, even a small one, but the mean requires it.
    /// </summary>
    public bool HasValues(int field)
    {
        if (!HasRows || _plan.HasTooFewSites(field))
        {
            return false;
        }

        if (IsAudited)
        {
            return _plan.FineOf(AnswerPart.ScreenedField, field)[0] != 0;
        }

        return _least.IsReachedBy(_plan.SizesOf(AnswerPart.Values, field)[0]);
    }

    /// <summary>Whether each category's count is revealed; empty if the column's value count is suppressed.</summary>
    public ImmutableArray<bool> LevelsOf(int field) => _levels[field];

    /// <summary>The ranges of merged bins.</summary>
    public IReadOnlyList<(int First, int Cells)> CellsOf(int field) => _cells[field];

    /// <summary>Whether a contingency table is revealed, which is all or nothing.</summary>
    public bool HasCrossed(int pair) => _crossed.Contains(pair);

    /// <summary>
    /// Whether a column's mean and standard deviation are revealed. For a nearly constant column they would expose the few differing rows.
    /// </summary>
    public bool HasMoments(int field) => IsAudited ? _plan.FineOf(AnswerPart.ScreenedField, field)[1] != 0 : _cells[field].Count > 1;

    /// <summary>
    /// Reveals categories that are known to be empty or have at least m rows. The total implies the sum of the suppressed counts, so secondary
    /// suppression hides more categories until that sum reaches m.
    /// </summary>
    internal static ImmutableArray<bool> OpenLevels(ReadOnlySpan<long> noised, ReadOnlySpan<long> any, SmallestCount least)
    {
        bool[] open = new bool[noised.Length];
        long rows = 0;
        int suppressed = 0;
        for (int i = 0; i < open.Length; i++)
        {
            open[i] = any[i] == 0 || least.IsReachedBy(noised[i]);
            (rows, suppressed) = open[i] ? (rows, suppressed) : (rows + noised[i], suppressed + 1);
        }

        while (suppressed > 0 && !least.IsReachedBy(rows, suppressed))
        {
            int next = -1;
            for (int i = 0; i < open.Length; i++)
            {
                next = open[i] && any[i] != 0 && (next < 0 || noised[i] < noised[next]) ? i : next;
            }

            if (next < 0)
            {
                return [.. new bool[open.Length]];
            }

            open[next] = false;
            rows += noised[next];
            suppressed++;
        }

        return [.. open];
    }

    private ImmutableArray<bool> OpenLevels(int field)
    {
        var noised = _plan.SizesOf(AnswerPart.Levels, field);
        if (IsAudited)
        {
            return [.. _plan.FineOf(AnswerPart.ScreenedField, field)[1..].ToArray().Select(verdict => verdict != 0)];
        }

        return OpenLevels(noised, [.. Enumerable.Repeat(1L, noised.Length)], _least);
    }

    private bool AreAllOpen(int index, int[] pair)
    {
        int lines = _plan.Schema.Fields[pair[0]].Levels.Length;
        int columns = _plan.Schema.Fields[pair[1]].Levels.Length;
        if (IsAudited)
        {
            return _plan.FineOf(AnswerPart.ScreenedCrossed, index)[0] != 0;
        }

        var counts = _plan.SizesOf(AnswerPart.Crossed, index);
        for (int cell = 0; cell < counts.Length; cell++)
        {
            if (!_least.IsReachedBy(counts[cell]) && !IsEmpty(cell))
            {
                return false;
            }
        }

        return true;

        bool IsEmpty(int cell)
        {
            // Level strict knows only whether a column has missing values, which the last line and the last column count.
            bool isInLastLine = cell / (columns + 1) == lines;
            bool isInLastColumn = cell % (columns + 1) == columns;
            return (isInLastLine && IsComplete(pair[0])) || (isInLastColumn && IsComplete(pair[1]));
        }

        bool IsComplete(int field) => _plan.FineOf(AnswerPart.AnyMissing, field)[0] == 0;
    }

    private bool HasEnoughCompleteRows()
    {
        if (IsAudited)
        {
            return _plan.FineOf(AnswerPart.ScreenedRows)[1] != 0;
        }

        // Each party may have to exclude m more rows because of its earlier answers.
        long mostExcluded = (long)(LeftOut + _plan.State.Least) * _least.Parties;
        return _least.IsReachedBy(_plan.FineOf(AnswerPart.Complete)[0] - mostExcluded);
    }

    private void AddCompared()
    {
        bool isSafe =
            IsAudited
            || _plan.Compared.All(f =>
                _plan.FineOf(AnswerPart.AnyIncomplete, f)[0] == 0 || _least.IsReachedBy(_plan.FineOf(AnswerPart.Incomplete, f)[0])
            );
        LeftOut = isSafe ? 0 : _plan.State.Least;
        ImmutableArray<int> compared = [.. _plan.Compared.Where(HasMoments)];

        bool areEnough = HasEnoughCompleteRows();
        if (compared.Length < 2 || !areEnough || _plan.Compared.Any(_plan.HasTooFewSites))
        {
            return;
        }

        Compared = compared;
        if (IsStrict)
        {
            // A party that withholds the correlations overwrites everything from here on.
            Parts.Add(AnswerPart.WithheldProducts, 0, 1);
            Parts.Add(AnswerPart.Dropped, 0, 1);
        }

        Parts.Add(AnswerPart.Complete, 0, 1);
        foreach (var (index, field) in compared.Index())
        {
            Parts.Add(AnswerPart.CompleteSum, field, ExactSum.Words);
            Parts.Add(AnswerPart.Products, field, (compared.Length - index) * ExactSum.Words);
        }
    }
}
