using DemoFl.Tables;

namespace DemoFl.Learning;

/// <summary>A trained tabular model that carries its schema and predicts new rows. Thread-safe.</summary>
internal interface ITableModel
{
    /// <summary>The target and features that the model was trained on.</summary>
    TableTask Task { get; }

    /// <summary>Opens a dataset for prediction, such as <c>csv:new.csv,mapping=new.json</c>. The target column is optional.</summary>
    /// <exception cref="FormatException">The specification names no table.</exception>
    /// <exception cref="IOException">The file cannot be read.</exception>
    /// <exception cref="InvalidDataException">The file lacks one of the model's columns.</exception>
    SchemaRows OpenRows(string spec) => OpenRows(spec, Task);

    /// <summary>
    /// Predicts every row in order. A number beyond a bound is used as it is, and is listed in <see cref="SchemaRows.Misfits"/>.
    /// </summary>
    /// <exception cref="InvalidDataException">
    /// An input has an unknown category, an unreadable cell or a code such as -999. It is thrown before the enumeration ends.
    /// </exception>
    IEnumerable<TableAnswer> Answer(SchemaRows rows, CancellationToken cancellation = default);

    internal static SchemaRows OpenRows(string spec, TableTask task)
    {
        var rows = Datasets.OpenRows(spec, task);
        try
        {
            rows.Misfits.RequireNone(spec);
            return rows;
        }
        catch
        {
            rows.Dispose();
            throw;
        }
    }
}
