namespace DemoFl.Tables;

/// <summary>Size limits for every format. A check of a file throws an <see cref="InvalidDataException"/> that names its limit.</summary>
internal static class TableLimits
{
    public const int MaxRows = 1_000_000_000;

    /// <summary>A file may decompress to this size whatever its compression ratio.</summary>
    public const int MaxBytesAtAnyRatio = 1 << 30;

    /// <summary>The maximum compression ratio of larger files.</summary>
    public const int MaxRatio = 100;

    /// <summary>The rows between two calls of <see cref="CheckMemory"/>.</summary>
    public const int RowsPerMemoryCheck = 1024;

    private const long LeastReserve = 8 << 20;

    public static void CheckRows(string path, long rows)
    {
        if (rows > MaxRows)
        {
            throw new InvalidDataException($"{path}: the table exceeds the limit of {MaxRows} rows; use a sample of it.");
        }
    }

    /// <summary>
    /// Ends a read before its rows have taken the last of the process's memory. Otherwise the allocation that fails may be another
    /// thread's, or the system may kill the process, and either ends a node.
    /// </summary>
    /// <param name="limit">The bytes that the heap may have.</param>
    /// <exception cref="InsufficientMemoryException">Less than the reserve is left after a collection.</exception>
    public static void CheckMemory(long limit)
    {
        long usable = limit - Math.Max(LeastReserve, limit / 16);
        if (GC.GetTotalMemory(forceFullCollection: false) <= usable)
        {
            return;
        }

        GC.Collect();
        if (GC.GetTotalMemory(forceFullCollection: false) > usable)
        {
            throw new InsufficientMemoryException();
        }
    }

    public static void CheckColumns(string path, int columns)
    {
        if (columns > TableReader.MaxColumns)
        {
            throw new InvalidDataException(
                $"{path}: the table has {columns} columns, above the limit of {TableReader.MaxColumns}; export only those that you need."
            );
        }
    }

    public static void CheckUnpackedSize(string path, long fileBytes, long unpackedBytes)
    {
        if (unpackedBytes > MaxBytesAtAnyRatio && unpackedBytes > MaxRatio * fileBytes)
        {
            throw new InvalidDataException(
                $"{path} exceeds the limit on unpacked size: more than {MaxBytesAtAnyRatio >> 30} GiB and {MaxRatio} times "
                    + "the file's size; if the table really is that large, store it uncompressed."
            );
        }
    }

    /// <summary>
    /// Decompresses a gzip file without parsing it, so that an oversized one is refused before its rows fill the memory. Stops once the
    /// ratio proves ordinary; <see cref="TextContent"/> checks the rest while it is read.
    /// </summary>
    public static void ProbeGzip(string path, CancellationToken cancellation)
    {
        const int SampleBytes = 8 << 20;
        using var file = DataFile.Open(path);
        if (file.MostBytes <= Math.Max(MaxBytesAtAnyRatio, file.StoredBytes))
        {
            return;
        }

        byte[] buffer = new byte[64 * 1024];
        while ((file.StoredOffset < SampleBytes || file.Offset > MaxRatio * file.StoredOffset) && file.ReadUpTo(buffer) > 0)
        {
            cancellation.ThrowIfCancellationRequested();
            CheckUnpackedSize(path, file.StoredBytes, file.Offset);
        }
    }
}
