namespace DemoFl.Analytics.Studies;

/// <summary>
/// Counts the cells of tables over all sites. Each call takes one round, or none if it has no cell, and returns one entry for each table.
/// A table's <see cref="Tabulation.Redact"/> decides what the coordinator stores of its counts, and so what is returned.
/// </summary>
internal sealed class PooledCells(PooledSums sums, SmallCellRules rules)
{
    /// <summary>Counts the persons in cells that may be small: with noise at level strict, otherwise exactly.</summary>
    public Task<long[][]> ScreenAsync(params Tabulation[] tables) =>
        EstimateAsync(Array.ConvertAll(tables, table => table with { IsScreen = true }));

    /// <summary>Counts rows in the same way, for an estimate and not for a minimum.</summary>
    public Task<long[][]> EstimateAsync(params Tabulation[] tables) => TabulateAsync(tables, rules.HasNoise);

    /// <summary>Counts rows exactly. At level strict the cells must have been screened.</summary>
    public Task<long[][]> CountAsync(params Tabulation[] tables) => TabulateAsync(tables, withNoise: false);

    /// <summary>Whether every cell of each table has at least m persons. The counts themselves are not kept.</summary>
    public async Task<bool[]> HaveEnoughAsync(params Tabulation[] tables)
    {
        Func<long, bool> isEnough = count => rules.IsEnough(count);
        bool[][] verdicts = await TestAsync([.. tables.Select(table => (table, isEnough))]);
        return Array.ConvertAll(verdicts, cells => !cells.Contains(false));
    }

    /// <summary>Screens tables, and keeps only whether each cell's count passes its table's test.</summary>
    public async Task<bool[][]> TestAsync(params (Tabulation Table, Func<long, bool> Passes)[] tests)
    {
        var tables = tests.Select(test => WithVerdicts(test.Table, test.Passes));
        long[][] verdicts = await ScreenAsync([.. tables]);
        return Array.ConvertAll(verdicts, cells => Array.ConvertAll(cells, verdict => verdict != 0));
    }

    private static Tabulation WithVerdicts(Tabulation table, Func<long, bool> passes) =>
        table with
        {
            Redact = counts => Array.ConvertAll(counts, count => passes(count) ? 1L : 0),
        };

    private static long[][] SplitByTable(long[] counts, Tabulation[] tables)
    {
        long[][] parts = new long[tables.Length][];
        int start = 0;
        for (int i = 0; i < tables.Length; i++)
        {
            int end = start + tables[i].Labels.Length;
            parts[i] = counts[start..end];
            start = end;
        }

        return parts;
    }

    private async Task<long[][]> TabulateAsync(Tabulation[] tables, bool withNoise)
    {
        int cells = tables.Sum(table => table.Labels.Length);
        var round = new StudyRound.Counts(cells, IsExact: !withNoise, rows => tables.SelectMany(table => rows.Tabulate(table, withNoise)))
        {
            Redact = total => [.. SplitByTable(total, tables).SelectMany((counts, i) => tables[i].Redact(counts))],
        };
        double[] stored = cells == 0 ? [] : await sums.AskAsync(round);
        return SplitByTable(Array.ConvertAll(stored, count => (long)count), tables);
    }
}
