using System.Collections.Immutable;
using System.Text;
using DemoFl.Rounds;
using DemoFl.Tables;

namespace DemoFl.Analytics;

/// <summary>
/// The encoding of a <see cref="PrivateQuery"/>, which depends on the schema alone. Every row adds <see cref="Unit"/> to one cell of each
/// table, and for each bounded number z in [-1, 1] the vector Unit * (1, z, 2z² - 1). The unit is the largest that keeps the replacement of
/// a row within <see cref="GaussianRounds.Sensitivity"/>.
/// </summary>
internal sealed class PrivateQueryLayout
{
    /// <summary>Squared sensitivities in units. The moments' is 5.15 between two values and 3 against a missing one, plus rounding.</summary>
    private const double OfValues = 1,
        OfTable = 2,
        OfMoments = 5.25;

    /// <summary>From this unit on, rounding stays within the margin of <see cref="OfMoments"/>.</summary>
    private const int MinUnit = 100;

    /// <summary>The least number of bins for quantiles. Round edges make it up to 2.5 times as many.</summary>
    private const int QuantileBins = 10;

    private readonly PrivateQuery _query;

    /// <exception cref="InvalidDataException">The query is inconsistent or too large.</exception>
    public PrivateQueryLayout(PrivateQuery query)
    {
        _query = query;
        Schema = TableSchema.Parse(Encoding.UTF8.GetBytes(query.Schema));
        Fields = StatisticsPlan.FieldsOf(Schema);
        if (!query.Crossed.All(IsPairOfFactors) || (query.Bins > 0 && !HasOneBoundedField))
        {
            throw new InvalidDataException("The statistics query is invalid.");
        }

        // Replacing a row does not change the row count.
        double squared = Add(AnswerPart.Rows, 0, 1, 0);
        foreach (int field in Fields)
        {
            var of = Schema.Fields[field];
            if (of.HasLevels)
            {
                squared += Add(AnswerPart.Levels, field, of.Levels.Length + 1, OfTable);
            }
            else if (!IsBounded(of))
            {
                squared += Add(AnswerPart.Values, field, 1, OfValues);
            }
            else
            {
                var ofBins = Add(AnswerPart.Numbers, field, EdgesOf(field).Length, OfTable);
                var ofMoments = query.Bins > 0 ? 0 : Add(AnswerPart.Moments, field, 3, OfMoments);
                squared += ofBins + ofMoments;
            }
        }

        foreach (var (index, pair) in query.Crossed.Index())
        {
            squared += Add(AnswerPart.Crossed, index, StatisticsPlan.CellsOf(Schema, pair), OfTable);
        }

        Unit = (long)(GaussianRounds.Sensitivity / Math.Sqrt(Math.Max(1, squared))) is >= MinUnit and var unit
            ? unit
            : throw new InvalidDataException("The statistics query is invalid.");
    }

    public TableSchema Schema { get; }

    public ImmutableArray<int> Fields { get; }

    /// <summary>The sections. Category counts and histograms end with the count of missing values.</summary>
    public AnswerParts Parts { get; } = new();

    /// <summary>One row, in ring units.</summary>
    public long Unit { get; }

    private bool HasOneBoundedField => Fields is [0] && IsBounded(Schema.Fields[0]);

    /// <summary>A bounded column's public bin edges, from its minimum to its maximum.</summary>
    public double[] EdgesOf(int field)
    {
        var column = Schema.Fields[field];
        double from = column.Minimum!.Value;
        double to = column.Maximum!.Value;
        bool isHistogram = _query.Bins > 0;
        IEnumerable<double> inner = isHistogram ? NiceBinEdges.Equal(from, to, _query.Bins) : NiceBinEdges.Between(from, to, QuantileBins);
        if (!isHistogram && column.Type == FieldType.Integer)
        {
            inner = inner.Select(Math.Ceiling);
        }

        return [from, .. inner.Where(edge => edge > from && edge < to).Distinct(), to];
    }

    /// <summary>A party's answer, without noise. Values out of bounds are clamped.</summary>
    public long[] Answer(OwnerTable table, CancellationToken cancellation)
    {
        long[] answer = new long[Parts.Length];
        answer[0] = table.Rows;
        foreach (int field in Fields)
        {
            cancellation.ThrowIfCancellationRequested();
            Count(field, table[field], answer);
        }

        foreach (var (index, pair) in _query.Crossed.Index())
        {
            ExactNumbers.CountCrossed(answer.AsSpan(Parts[AnswerPart.Crossed, index]), table, Schema, pair);
        }

        answer = Array.ConvertAll(answer, rows => rows * Unit);
        foreach (int field in Fields.Where(f => Parts.Has(AnswerPart.Moments, f)))
        {
            double from = Schema.Fields[field].Minimum!.Value;
            double to = Schema.Fields[field].Maximum!.Value;
            var moments = answer.AsSpan(Parts[AnswerPart.Moments, field]);
            foreach (double value in table[field].Where(value => !double.IsNaN(value)))
            {
                double z = Math.Clamp((2 * ((value - from) / (to - from))) - 1, -1, 1);
                moments[0] += Unit;
                moments[1] += (long)Math.Round(Unit * z);
                moments[2] += (long)Math.Round(Unit * ((2 * z * z) - 1));
            }
        }

        return answer;
    }

    private static bool IsBounded(SchemaField field) => field.IsNumeric && field.Maximum - field.Minimum is > 1e-300 and < 1e300;

    private bool IsPairOfFactors(int[] pair) =>
        pair is [_, _] && pair.All(field => Fields.Contains(field) && Schema.Fields[field].HasLevels);

    private void Count(int field, double[] values, Span<long> answer)
    {
        if (Parts.Has(AnswerPart.Values, field))
        {
            answer[Parts[AnswerPart.Values, field].Start] = values.Count(value => !double.IsNaN(value));
            return;
        }

        var grid = Schema.Fields[field].HasLevels ? null : new NumberGrid(EdgesOf(field)[1..^1]);
        var cells = answer[Parts[grid is null ? AnswerPart.Levels : AnswerPart.Numbers, field]];
        foreach (double value in values)
        {
            cells[double.IsNaN(value) ? cells.Length - 1 : grid?.PlaceOf(value) ?? (int)value]++;
        }
    }

    private double Add(AnswerPart part, int index, int length, double squaredSensitivity)
    {
        Parts.Add(part, index, length);
        return squaredSensitivity;
    }
}
