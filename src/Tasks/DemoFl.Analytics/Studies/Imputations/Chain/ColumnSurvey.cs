using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>A column that lacks values, over all sites.</summary>
/// <param name="Source">The column.</param>
/// <param name="Rows">The rows that have it.</param>
/// <param name="Sites">The sites that have it.</param>
/// <param name="IsOfUnits">Whether it has one value for each of the <see cref="ColumnSurvey.UnitsAt"/>, such as a height.</param>
internal sealed record IncompleteColumn(ImputableColumn Source, long Rows, int Sites, bool IsOfUnits)
{
    /// <summary>The categories that can be imputed, the reference first; empty for a number.</summary>
    public double[] Categories { get; init; } = [];

    /// <summary>Null for categories.</summary>
    public NumberScale? Scale { get; init; }

    /// <summary>Values to begin with, the most typical first.</summary>
    public double[] Typical { get; init; } = [];

    public StudyRefusal RefusalOf(string problem) =>
        new($"'{Source.Name}' cannot be imputed, because {problem}; leave it out, or use fewer columns");
}

/// <summary>The rounds about the observed values, which find the incomplete columns and their scales.</summary>
/// <param name="study">The question.</param>
/// <param name="imputation">Its columns.</param>
internal sealed class ColumnSurvey(Study study, Imputation imputation)
{
    /// <summary>The observed values that a segment of a scale needs, so that the rise of the score in it is well estimated.</summary>
    private const int RowsPerSegment = 20;

    /// <summary>A column is one of units unless more than this share of those with several values have different ones.</summary>
    private const double TypingErrors = 0.05;

    /// <summary>A site's persons if they have several rows, or else the formula's groups; null if its rows are independent.</summary>
    public RowGroups? UnitsAt(StudyRows rows)
    {
        if (study.Counts.HasRepeats && !study.State.Question.IndependentRows && rows.Persons is { } persons)
        {
            return rows.Prepared("persons", [], () => RowGroups.By(Array.ConvertAll(persons.PersonOf, person => (double)person)));
        }

        double[]? ids = study.Analysis.Unit is { } unit ? rows[unit] : null;
        return ids is null ? null : rows.Prepared("units", [ids], () => RowGroups.By(ids));
    }

    /// <summary>
    /// The incomplete columns, in the order in which each is modelled given the earlier ones; and whether a unit has several rows.
    /// </summary>
    /// <exception cref="StudyRefusal">A column has too few values, or the model is of a kind that takes no imputation.</exception>
    public async Task<(IncompleteColumn[] Columns, bool HasUnits)> RunAsync()
    {
        bool hasUnits = await HasUnitsAsync();
        await RequireFixedAsync();
        var counted = await CountAsync(hasUnits);
        var incomplete = Array.FindAll(counted, found => found.Column.Rows < study.Counts.Rows);
        if (incomplete is [])
        {
            return ([], hasUnits);
        }

        RequireOffered(hasUnits);
        Array.ForEach(incomplete, found => RequireValues(found.Column));

        // All sites receive the quantiles and coefficients that follow, so those need enough sites, or the owners' consent.
        await study.InformingSites.RequireConsentAsync(incomplete.Min(found => found.Column.Sites));
        var columns = await WithFrequentCellsAsync(await WithScalesAsync(incomplete));
        var byLevel = columns.OrderByDescending(column => column.IsOfUnits);
        return ([.. byLevel.ThenBy(column => column.Scale is not null).ThenByDescending(column => column.Rows)], hasUnits);
    }

    private async Task<bool> HasUnitsAsync()
    {
        if (study.Analysis.Unit is null && !study.Counts.HasRepeats)
        {
            return false;
        }

        var round = new StudyRound.Counts(1, IsExact: true, rows => [UnitsAt(rows)?.Rows.Length < rows.Count ? 1 : 0])
        {
            Redact = sites => [Math.Sign(sites[0])],
        };
        return await study.Sums.AskAsync(round) is [1];
    }

    private void RequireOffered(bool hasUnits)
    {
        if (hasUnits && study.Analysis.Survival is not null)
        {
            throw new StudyRefusal(Imputation.RefusalOf("a Cox model with several rows for a person or cluster"));
        }

        if (hasUnits && study.Analysis.Strata?.Keys.Any() == true)
        {
            throw new StudyRefusal(Imputation.RefusalOf("a model with both clusters and strata within sites"));
        }
    }

