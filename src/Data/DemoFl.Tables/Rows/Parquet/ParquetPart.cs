namespace DemoFl.Tables;

/// <summary>A Parquet file, with the partition columns that the folders above it name, as in <c>year=2024/part-0.parquet</c>.</summary>
internal sealed record ParquetPart(string Path, (string Name, string Value)[] Partitions);
