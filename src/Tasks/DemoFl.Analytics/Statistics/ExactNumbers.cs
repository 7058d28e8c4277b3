using DemoFl.Rounds;
using DemoFl.Tables;

namespace DemoFl.Analytics;

/// <summary>A party's exact counts and sums, with zeros in suppressed cells.</summary>
internal sealed class ExactNumbers(StatisticsPlan plan, OwnerTable table)
{
    /// <summary>Rows per block, chosen so that a block of the correlated columns fits the cache.</summary>
    private const int BlockRows = 1_024;

    private readonly CellSuppression _open = plan.Open!;
    private readonly long[] _answer = new long[plan.Parts.Length];

    /// <summary>The rows used for correlations.</summary>
    public static List<int> ComparedRows(StatisticsPlan plan, OwnerTable table)
    {
        var complete = NoisedAnswer.CompleteRows(table, plan.Compared);
        if (plan.Open is not { LeftOut: > 0 } open)
        {
            return complete;
        }

        int[] shuffled = [.. complete.OrderBy(row => table.RowHashes[row])];
        return [.. RowSuppression.WithoutFirst(table, shuffled, open.LeftOut).Order()];
    }

    /// <summary>Computes the answer.</summary>
    public long[] Make(int[] compared, CancellationToken cancellation)
    {
        PartOf(AnswerPart.Rows)[0] = _open.HasRows ? table.Rows : 0;
        if (plan.Parts.Has(AnswerPart.Persons))
        {
            PartOf(AnswerPart.Persons)[0] = table.Persons?.Count ?? table.Rows;
        }

        foreach (int field in plan.Fields.Where(_open.HasValues))
        {
            cancellation.ThrowIfCancellationRequested();
            PartOf(AnswerPart.Values, field)[0] = table[field].LongCount(v => !double.IsNaN(v));
            if (plan.Schema.Fields[field].HasLevels)
            {
                CountLevels(field);
            }
            else
            {
                CountNumbers(field);
                SumNumbers(field);
            }
        }

        foreach (var (index, pair) in plan.State.Crossed.Index())
        {
            if (_open.HasCrossed(index))
            {
                CountCrossed(PartOf(AnswerPart.Crossed, index), table, plan.Schema, pair);
            }
        }

        if (_open.Compared.Length > 0)
        {
            SumProducts(compared, cancellation);
        }

        return _answer;
    }

    private Span<long> PartOf(AnswerPart part, int index = 0) => _answer.AsSpan(plan.Parts[part, index]);

    private void CountLevels(int field)
    {
        var counts = PartOf(AnswerPart.Levels, field);
        foreach (double value in table[field])
        {
            if (!double.IsNaN(value))
            {
                counts[(int)value]++;
            }
        }

        foreach (var (level, isOpen) in _open.LevelsOf(field).Index())
        {
            counts[level] = isOpen ? counts[level] : 0;
        }
    }

    private void CountNumbers(int field)
    {
        var grid = plan.GridOf(field);
        int[] mergedBins = new int[grid.Count];
        foreach (var (index, (first, cells)) in _open.CellsOf(field).Index())
        {
            mergedBins.AsSpan(first, cells).Fill(index);
        }

        var counts = PartOf(AnswerPart.Numbers, field);
        foreach (double value in table[field])
        {
            if (!double.IsNaN(value) && !counts.IsEmpty)
            {
                counts[mergedBins[grid.PlaceOf(value)]]++;
            }
        }
    }

    private void SumNumbers(int field)
    {
        if (!_open.HasMoments(field))
        {
            return;
        }

        var sum = default(ExactSum);
        var squares = default(ExactSum);
        Span<double> block = stackalloc double[BlockRows],
            ones = stackalloc double[BlockRows];
        ones.Fill(1);
        for (var rest = table[field].AsSpan(); !rest.IsEmpty; rest = rest[Math.Min(BlockRows, rest.Length)..])
        {
            int length = Math.Min(BlockRows, rest.Length);
            for (int i = 0; i < length; i++)
            {
                block[i] = double.IsNaN(rest[i]) ? 0 : rest[i];
            }

            sum.AddProducts(block[..length], ones[..length]);
            squares.AddProducts(block[..length], block[..length]);
        }

        var moments = PartOf(AnswerPart.Moments, field);
        sum.Write(moments);
        squares.Write(moments[ExactSum.Words..]);
    }

    private void SumProducts(int[] rows, CancellationToken cancellation)
    {
        var fields = _open.Compared;
        var sums = new ExactSum[fields.Length];
        var products = new ExactSum[fields.Length * fields.Length];
        double[][] columns = [.. fields.Select(f => table[f])],
            blocks = [.. fields.Select(_ => new double[BlockRows])];
        double[] ones = [.. Enumerable.Repeat(1.0, BlockRows)];
        for (int first = 0; first < rows.Length; first += BlockRows)
        {
            cancellation.ThrowIfCancellationRequested();
            int length = Math.Min(BlockRows, rows.Length - first);
            for (int one = 0; one < columns.Length; one++)
            {
                for (int i = 0; i < length; i++)
                {
                    blocks[one][i] = columns[one][rows[first + i]];
                }

                var block = blocks[one].AsSpan(0, length);
                sums[one].AddProducts(block, ones.AsSpan(0, length));
                for (int other = 0; other <= one; other++)
                {
                    int pair = (other * fields.Length) + one;
                    products[pair].AddProducts(blocks[other].AsSpan(0, length), block);
                }
            }
        }

        PartOf(AnswerPart.Complete)[0] = rows.Length;
        for (int one = 0; one < fields.Length; one++)
        {
            sums[one].Write(PartOf(AnswerPart.CompleteSum, fields[one]));
            var words = PartOf(AnswerPart.Products, fields[one]);
            for (int other = one; other < fields.Length; other++)
            {
                int start = (other - one) * ExactSum.Words;
                products[(one * fields.Length) + other].Write(words[start..]);
            }
        }
    }

    /// <summary>A row's cell in a contingency table, row-major, with missing values last.</summary>
    public static Func<int, int> CrossedCells(OwnerTable table, TableSchema schema, int[] pair)
    {
        double[] down = table[pair[0]];
        double[] across = table[pair[1]];
        int lines = schema.Fields[pair[0]].Levels.Length;
        int width = schema.Fields[pair[1]].Levels.Length;
        return row =>
        {
            int line = double.IsNaN(down[row]) ? lines : (int)down[row],
                column = double.IsNaN(across[row]) ? width : (int)across[row];
            return (line * (width + 1)) + column;
        };
    }

    /// <summary>Counts the rows of a contingency table.</summary>
    public static void CountCrossed(Span<long> counts, OwnerTable table, TableSchema schema, int[] pair)
    {
        var cellOf = CrossedCells(table, schema, pair);
        for (int row = 0; row < table.Rows; row++)
        {
            counts[cellOf(row)]++;
        }
    }
}