    /// <summary>A predictor that reads no imputable column must be complete.</summary>
    private async Task RequireFixedAsync()
    {
        var imputable = imputation.Columns.Select(column => column.Field).ToHashSet();
        var required = study.Cohort.Required.Select(variable => variable.Key).ToHashSet();
        var unchanging = imputation.Predictors.Where(variable => !imputable.Overlaps(variable.Fields));
        RowExpression[] doubtful = [.. unchanging.Where(variable => !required.Contains(variable.Key))];
        var round = new StudyRound.Counts(doubtful.Length, IsExact: true, CountMissing)
        {
            Redact = counts => Array.ConvertAll(counts, count => (long)Math.Sign(count)),
        };
        if (doubtful is not [] && Array.IndexOf(await study.Sums.AskAsync(round), 1.0) is >= 0 and int incomplete)
        {
            throw new StudyRefusal(
                $"'{doubtful[incomplete].Name}' cannot be imputed, because the outcome, the strata, an offset or a rule for its blanks "
                    + "would change; name it in complete"
            );
        }

        IEnumerable<long> CountMissing(StudyRows rows) => doubtful.Select(variable => rows[variable].LongCount(double.IsNaN));
    }

    private async Task<Counted[]> CountAsync(bool hasUnits)
    {
        const int Counts = 5;
        const int Stored = 4;
        var columns = imputation.Columns;
        var round = new StudyRound.Counts(Counts * columns.Length, IsExact: true, CountAll)
        {
            Redact = counts => [.. counts.Chunk(Counts).SelectMany(Verdicts)],
            StoredValues = Stored * columns.Length,
        };
        double[] stored = columns is [] ? [] : await study.Sums.AskAsync(round);
        return [.. columns.Zip(stored.Chunk(Stored), CountedOf)];

        IEnumerable<long> CountAll(StudyRows rows) => columns.SelectMany(column => CountsOf(rows[column.Values], UnitsAt(rows)));

        long[] Verdicts(long[] counts)
        {
            bool isInteger = counts[2] < study.MinRows;
            bool isOfUnits = hasUnits && counts[4] <= TypingErrors * counts[3];
            return [counts[0], counts[1], isInteger ? 1 : 0, isOfUnits ? 1 : 0];
        }

        static Counted CountedOf(ImputableColumn source, double[] own)
        {
            var column = new IncompleteColumn(source, (long)own[0], (int)own[1], IsOfUnits: own[3] == 1);
            return new Counted(column, IsInteger: own[2] == 1);
        }
    }

    /// <summary>A site's values, whether it has any, its fractions, its units with several values, and those with different ones.</summary>
    private static long[] CountsOf(double[] values, RowGroups? units)
    {
        int known = values.Count(double.IsFinite);
        int fractions = values.Count(value => double.IsFinite(value) && !double.IsInteger(value));
        var byUnit = (units?.Rows ?? []).Select(unit => Array.FindAll(ColumnMath.Gather(values, unit), double.IsFinite));
        double[][] repeated = [.. byUnit.Where(own => own.Length > 1)];
        int varying = repeated.Count(own => own.ContainsAnyExcept(own[0]));
        return [known, Math.Sign(known), fractions, repeated.Length, varying];
    }

    private void RequireValues(IncompleteColumn column)
    {
        if (column.Sites < Math.Min(2, study.State.Parties.Length))
        {
            throw column.RefusalOf("fewer than two sites have values of it");
        }

        if (column.Rows < study.MinRows)
        {
            throw column.RefusalOf($"its values are too few for a model ({study.SmallCells.Minimum})");
        }
    }

