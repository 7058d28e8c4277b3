using System.Security.Cryptography;
using DemoFl.Analytics.Studies;
using DemoFl.Privacy;
using DemoFl.Rounds;

namespace DemoFl.Analytics;

/// <summary>The first counts of persons, noisy except at level audited. They determine the design before any cross product.</summary>
internal sealed record RegressionCounts(RegressionPlan Plan) : StudyRound(Plan.Sizes[^1].End.Value, Plan.Least.IsExact)
{
    public override int Words => Values;

    /// <summary>All noise is keyed to the row set. Otherwise, unchanged counts would reveal which categories a new row lacks.</summary>
    public override long[] Answer(StudyRows rows)
    {
        long[] answer = new long[Words];
        answer[RegressionPlan.Complete] = (rows.Persons?.Count ?? rows.Count) + Noise(rows, rows.Digest, 0, rows.Digest);
        answer[RegressionPlan.Incomplete] = IsExact ? rows.Missing : IncompletePersons(rows) + Noise(rows, rows.Digest, 1, rows.Digest);
        answer[RegressionPlan.AnyIncomplete] = Any(rows.Missing);
        answer[RegressionPlan.Spared] = rows.Dropped;
        foreach (var (term, range) in Plan.Terms.Zip(Plan.Sizes))
        {
            rows.Cancellation.ThrowIfCancellationRequested();
            Count(rows, term, answer.AsSpan(range));
        }

        return answer;
    }

    /// <summary>
    /// Exact counts are replaced by stand-ins that give the same design matrix, so that no small count is stored or can be derived from
    /// the others.
    /// </summary>
    public override double[] Decode(long[] sum)
    {
        int least = Plan.MinRows;
        double[] stored = Array.ConvertAll(sum, count => IsExact && sum[RegressionPlan.Complete] < least ? 0.0 : count);
        foreach (var (term, range) in IsExact ? Plan.Terms.Zip(Plan.Sizes) : [])
        {
            double[] counts = stored[range][..(term.HasLevels ? term.Levels.Length : 1)];
            double rare = counts.Where(rows => rows < least).Sum() < least ? 0 : least - 1;
            Array
                .ConvertAll(counts, rows => rows < least ? rare : least + counts.Count(other => other < rows))
                .CopyTo(stored.AsSpan(range));
        }

        return stored;
    }

    /// <summary>
    /// A secure OR: a random ring element if the count is non-zero, else 0. The aggregate reveals only whether any party has such rows.
    /// </summary>
    private static long Any(long count) => count == 0 ? 0 : BitConverter.ToInt64(RandomNumberGenerator.GetBytes(sizeof(long)));

    private long Noise(StudyRows rows, ulong column, ulong cell, ulong counted) => IsExact ? 0 : rows.Noise.Of(column, cell, counted);

    private long IncompletePersons(StudyRows rows)
    {
        double[][] columns = [.. Plan.Fields.Select(field => rows.Table[field])];
        return rows.Table.ByPerson?.Having(IsIncomplete).Count ?? rows.Missing;

        bool IsIncomplete(int row) => Array.Exists(columns, column => double.IsNaN(column[row]));
    }

    private void Count(StudyRows rows, RegressionTerm term, Span<long> answer)
    {
        var table = rows.Table;
        var cells = new Dictionary<double, CellTally>();
        double[] field = table[term.Field];
        double[] values = Array.ConvertAll(rows.Used, row => term.ValueOf(field[row]));
        foreach (var (row, value) in rows.Used.Zip(values))
        {
            var cell = cells.GetValueOrDefault(value);
            cell.Add(table.RowHashes[row]);
            cells[value] = cell;
        }

        ulong column = table.DigestOf(term.Field) + Mixing.Of(rows.Digest);
        if (!term.HasLevels)
        {
            // Summed over parties, the rows that differ from the local mode bound from below the rows that differ from any one value.
            var mode = cells.Values.OrderByDescending(c => c.Count).ThenBy(c => c.Rows).FirstOrDefault();
            var varying = rows.Persons?.Varying(values)
                ?? new CellTally { Count = rows.Count - mode.Count, Rows = rows.Digest - mode.Rows };
            answer[0] = varying.Count + Noise(rows, column, 0, varying.Rows);
            return;
        }

        var persons = rows.Persons?.Mergeable(term.Levels.Length, row => (int)values[row], Plan.MinRows);
        for (int level = 0; level < term.Levels.Length; level++)
        {
            var cell = cells.GetValueOrDefault(level);
            ulong key = term.Part is { } part ? ((ulong)part << 32) + (ulong)level : table.LevelHash(term.Field, level);
            var counted = persons?[level] ?? cell;
            answer[level] = counted.Count + Noise(rows, column, key, counted.Rows);
            answer[term.Levels.Length + level] = Plan.Screening.Level == Protection.Strict ? 0 : Any(cell.Count);
        }
    }
}
