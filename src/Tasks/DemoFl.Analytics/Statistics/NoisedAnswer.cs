using System.Collections.Immutable;
using System.Security.Cryptography;
using DemoFl.Privacy;

namespace DemoFl.Analytics;

/// <summary>A party's noisy counts of persons and its non-empty flags, for the rounds before the exact one.</summary>
internal sealed class NoisedAnswer(StatisticsPlan plan, OwnerTable table, CountNoise noise)
{
    private readonly long[] _answer = new long[plan.Parts.Length];

    /// <summary>Computes the answer.</summary>
    public long[] Make(CancellationToken cancellation)
    {
        Put(AnswerPart.Rows, 0, column: 0, [Having(_ => true)], _ => 0);
        if (plan.State.Stage == StatisticsStage.Sizes)
        {
            _answer[0] = PersonSignal.AddTo(_answer[0], table);
        }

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

        foreach (int field in plan.Fields.Where(f => plan.Parts.Has(AnswerPart.EmptySites, f)))
        {
            _answer[plan.Parts[AnswerPart.EmptySites, field].Start] = Array.TrueForAll(table[field], double.IsNaN) ? 1 : 0;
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

    /// <summary>Tallies the rows in each cell, with their hashes, so that the same rows get the same noise. -1 is no cell.</summary>
    private CellTally[] RowsIn(int cells, Func<int, int> cellOf)
    {
        var tallies = new CellTally[cells];
        for (int row = 0; row < table.Rows; row++)
        {
            if (cellOf(row) is >= 0 and int cell)
            {
                tallies[cell].Add(table.RowHashes[row]);
            }
        }

        return tallies;
    }

    private CellTally Having(Func<int, bool> holds)
    {
        if (table.ByPerson is { } persons)
        {
            return persons.Having(holds);
        }

        return RowsIn(1, row => holds(row) ? 0 : -1)[0];
    }

    private void PutLevels(int field)
    {
        if (!plan.Parts.Has(AnswerPart.Levels, field) && !plan.Parts.Has(AnswerPart.AnyMissing, field))
        {
            return;
        }

        int levels = plan.Schema.Fields[field].Levels.Length;
        double[] values = table[field];
        var cells = RowsIn(levels + 1, row => double.IsNaN(values[row]) ? levels : (int)values[row]);
        int LevelOf(int row) => double.IsNaN(values[row]) ? -1 : (int)values[row];
        var persons = table.ByPerson?.Mergeable(levels, LevelOf, plan.State.Least);
        PutValues(field);
        Put(AnswerPart.Levels, field, table.DigestOf(field), persons ?? cells[..levels], level => table.LevelHash(field, level));
        PutAny(AnswerPart.AnyMissing, field, cells.AsSpan(levels));
    }

    private void PutNumbers(int field)
    {
        if (!plan.Parts.Has(AnswerPart.Numbers, field))
        {
            return;
        }

        var grid = plan.State.Stage == StatisticsStage.Sizes ? null : plan.GridOf(field);
        int bins = grid?.Count ?? PowerOfTwoBins.Count;
        double[] values = table[field];
        var cells = table.ByPerson?.Sampled(bins, BinOf) ?? RowsIn(bins, BinOf);
        PutValues(field);
        Put(AnswerPart.Numbers, field, table.DigestOf(field), cells, NoiseKeyOf);

        int BinOf(int row)
        {
            double value = values[row];
            return double.IsNaN(value) ? -1 : grid?.PlaceOf(value) ?? PowerOfTwoBins.PlaceOf(value);
        }

        ulong NoiseKeyOf(int bin)
        {
            if (grid is null)
            {
                return (ulong)bin + 1;
            }

            ulong from = BitConverter.DoubleToUInt64Bits(grid.From(bin));
            ulong to = BitConverter.DoubleToUInt64Bits(grid.To(bin));
            return Mixing.Of(from) + to;
        }
    }

    private void PutValues(int field)
    {
        if (plan.Parts.Has(AnswerPart.Values, field))
        {
            double[] values = table[field];
            var withValue = Having(row => !double.IsNaN(values[row]));
            Put(AnswerPart.Values, field, table.DigestOf(field), [withValue], _ => 0);
        }
    }

    private void PutCrossed(int index, int down, int across)
    {
        if (!plan.Parts.Has(AnswerPart.Crossed, index))
        {
            return;
        }

        int lines = plan.Schema.Fields[down].Levels.Length + 1,
            width = plan.Schema.Fields[across].Levels.Length + 1;
        var cellOf = ExactNumbers.CrossedCells(table, plan.Schema, [down, across]);
        var cells = table.ByPerson?.Distinct(lines * width, cellOf) ?? RowsIn(lines * width, cellOf);
        ulong columns = table.DigestOf(down) + table.DigestOf(across);
        Put(AnswerPart.Crossed, index, columns, cells, NoiseKeyOf);

        ulong NoiseKeyOf(int cell)
        {
            ulong line = table.LevelHash(down, cell / width);
            ulong column = table.LevelHash(across, cell % width);
            return Mixing.Of(line) + Mixing.Of(column);
        }
    }

    private void PutComplete()
    {
        if (!plan.Parts.Has(AnswerPart.Complete))
        {
            return;
        }

        bool[] isComplete = new bool[table.Rows];
        foreach (int row in CompleteRows(table, plan.Compared))
        {
            isComplete[row] = true;
        }

        ulong columns = plan.Compared.Aggregate(0UL, (digest, field) => digest + table.DigestOf(field));
        Put(AnswerPart.Complete, 0, columns, [Having(row => isComplete[row])], _ => 1);
        foreach (int field in plan.Compared)
        {
            double[] values = table[field];
            var incomplete = Having(row => !isComplete[row] && !double.IsNaN(values[row]));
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
