namespace DemoFl.Analytics.Studies;

/// <summary>The two rounds that find a number's <see cref="NumberScale"/>, and the categories that can be imputed.</summary>
/// <param name="study">The question.</param>
/// <param name="unitsAt">See <see cref="ColumnSurvey.UnitsAt"/>.</param>
internal sealed class ColumnScales(Study study, Func<StudyRows, RowGroups?> unitsAt)
{
    /// <summary>The observed values that a segment of a scale needs, so that the rise of the score in it is well estimated.</summary>
    private const int RowsPerSegment = 20;

    /// <exception cref="StudyRefusal">A column has hardly more than one value.</exception>
    public async Task<IncompleteColumn[]> AddAsync(IncompleteColumn[] columns) =>
        await WithFrequentCellsAsync(await WithScalesAsync(columns));

    /// <summary>The knots need not be the pooled quantiles, so they are the means of the sites' own, which count no cell.</summary>
    private async Task<IncompleteColumn[]> WithScalesAsync(IncompleteColumn[] columns)
    {
        const int Knots = NumberScale.MaxSegments - 1;
        var numbers = Array.FindAll(columns, column => column.Source.Categories is []);
        double[] sums = await study.Sums.SumAsync(Knots * numbers.Length, QuantilesAt);
        var categories = columns.Except(numbers);
        return [.. categories, .. numbers.Zip(sums.Chunk(Knots), WithScale)];

        double[] QuantilesAt(StudyRows rows) => [.. numbers.SelectMany(column => Weighted(column, rows))];

        static IEnumerable<double> Weighted(IncompleteColumn column, StudyRows rows)
        {
            double[] sorted = column.Source.SortedAt(rows);
            return sorted is [] ? new double[Knots] : NumberScale.QuantilesOf(sorted).Select(quantile => quantile * sorted.Length);
        }

        static IncompleteColumn WithScale(IncompleteColumn column, double[] totals)
        {
            double[] quantiles = Array.ConvertAll(totals, total => total / column.Rows);
            if (quantiles[0] == quantiles[^1])
            {
                throw new StudyRefusal(
                    $"no imputation model fits '{column.Source.Name}', because over 99 % of its values are equal; make it a yes-or-no "
                        + "column in the schema, or use the complete cases"
                );
            }

            var scale = NumberScale.Of(column.Source, quantiles, column.IsInteger);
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
        int[]? owners = rows.Persons?.PersonOf ?? unitsAt(rows)?.IndexOf;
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
