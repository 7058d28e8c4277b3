using System.Globalization;

namespace DemoFl.Tables;

/// <summary>Supplies the kept columns of a schema while its table is read row by row. Not thread-safe.</summary>
internal sealed class KeptCells(TableSchema schema, IKeptColumns store)
{
    private readonly Dictionary<int, double[]> _columns = [];
    private int _row;

    /// <summary>The name of a kept column in the disclosure log, which no other version of it shares.</summary>
    public static string NameOf(SchemaField field) => $"{field.Name} (kept by {field.KeptBy})";

    public static string TextOf(SchemaField field, double value)
    {
        if (double.IsNaN(value))
        {
            return "";
        }

        return field.HasLevels ? field.Levels[(int)value] : value.ToString("R", CultureInfo.InvariantCulture);
    }

    /// <inheritdoc cref="IKeptColumns.Read" path="/exception"/>
    public void Add(int field) => _columns[field] = store.Read(schema.Fields[field]);

    /// <summary>Writes the next row's values at their fields' indices.</summary>
    /// <exception cref="InvalidDataException">The table has more rows than a column.</exception>
    public void Read(double[] values)
    {
        foreach (var (field, column) in _columns)
        {
            values[field] = _row < column.Length ? column[_row] : throw OtherRows(field);
        }

        _row++;
    }

    /// <summary>Returns if the rows that were read are those of the columns. The table may have been written meanwhile.</summary>
    /// <exception cref="InvalidDataException">They are not.</exception>
    public void RequireSameTable()
    {
        foreach (var (field, column) in _columns)
        {
            store.Require(schema.Fields[field]);
            if (column.Length != _row)
            {
                throw OtherRows(field);
            }
        }
    }

    private InvalidDataException OtherRows(int field) =>
        new($"The table has other rows than its kept column '{schema.Fields[field].Name}'. Call its function again.");
}
