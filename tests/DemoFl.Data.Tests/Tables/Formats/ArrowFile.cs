using Apache.Arrow;
using ParquetSharp;
using ParquetSharp.Arrow;

namespace DemoFl.Tables.Tests.Formats;

/// <summary>Writes Parquet files with Arrow C++, the library behind pyarrow.</summary>
internal static class ArrowFile
{
    public static string Write(string path, params (string Name, IArrowArray Values)[] columns) => Write(path, _ => { }, columns);

    public static string Write(string path, Dictionary<string, string> metadata, params (string Name, IArrowArray Values)[] columns) =>
        Write(path, _ => { }, metadata, columns);

    public static string Write(
        string path,
        Action<WriterPropertiesBuilder> configure,
        params (string Name, IArrowArray Values)[] columns
    ) => Write(path, configure, null, columns);

    private static string Write(
        string path,
        Action<WriterPropertiesBuilder> configure,
        Dictionary<string, string>? metadata,
        (string Name, IArrowArray Values)[] columns
    )
    {
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        var fields = columns.Select(c => new Field(c.Name, c.Values.Data.DataType, nullable: c.Values.NullCount > 0));
        var schema = new Schema(fields, metadata);
        using var builder = new WriterPropertiesBuilder();
        configure(builder);
        using var properties = builder.Build();
        using var arrowBuilder = new ArrowWriterPropertiesBuilder();
        using var arrowProperties = arrowBuilder.StoreSchema().Build();
        using var writer = new FileWriter(path, schema, properties, arrowProperties);
        writer.WriteRecordBatch(new RecordBatch(schema, columns.Select(c => c.Values), columns[0].Values.Length).Clone(), chunkSize: 700);
        writer.Close();
        return path;
    }

    public static Int64Array Integers(params long[] values) => new Int64Array.Builder().AppendRange(values).Build();

    /// <summary>Builds an array of a fixed-width type from its stored values.</summary>
    public static IArrowArray Of<T>(Apache.Arrow.Types.IArrowType type, params IEnumerable<T?> values)
        where T : struct
    {
        T?[] all = [.. values];
        var valid = new ArrowBuffer.BitmapBuilder().AppendRange(all.Select(v => v.HasValue));
        var data = all is bool?[] bits
            ? new ArrowBuffer.BitmapBuilder().AppendRange(bits.Select(bit => bit == true)).Build()
            : new ArrowBuffer.Builder<T>().AppendRange(all.Select(v => v.GetValueOrDefault())).Build();
        return ArrowArrayFactory.BuildArray(new ArrayData(type, all.Length, valid.UnsetBitCount, 0, [valid.Build(), data]));
    }
}