    /// <summary>The knots need not be the pooled quantiles, so they are the means of the sites' own, which count no cell.</summary>
    private async Task<IncompleteColumn[]> WithScalesAsync(Counted[] columns)
    {
        const int Knots = NumberScale.MaxSegments - 1;
        var numbers = Array.FindAll(columns, found => found.Column.Source.Categories is []);
        double[] sums = await study.Sums.SumAsync(Knots * numbers.Length, QuantilesAt);
        var categories = columns.Except(numbers).Select(found => found.Column);
        return [.. categories, .. numbers.Zip(sums.Chunk(Knots), WithScale)];

        double[] QuantilesAt(StudyRows rows) => [.. numbers.SelectMany(found => Weighted(found, rows))];

        static IEnumerable<double> Weighted(Counted found, StudyRows rows)
        {
            double[] sorted = found.Column.Source.SortedAt(rows);
            return sorted is [] ? new double[Knots] : NumberScale.QuantilesOf(sorted).Select(quantile => quantile * sorted.Length);
        }

        static IncompleteColumn WithScale(Counted found, double[] totals)
        {
            var column = found.Column;
            double[] quantiles = Array.ConvertAll(totals, total => total / column.Rows);
            var scale = NumberScale.Of(column.Source, quantiles, found.IsInteger);
            var fromMiddle = Enumerable.Range(0, Knots).OrderBy(knot => Math.Abs(knot - (Knots / 2)));
            return column with { Scale = scale, Typical = [.. fromMiddle.Select(knot => scale.ValueAt(scale.Transform(quantiles[knot])))] };
        }
    }

    /// <summary>Keeps the categories with enough persons, and the knots between segments with enough. Only that choice is stored.</summary>
    private async Task<IncompleteColumn[]> WithFrequentCellsAsync(IncompleteColumn[] columns)
    {
        int[] cells = Array.ConvertAll(columns, column => column.Scale?.Segments ?? column.Source.Categories.Length);
        var round = new StudyRound.Counts(cells.Sum(), IsExact: true, rows => columns.SelectMany(column => CellsOf(column, rows)))
        {
            Redact = counts => [.. columns.Zip(Parts.Of(counts, cells), KeptCells).SelectMany(kept => kept)],
        };
        double[] verdicts = await study.Sums.AskAsync(round);
        return [.. columns.Zip(Parts.Of(verdicts, cells), WithCells)];
    }

    /// <summary>A person counts in each of their categories, but in only one segment, because those counts are added up.</summary>
    private long[] CellsOf(IncompleteColumn column, StudyRows rows)
    {
        double[] values = rows[column.Source.Values];
        if (column.Scale is not { } scale)
        {
            return Array.ConvertAll(column.Source.Categories, category =>
                (long)rows.CountUnits(row => values[row] == category, study.MinRows)
            );
        }

        var observed = Enumerable.Range(0, rows.Count).Where(row => !double.IsNaN(values[row]));
        int[]? owners = rows.Persons?.PersonOf ?? UnitsAt(rows)?.IndexOf;
        long[] counts = new long[scale.Segments];
        foreach (int row in owners is null ? observed : observed.DistinctBy(row => owners[row]))
        {
            counts[scale.SegmentOf(scale.PositionsOf(values[row]).To)]++;
        }

        return counts;
    }

    /// <summary>1 for each frequent category, or for each segment that begins at a knot which is kept.</summary>
    private long[] KeptCells(IncompleteColumn column, long[] counts)
    {
        if (column.Scale is null)
        {
            return Array.ConvertAll(counts, count => study.SmallCells.IsEnough(count) ? 1L : 0);
        }

        int needed = Math.Max(RowsPerSegment, study.MinRows);
        long[] kept = new long[counts.Length];
        int first = 0;
        for (int segment = 1; segment < counts.Length; segment++)
        {
            if (counts[first..segment].Sum() >= needed && counts[segment..].Sum() >= needed)
            {
                kept[segment] = 1;
                first = segment;
            }
        }

        return kept;
    }

    private IncompleteColumn WithCells(IncompleteColumn column, double[] verdicts)
    {
        int[] kept = [.. Enumerable.Range(0, verdicts.Length).Where(cell => verdicts[cell] == 1)];
        if (column.Scale is { } scale)
        {
            return column with { Scale = scale.WithKnots(kept) };
        }

        if (kept.Length < 2)
        {
            throw column.RefusalOf($"it lacks two categories with enough rows ({study.SmallCells.Minimum})");
        }

        double[] categories = ColumnMath.Gather(column.Source.Categories, kept);
        return column with { Categories = categories, Typical = categories };
    }

    private sealed record Counted(IncompleteColumn Column, bool IsInteger);
}

/// <summary>Takes apart the values of a round that has several purposes.</summary>
internal static class Parts
{
    public static IEnumerable<T[]> Of<T>(T[] values, IEnumerable<int> lengths)
    {
        int start = 0;
        foreach (int length in lengths)
        {
            yield return values[start..(start + length)];
            start += length;
        }
    }
}
