using System.Collections.Immutable;
using System.Numerics;
using DemoFl.Rounds;
using DemoFl.Tables;

namespace DemoFl.Analytics;

/// <summary>The result of a <see cref="TableStatisticsRun"/>. Immutable.</summary>
/// <param name="Rows">The total row count.</param>
/// <param name="Noise">The standard deviation of noisy counts.</param>
/// <param name="Fields">Per-column statistics in schema order.</param>
/// <param name="Crossed">The contingency tables.</param>
/// <param name="Correlations">The correlations; null if none were revealed.</param>
internal sealed record TableStatistics(
    RowCount Rows,
    double Noise,
    ImmutableArray<FieldStatistics> Fields,
    ImmutableArray<CrossTable> Crossed,
    Correlations? Correlations
)
{
    internal static TableStatistics Of(StatisticsPlan plan)
    {
        var open = plan.Open is { HasRows: true } known ? known : null;
        var rows = CountOf(FirstWord(plan, open, AnswerPart.Rows), isExact: open is not null);
        var fields = plan.Fields.Select(field => FieldOf(plan, field));
        var crossed = plan.State.Crossed.Select((pair, index) => CrossTableOf(plan, index, pair));
        return new TableStatistics(rows, plan.Least.Deviation, [.. fields], [.. crossed], CorrelationsOf(plan));
    }

    private static RowCount Noised(long count) => new(Math.Max(0, count), false);

    private static RowCount CountOf(long count, bool isExact) => isExact ? new RowCount(count, true) : Noised(count);

    /// <summary>The first word of a section: of the exact sum if <paramref name="open"/> is given, or else the noisy one.</summary>
    private static long FirstWord(StatisticsPlan plan, CellSuppression? open, AnswerPart part, int index = 0) =>
        open is null ? plan.SizesOf(part, index)[0] : plan.State.Exact[open.Parts[part, index]][0];

    private static FieldStatistics FieldOf(StatisticsPlan plan, int field)
    {
        var open = plan.Open is { } known && known.HasValues(field) ? known : null;
        bool isExact = open is not null;
        long rows = FirstWord(plan, open, AnswerPart.Rows);
        long values = FirstWord(plan, open, AnswerPart.Values, field);
        var of = plan.Schema.Fields[field];
        var cells = of.HasLevels ? LevelsOf(plan, open, field) : CellsOf(plan, open, field);
        var statistics = new FieldStatistics(of, CountOf(values, isExact), CountOf(rows - values, isExact), cells);
        if (open is null || of.HasLevels || !open.HasMoments(field))
        {
            return statistics;
        }

        var moments = plan.State.Exact.AsSpan(open.Parts[AnswerPart.Moments, field]);
        var sum = ExactSum.Read(moments[..ExactSum.Words]);
        var squares = ExactSum.Read(moments[ExactSum.Words..]);
        var unit = ExactSum.Whole(1);
        double mean = ExactSum.Ratio(sum, values * unit);
        var divisor = (BigInteger)values * (values - 1) * unit * unit;
        double variance = ExactSum.Ratio(Spread(values, sum, sum, squares), divisor);
        return statistics with { Mean = mean, Deviation = Math.Sqrt(variance) };
    }

    /// <summary>
    /// n * sum x*y - sum x * sum y, in squared fixed-point units. Rounding can make it slightly negative for a constant column.
    /// </summary>
    private static BigInteger Spread(long count, BigInteger sum, BigInteger other, BigInteger products) =>
        (count * ExactSum.Whole(1) * products) - (sum * other);

    private static ImmutableArray<CountedCell> LevelsOf(StatisticsPlan plan, CellSuppression? open, int field)
    {
        var noised = plan.SizesOf(AnswerPart.Levels, field).ToArray();
        long[] exact = open is null ? [] : plan.State.Exact[open.Parts[AnswerPart.Levels, field]];
        return [.. plan.Schema.Fields[field].Levels.Select(CellOf)];

        CountedCell CellOf(string label, int level)
        {
            bool isExact = open is not null && open.LevelsOf(field)[level];
            return new CountedCell(label, isExact ? new RowCount(exact[level], true) : Noised(noised[level]));
        }
    }

    private static ImmutableArray<CountedCell> CellsOf(StatisticsPlan plan, CellSuppression? open, int field)
    {
        open = plan.ExactWord(AnswerPart.WithheldBins, field) == 0 ? open : null;
        var grid = plan.GridOf(field);
        long[] noised = plan.FineOf(AnswerPart.Numbers, field).ToArray();
        long[] exact = open is null ? [] : plan.State.Exact[open.Parts[AnswerPart.Numbers, field]];
        var bins = open?.CellsOf(field) ?? NumberGrid.Merged(noised, plan.Least);
        var type = plan.Schema.Fields[field].Type;
        List<CountedCell> cells = [];
        foreach (var (index, (first, width)) in bins.Index())
        {
            double from = grid.From(first);
            double to = grid.To(first + width - 1);
            long count = open is null ? noised.Skip(first).Take(width).Sum() : exact[index];
            var rows = CountOf(count, isExact: open is not null);
            cells.Add(new CountedCell(Label(from, to, type), rows) { From = from, To = to });
        }

        return [.. cells];
    }

    /// <summary>Labels a bin. Integer bins show their inclusive range.</summary>
    private static string Label(double from, double to, FieldType type)
    {
        string first = FieldStatistics.TextOf(from, type),
            end = FieldStatistics.TextOf(to, type);
        return (double.IsFinite(from), double.IsFinite(to)) switch
        {
            (true, true) when type == FieldType.Integer => to - from == 1 ? first : $"{first} to {FieldStatistics.TextOf(to - 1, type)}",
            (true, true) => $"{first} to {end}",
            (false, true) => $"below {end}",
            (true, false) => $"from {first}",
            _ => "all",
        };
    }

    private static CrossTable CrossTableOf(StatisticsPlan plan, int index, int[] pair)
    {
        bool isExact = plan.Open?.HasCrossed(index) == true;
        long[] counts = isExact
            ? plan.State.Exact[plan.Open!.Parts[AnswerPart.Crossed, index]]
            : plan.SizesOf(AnswerPart.Crossed, index).ToArray();
        var down = plan.Schema.Fields[pair[0]];
        var across = plan.Schema.Fields[pair[1]];
        var cells = counts.Select(count => CountOf(count, isExact));
        var lines = cells.Chunk(across.Levels.Length + 1).Select(line => line.ToImmutableArray());
        return new CrossTable(down, across, [.. lines]);
    }

    private static Correlations? CorrelationsOf(StatisticsPlan plan)
    {
        if (plan.Open is not { Compared: { IsEmpty: false } fields } open || plan.ExactWord(AnswerPart.WithheldProducts) != 0)
        {
            return null;
        }

        long rows = plan.State.Exact[open.Parts[AnswerPart.Complete]][0];
        var sumRanges = fields.Select(field => open.Parts[AnswerPart.CompleteSum, field]);
        BigInteger[] sums = [.. sumRanges.Select(range => ExactSum.Read(plan.State.Exact.AsSpan(range)))];
        var spreads = new BigInteger[fields.Length, fields.Length];
        for (int one = 0; one < fields.Length; one++)
        {
            long[] products = plan.State.Exact[open.Parts[AnswerPart.Products, fields[one]]];
            for (int other = one; other < fields.Length; other++)
            {
                var product = ExactSum.Read(products.AsSpan((other - one) * ExactSum.Words, ExactSum.Words));
                spreads[one, other] = Spread(rows, sums[one], sums[other], product);
                spreads[other, one] = spreads[one, other];
            }
        }

        var columns = fields.Select(field => plan.Schema.Fields[field]);
        int leftOut = (open.LeftOut * plan.Least.Parties) + (int)plan.ExactWord(AnswerPart.Dropped);
        var indices = Enumerable.Range(0, fields.Length);
        return new Correlations([.. columns], rows, leftOut, [.. indices.Select(LineOf)]);

        ImmutableArray<double> LineOf(int one) =>
            [.. indices.Select(other => Correlation(spreads[one, other], spreads[one, one], spreads[other, other]))];
    }

    /// <summary>Pearson's r; NaN for a constant column.</summary>
    private static double Correlation(BigInteger both, BigInteger one, BigInteger other)
    {
        if (one.Sign <= 0 || other.Sign <= 0)
        {
            return double.NaN;
        }

        double squared = ExactSum.Ratio(both * both, one * other);
        return both.Sign * Math.Min(1, Math.Sqrt(squared));
    }
}
