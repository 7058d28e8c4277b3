namespace DemoFl.Tables;

/// <summary>Detects a file's format from its content. Only SQL queries are recognised by extension.</summary>
internal static class RowSources
{
    public static IRowSource Open(string path, TableOptions options)
    {
        var read = TableRead.Start(path);
        try
        {
            return new LimitedRows(Detect(path, options, read.Token), read);
        }
        catch
        {
            read.Close();
            throw;
        }
    }

    private static IRowSource Detect(string path, TableOptions options, CancellationToken cancellation)
    {
        if (Directory.Exists(path) && ParquetParts.In(path) is { Length: > 0 } parts)
        {
            return new ParquetRows(parts);
        }

        using (var start = DataFile.Open(path))
        {
            if (QueryFile.IsOne(path))
            {
                return new QueryRows(path, cancellation);
            }

            if (start.StartsWith("PK\u0003\u0004"u8))
            {
                return new SheetRows(path, options.Sheet, cancellation);
            }

            if (start.StartsWith(ParquetFile.Magic))
            {
                return new ParquetRows([new ParquetPart(path, [])]);
            }

            Span<byte> bytes = stackalloc byte[StatisticalFormat.StartBytes];
            StatisticalFormat.Refuse(path, bytes[..start.ReadUpTo(bytes)]);
        }

        TableLimits.ProbeGzip(path, cancellation);
        var file = DataFile.Open(path);
        try
        {
            return new DelimitedRows(file, options.Encoding);
        }
        catch
        {
            file.Dispose();
            throw;
        }
    }
}
