using System.Security.Cryptography;
using DemoFl.Privacy;

namespace DemoFl.Learning;

/// <summary>
/// A party's first row counts, noisy except at level audited. They determine the design matrix before any cross product is computed.
/// </summary>
internal sealed class RegressionCounts(RegressionPlan plan, RegressionRows rows, CountNoise noise)
{
    private readonly OwnerTable _table = rows.Table;
    private readonly long[] _answer = new long[plan.Length];

    /// <summary>Keys all noise to the row set. Otherwise, unchanged counts would reveal which categories a new row lacks.</summary>
    private readonly ulong _used = rows.Table.RowHashesOf(rows.Used);

    public long[] Make(CancellationToken cancellation)
    {
        long incomplete = _table.Rows - rows.Complete;
        _answer[RegressionPlan.Complete] = rows.Used.Length + Noise(_used, 0, _used);
        _answer[RegressionPlan.Incomplete] = incomplete + Noise(_used, 1, _used);
        _answer[RegressionPlan.AnyIncomplete] = Any(incomplete);
        _answer[RegressionPlan.Spared] = rows.Spared;
        foreach (var (term, range) in plan.Terms.Zip(plan.Sizes))
        {
            cancellation.ThrowIfCancellationRequested();
            Count(term, _answer.AsSpan(range));
        }

        return _answer;
    }

    /// <summary>
    /// Level audited: replaces the aggregated counts by stand-ins that give the same design matrix, so that no small count is stored or can
    /// be derived from the others.
    /// </summary>
    public static void Censor(RegressionPlan plan, long[] sum)
    {
        int least = plan.State.Least;
        if (sum[RegressionPlan.Complete] < least)
        {
            Array.Clear(sum);
        }

        foreach (var (term, range) in plan.Terms.Zip(plan.Sizes))
        {
            long[] counts = sum[range][..(term.HasLevels ? term.Levels.Length : 1)];
            long rare = counts.Where(rows => rows < least).Sum() < least ? 0 : least - 1;
            Array.ConvertAll(counts, rows => rows < least ? rare : least + counts.Count(other => other < rows)).CopyTo(sum.AsSpan(range));
        }
    }

    private long Noise(ulong column, ulong cell, ulong counted) => plan.Least.IsExact ? 0 : noise.Of(column, cell, counted);

    private void Count(RegressionTerm term, Span<long> answer)
    {
        double[] values = _table[term.Field];
        var cells = new Dictionary<double, CellTally>();
        foreach (int row in rows.Used)
        {
            double value = term.ValueOf(values[row]);
            var cell = cells.GetValueOrDefault(value);
            cell.Add(_table.RowHashes[row]);
            cells[value] = cell;
        }

        ulong column = _table.DigestOf(term.Field) + Mixing.Of(_used);
        if (!term.HasLevels)
        {
            // Summed over parties, the rows that differ from the local mode bound from below the rows that differ from any one value.
            var mode = cells.Values.OrderByDescending(c => c.Count).ThenBy(c => c.Rows).FirstOrDefault();
            answer[0] = rows.Used.Length - mode.Count + Noise(column, 0, _used - mode.Rows);
            return;
        }

        int levels = term.Levels.Length;
        for (int level = 0; level < levels; level++)
        {
            var cell = cells.GetValueOrDefault(level);
            answer[level] =
                cell.Count
                + Noise(
                    column,
                    term.Part is { } part ? ((ulong)part << 32) + (ulong)level : _table.LevelHash(term.Field, level),
                    cell.Rows
                );
            answer[levels + level] = plan.State.Level == ProtectionLevel.Strict ? 0 : Any(cell.Count);
        }
    }

    /// <summary>
    /// A secure OR: a random ring element if the count is non-zero, else 0. The aggregate reveals only whether any party has such rows.
    /// </summary>
    private static long Any(long count) => count == 0 ? 0 : BitConverter.ToInt64(RandomNumberGenerator.GetBytes(sizeof(long)));
}
