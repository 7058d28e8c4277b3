using System.Collections.Immutable;
using System.Security.Cryptography;
using DemoFl.Privacy;

namespace DemoFl.Learning;

/// <summary>A party's noisy counts and non-empty flags, for the rounds before the exact one.</summary>
internal sealed class NoisedAnswer(StatisticsPlan plan, OwnerTable table, CountNoise noise)
{
    private readonly long[] _answer = new long[plan.Parts.Length];

    /// <summary>Computes the answer.</summary>
    public long[] Make(CancellationToken cancellation)
    {
        var all = new CellTally();
        foreach (ulong row in table.RowHashes)
        {
            all.Add(row);
        }

        Put(AnswerPart.Rows, 0, column: 0, [all], _ => 0);
        foreach (int field in plan.Fields)
        {
            cancellation.ThrowIfCancellationRequested();
            if (plan.Schema.Fields[field].HasLevels)
            {
                PutLevels(field);
            }
            else
            {
                PutNumbers(field);
            }
        }

        foreach (var (index, pair) in plan.State.Crossed.Index())
        {
            PutCrossed(index, pair[0], pair[1]);
        }

        PutComplete();
        if (plan.Parts.Has(AnswerPart.ScreenedRows))
        {
            ExactScreening.Count(plan, table, _answer);
        }

        return _answer;
    }

    /// <summary>The rows with no missing value in these fields.</summary>
    public static List<int> CompleteRows(OwnerTable table, ImmutableArray<int> fields)
    {
        if (fields.IsEmpty)
        {
            return [];
        }

        bool[] lacks = new bool[table.Rows];
        foreach (int field in fields)
        {
            double[] column = table[field];
            for (int row = 0; row < lacks.Length; row++)
            {
                lacks[row] |= double.IsNaN(column[row]);
            }
        }

        return [.. Enumerable.Range(0, lacks.Length).Where(row => !lacks[row])];
    }

    private void PutLevels(int field)
    {
        if (
            !plan.Parts.Has(AnswerPart.Levels, field)
            && !plan.Parts.Has(AnswerPart.AnyOfLevels, field)
            && !plan.Parts.Has(AnswerPart.AnyMissing, field)
        )
        {
            return;
        }

        int levels = plan.Schema.Fields[field].Levels.Length;
        var cells = new CellTally[levels + 1];
        double[] values = table[field];
        for (int row = 0; row < values.Length; row++)
        {
            cells[double.IsNaN(values[row]) ? levels : (int)values[row]].Add(table.RowHashes[row]);
        }

        PutValues(field, cells.AsSpan(0, levels));
        Put(AnswerPart.Levels, field, table.DigestOf(field), cells.AsSpan(0, levels), level => table.LevelHash(field, level));
        PutAny(AnswerPart.AnyOfLevels, field, cells.AsSpan(0, levels));
        PutAny(AnswerPart.AnyMissing, field, cells.AsSpan(levels));
    }

    private void PutNumbers(int field)
    {
        if (!plan.Parts.Has(AnswerPart.Numbers, field))
        {
            return;
        }

        var grid = plan.State.Stage == StatisticsStage.Sizes ? null : plan.GridOf(field);
        var cells = new CellTally[grid?.Count ?? PowerOfTwoBins.Count];
        double[] values = table[field];
        for (int row = 0; row < values.Length; row++)
        {
            if (!double.IsNaN(values[row]))
            {
                cells[grid?.PlaceOf(values[row]) ?? PowerOfTwoBins.PlaceOf(values[row])].Add(table.RowHashes[row]);
            }
        }

        PutValues(field, cells);
        Put(AnswerPart.Numbers, field, table.DigestOf(field), cells, cell =>
            grid is null
                ? (ulong)cell + 1
                : Mixing.Of(BitConverter.DoubleToUInt64Bits(grid.From(cell))) + BitConverter.DoubleToUInt64Bits(grid.To(cell))
        );
    }

    private void PutValues(int field, ReadOnlySpan<CellTally> cells)
    {
        var values = new CellTally();
        foreach (var cell in cells)
        {
            (values.Count, values.Rows) = (values.Count + cell.Count, values.Rows + cell.Rows);
        }

        Put(AnswerPart.Values, field, table.DigestOf(field), [values], _ => 0);
    }

    private void PutCrossed(int index, int down, int across)
    {
        if (!plan.Parts.Has(AnswerPart.Crossed, index) && !plan.Parts.Has(AnswerPart.AnyOfCrossed, index))
        {
            return;
        }

        int lines = plan.Schema.Fields[down].Levels.Length + 1,
            width = plan.Schema.Fields[across].Levels.Length + 1;
        var cells = new CellTally[lines * width];
        for (int row = 0; row < table.Rows; row++)
        {
            var (one, other) = (table[down][row], table[across][row]);
            cells[((double.IsNaN(one) ? lines - 1 : (int)one) * width) + (double.IsNaN(other) ? width - 1 : (int)other)]
                .Add(table.RowHashes[row]);
        }

        Put(AnswerPart.Crossed, index, table.DigestOf(down) + table.DigestOf(across), cells, cell =>
            Mixing.Of(table.LevelHash(down, cell / width)) + Mixing.Of(table.LevelHash(across, cell % width))
        );
        PutAny(AnswerPart.AnyOfCrossed, index, cells);
    }

    private void PutComplete()
    {
        if (!plan.Parts.Has(AnswerPart.Complete))
        {
            return;
        }

        var complete = new CellTally();
        bool[] isComplete = new bool[table.Rows];
        foreach (int row in CompleteRows(table, plan.Compared))
        {
            complete.Add(table.RowHashes[row]);
            isComplete[row] = true;
        }

        ulong columns = plan.Compared.Aggregate(0UL, (digest, field) => digest + table.DigestOf(field));
        Put(AnswerPart.Complete, 0, columns, [complete], _ => 1);
        foreach (int field in plan.Compared)
        {
            var incomplete = new CellTally();
            double[] values = table[field];
            for (int row = 0; row < values.Length; row++)
            {
                if (!isComplete[row] && !double.IsNaN(values[row]))
                {
                    incomplete.Add(table.RowHashes[row]);
                }
            }

            Put(AnswerPart.Incomplete, field, columns, [incomplete], _ => table.DigestOf(field));
            PutAny(AnswerPart.AnyIncomplete, field, [incomplete]);
        }
    }

    /// <summary>Writes noisy counts, if the round requests this section.</summary>
    private void Put(AnswerPart part, int index, ulong column, ReadOnlySpan<CellTally> cells, Func<int, ulong> cellOf)
    {
        if (plan.Parts.Has(part, index))
        {
            var answer = _answer.AsSpan(plan.Parts[part, index]);
            for (int i = 0; i < cells.Length; i++)
            {
                answer[i] = cells[i].Count + noise.Of(column, cellOf(i), cells[i].Rows);
            }
        }
    }

    /// <summary>
    /// A secure OR: a random ring element for a non-empty cell, else 0. The aggregate reveals only whether any party has rows in the cell.
    /// </summary>
    private void PutAny(AnswerPart part, int index, ReadOnlySpan<CellTally> cells)
    {
        if (plan.Parts.Has(part, index))
        {
            var answer = _answer.AsSpan(plan.Parts[part, index]);
            for (int i = 0; i < cells.Length; i++)
            {
                answer[i] = cells[i].Count == 0 ? 0 : BitConverter.ToInt64(RandomNumberGenerator.GetBytes(sizeof(long)));
            }
        }
    }
}
