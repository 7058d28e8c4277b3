using System.Collections.Immutable;
using System.Globalization;
using DemoFl.Protocol;
using DemoFl.Tables;

namespace DemoFl.Analytics;

/// <summary>An exact or noisy row count.</summary>
/// <param name="Rows">The count.</param>
/// <param name="IsExact">False for a noisy count, used when the cell may be too small or only noisy counts were requested.</param>
internal readonly record struct RowCount(long Rows, bool IsExact)
{
    /// <summary>Formats the count, with a leading tilde if it is noisy.</summary>
    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{(IsExact ? "" : "~")}{Rows:N0}");
}

/// <summary>A category or histogram bin with its row count.</summary>
internal sealed record CountedCell(string Label, RowCount Rows)
{
    /// <summary>The inclusive lower edge; minus infinity for the first bin, NaN for a category.</summary>
    public double From { get; init; } = double.NaN;

    /// <summary>The exclusive upper edge; infinity for the last bin, NaN for a category.</summary>
    public double To { get; init; } = double.NaN;
}

/// <summary>Pooled statistics of one column.</summary>
/// <param name="Field">The column.</param>
/// <param name="Values">The count of non-missing values.</param>
/// <param name="Missing">The count of missing values.</param>
/// <param name="Cells">The category counts or the histogram.</param>
internal sealed record FieldStatistics(SchemaField Field, RowCount Values, RowCount Missing, ImmutableArray<CountedCell> Cells)
{
    /// <summary>The mean; null if not revealed.</summary>
    public double? Mean { get; init; }

    /// <summary>The sample standard deviation (divisor n - 1); null if not revealed.</summary>
    public double? Deviation { get; init; }

    /// <summary>
    /// Estimates a quantile by interpolation within its bin. In an open-ended bin the result is only a bound: check
    /// <see cref="QuantileRange"/>. Null if the histogram has a single bin.
    /// </summary>
    public double? Quantile(double share)
    {
        if (Locate(share) is not var (from, to, position))
        {
            return null;
        }

        double value = Interpolate(from, to, position);
        return Field.Type == FieldType.Integer ? Math.Round(value) : value;
    }

    /// <summary>
    /// Inclusive bounds of a quantile, one of which may be infinite. They are certain if the counts are exact. Null if the histogram has a
    /// single bin.
    /// </summary>
    public (double From, double To)? QuantileRange(double share) => Locate(share) is var (from, to, _) ? (from, to) : null;

    /// <summary>Formats a value of this column for display, with enough digits to resolve the column's spread.</summary>
    public string TextOf(double value)
    {
        double leading = Deviation is > 0 and var spread ? Math.Log10(Math.Abs(value) / spread) : 0;
        return TextOf(value, Field.Type, 6 + (int)Math.Clamp(leading, 0, 9));
    }

    internal static string TextOf(double value, FieldType type, int digits = 15) =>
        type == FieldType.Date && Math.Abs(value) < 700_000
            ? DateTime.UnixEpoch.AddDays(value).ToString("yyyy-MM-dd", CultureInfo.InvariantCulture)
            : NumberText.Trimmed(value, digits);

    private (double From, double To, double Position)? Locate(double share)
    {
        double below = 0,
            wanted = share * Cells.Sum(c => (double)c.Rows.Rows);
        foreach (var cell in Cells)
        {
            if (below + cell.Rows.Rows >= wanted && Cells.Length > 1)
            {
                double last = Field.Type == FieldType.Integer ? cell.To - 1 : cell.To;
                double position = (wanted - below) / Math.Max(1, cell.Rows.Rows);
                return (cell.From, last, position);
            }

            below += cell.Rows.Rows;
        }

        return null;
    }

    /// <summary>A point within a bin, or the finite edge of a bin that is open on one side.</summary>
    private static double Interpolate(double from, double to, double position)
    {
        if (!double.IsFinite(from))
        {
            return to;
        }

        return !double.IsFinite(to) ? from : from + (position * (to - from));
    }
}

/// <summary>The contingency table of two categorical columns.</summary>
/// <param name="Down">The row variable.</param>
/// <param name="Across">The column variable.</param>
/// <param name="Cells">The counts by row. The last row and column count missing values.</param>
internal sealed record CrossTable(SchemaField Down, SchemaField Across, ImmutableArray<ImmutableArray<RowCount>> Cells);

/// <summary>Pearson's correlations, over rows that have all of these columns.</summary>
/// <param name="Fields">The columns.</param>
/// <param name="Rows">The number of rows used.</param>
/// <param name="LeftOut">An upper bound on the rows excluded at random to prevent differencing attacks.</param>
/// <param name="Values">The correlation matrix by rows; NaN for a constant column.</param>
internal sealed record Correlations(
    ImmutableArray<SchemaField> Fields,
    long Rows,
    int LeftOut,
    ImmutableArray<ImmutableArray<double>> Values
);
