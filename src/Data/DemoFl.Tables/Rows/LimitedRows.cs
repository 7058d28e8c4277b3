namespace DemoFl.Tables;

/// <summary>Adds the row and column limits, progress and cancellation to a source of any format.</summary>
internal sealed class LimitedRows(IRowSource source, TableRead read) : IRowSource
{
    public bool? HasNames => source.HasNames;

    public char? Delimiter => source.Delimiter;

    public bool Read(Row row)
    {
        read.Token.ThrowIfCancellationRequested();
        if (!source.Read(row))
        {
            return false;
        }

        TableLimits.CheckRows(read.Path, read.Rows);
        TableLimits.CheckColumns(read.Path, row.Count);
        read.CountRow();
        if (read.Rows % TableLimits.RowsPerMemoryCheck == 0)
        {
            TableLimits.CheckMemory(GC.GetGCMemoryInfo().TotalAvailableMemoryBytes);
        }

        return true;
    }

    public DeclaredCategories? CategoriesOf(string column) => source.CategoriesOf(column);

    public void Dispose()
    {
        read.Close();
        source.Dispose();
    }
}
