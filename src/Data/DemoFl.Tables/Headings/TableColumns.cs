using System.Globalization;

namespace DemoFl.Tables;

/// <summary>
/// Selects a file's data columns. An unnamed column is dropped if it is empty (a trailing separator) or is a leading row index, as written
/// by pandas and R.
/// </summary>
internal sealed class TableColumns
{
    /// <summary>The name that pandas gives an unnamed first column.</summary>
    private const string PandasName = "Unnamed: 0";

    private readonly bool _hasNames;

    public TableColumns(Heading heading, IReadOnlyCollection<Row> first)
    {
        _hasNames = heading.Names is not null;
        int[] positions = [.. Enumerable.Range(0, heading.Width)];
        Nameless = Array.FindAll(positions, i => heading.Names is { } names ? IsUnnamed(names[i], i) : IsEmpty(first, i));
        Positions = [.. positions.Except(Nameless)];
        Names = [.. Positions.Select(i => heading.Names?[i] ?? (i + 1).ToString(CultureInfo.InvariantCulture))];
        Width = Positions.Length == 0 ? heading.Width : Positions[^1] + 1;
    }

    /// <summary>Positions of the data columns in a row.</summary>
    public int[] Positions { get; }

    /// <summary>Column names, or 1-based positions without a header.</summary>
    public string[] Names { get; }

    /// <summary>Positions of the dropped columns.</summary>
    public int[] Nameless { get; }

    /// <summary>Minimum number of cells in a row.</summary>
    public int Width { get; }

    /// <summary>Whether a dropped column may hold this cell: empty, or a row index, which is never a fraction.</summary>
    public bool MayHold(int position, ReadOnlySpan<byte> cell)
    {
        bool mayBeRowIndex = _hasNames && position == 0;
        return cell.IsEmpty || (mayBeRowIndex && !IsFraction(cell));
    }

    private static bool IsFraction(ReadOnlySpan<byte> cell) => cell.ContainsAny(".,"u8) && NumberParser.Read(CellText.Of(cell)) is not null;

    private static bool IsUnnamed(string name, int position) => name.Length == 0 || (position == 0 && name == PandasName);

    /// <summary>Whether some rows reach a position, and none has a value there.</summary>
    private static bool IsEmpty(IReadOnlyCollection<Row> rows, int position)
    {
        var reaching = rows.Where(row => position < row.Count);
        return reaching.Any() && reaching.All(row => row[position].IsEmpty);
    }
}
