namespace DemoFl.Tables;

/// <summary>Reads the target as a number, for association tests only. Text is 1 if it equals the first row's, else 0.</summary>
internal sealed class TargetReader(int column)
{
    private string? _first;

    /// <summary>The current row's target; NaN if missing.</summary>
    public double Read(TableReader table)
    {
        if (column < 0 || table.IsMissing(column))
        {
            return double.NaN;
        }

        if (table.TryGetNumber(column, out double number))
        {
            return number;
        }

        string text = table.TextOf(column);
        _first ??= text;
        return text == _first ? 1 : 0;
    }
}
