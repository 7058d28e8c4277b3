namespace DemoFl.Tables;

/// <summary>Lists the part files of a Parquet dataset, as Spark, Hive and Arrow write it.</summary>
internal static class ParquetParts
{
    private const string NullPartition = "__HIVE_DEFAULT_PARTITION__";

    /// <summary>Returns the parts in the order of their paths; none if the folder is not a Parquet dataset.</summary>
    /// <exception cref="InvalidDataException">The folder holds a versioned table.</exception>
    public static ParquetPart[] In(string folder)
    {
        if (IsVersionedTable(folder))
        {
            throw new InvalidDataException(
                $"{folder} is a Delta, Hudi or Iceberg table, whose files may include deleted rows; export it as plain Parquet."
            );
        }

        var parts = Below(folder, []).ToArray();
        if (Array.Find(parts, p => !IsParquet(p.Path)) is { } other)
        {
            // Skipping it could lose rows silently.
            return Array.Exists(parts, p => IsParquet(p.Path))
                ? throw new InvalidDataException(
                    $"{other.Path} is not a Parquet part file; move it out of {folder}, or name a single file."
                )
                : [];
        }

        return parts;
    }

    private static bool IsVersionedTable(string folder)
    {
        bool isDelta = Directory.Exists(Path.Combine(folder, "_delta_log"));
        if (isDelta || Directory.Exists(Path.Combine(folder, ".hoodie")))
        {
            return true;
        }

        string iceberg = Path.Combine(folder, "metadata");
        return Directory.Exists(iceberg) && Directory.EnumerateFiles(iceberg, "*.metadata.json").Any();
    }

    private static IEnumerable<ParquetPart> Below(string folder, (string Name, string Value)[] partitions)
    {
        var paths = Directory.EnumerateFileSystemEntries(folder).Order(StringComparer.Ordinal);
        return paths.SelectMany(path => At(path, partitions));
    }

    /// <summary>The parts of one entry of a folder: a partition named <c>key=value</c>, a hidden file, or a part.</summary>
    private static IEnumerable<ParquetPart> At(string path, (string Name, string Value)[] partitions)
    {
        string name = Path.GetFileName(path);
        if (name.Split('=', 2) is [var key, var escaped] && Directory.Exists(path))
        {
            string value = escaped == NullPartition ? "" : Uri.UnescapeDataString(escaped);
            return Below(path, [.. partitions, (Uri.UnescapeDataString(key), value)]);
        }

        bool isHidden = name is ['_' or '.', ..];
        return isHidden ? [] : [new ParquetPart(path, partitions)];
    }

    private static bool IsParquet(string path)
    {
        if (new FileInfo(path) is not { Exists: true, Length: > 0 })
        {
            return false;
        }

        using var file = DataFile.Open(path);
        return file.StartsWith(ParquetFile.Magic);
    }
}
