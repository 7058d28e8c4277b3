using System.Text.Json.Nodes;
using Apache.Arrow.Ipc;
using Apache.Arrow.Types;
using FileMetaData = Parquet.Meta.FileMetaData;

namespace DemoFl.Tables;

/// <summary>Column types that Parquet cannot express, and that Arrow and pandas record in the footer's key-value metadata.</summary>
internal sealed class WriterHints
{
    public WriterHints(FileMetaData footer, string path)
    {
        if (Entry("ARROW:schema") is { } arrow && ParseSchema(arrow, path) is { } schema)
        {
            ReadArrow(schema, declaresCategories: (Entry("pandas") ?? Entry("r")) is not null);
        }
        else if (Entry("pandas") is { } pandas)
        {
            ReadPandas(pandas);
        }

        string? Entry(string key) => footer.KeyValueMetadata?.Find(entry => entry.Key == key)?.Value;
    }

    /// <summary>Units per second of the duration columns, which are stored as plain integers.</summary>
    public Dictionary<string, long> Durations { get; } = [];

    /// <summary>Time zones of timestamp columns: an IANA name, or an offset such as +02:00.</summary>
    public Dictionary<string, string> Zones { get; } = [];

    /// <summary>Columns of pandas periods, whose integers count months, quarters or other units since 1970.</summary>
    public HashSet<string> Periods { get; } = [];

    /// <summary>Columns whose dictionary lists declared categories. The values are in that dictionary, and not here.</summary>
    public Dictionary<string, DeclaredCategories> Categoricals { get; } = [];

    private static Apache.Arrow.Schema? ParseSchema(string base64, string path)
    {
        try
        {
            using var reader = new ArrowStreamReader(Convert.FromBase64String(base64));
            return reader.Schema ?? throw new EndOfStreamException();
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            TableRead.Warn(
                path,
                TableCodes.ArrowSchemaUnreadable.Of(
                    "Its ARROW:schema metadata cannot be parsed, so durations and periods are read as plain integers, and timestamps may "
                        + "be in UTC. If you use such columns, export the file again with only the columns that you need."
                )
            );
            return null;
        }
    }

    private void ReadArrow(Apache.Arrow.Schema schema, bool declaresCategories)
    {
        foreach (var field in schema.FieldsList)
        {
            // Other writers list an unordered dictionary in the order of the rows.
            bool isEnum = field.Metadata?.Keys.Any(key => key.StartsWith("_PL_ENUM_VALUES", StringComparison.Ordinal)) == true;
            if (field.DataType is DictionaryType { Ordered: var isOrdered } && (isOrdered || isEnum || declaresCategories))
            {
                Categoricals[field.Name] = new DeclaredCategories([], isOrdered || isEnum);
            }

            switch (field.DataType is DictionaryType dictionary ? dictionary.ValueType : field.DataType)
            {
                case DurationType duration:
                    Durations[field.Name] = duration.Unit switch
                    {
                        TimeUnit.Second => 1,
                        TimeUnit.Millisecond => LogicalTypes.Millis,
                        TimeUnit.Microsecond => LogicalTypes.Micros,
                        _ => LogicalTypes.Nanos,
                    };
                    break;
                case TimestampType { Timezone: { Length: > 0 } zone }:
                    Zones[field.Name] = zone;
                    break;
                case Int64Type when field.Metadata?.GetValueOrDefault("ARROW:extension:name") == "pandas.period":
                    Periods.Add(field.Name);
                    break;
            }
        }
    }

    private static long? TicksPerSecond(string? numpyType) =>
        numpyType switch
        {
            "timedelta64[s]" => 1,
            "timedelta64[ms]" => LogicalTypes.Millis,
            "timedelta64[us]" => LogicalTypes.Micros,
            "timedelta64[ns]" => LogicalTypes.Nanos,
            _ => null,
        };

    private void ReadPandas(string json)
    {
        foreach (var column in JsonNode.Parse(json)?["columns"]?.AsArray() ?? [])
        {
            if (column?["name"] is { } name && column["metadata"]?["timezone"] is { } zone)
            {
                Zones[name.ToString()] = zone.ToString();
            }

            if (column?["name"] is { } duration && TicksPerSecond(column["numpy_type"]?.ToString()) is { } ticks)
            {
                Durations[duration.ToString()] = ticks;
            }

            if (column?["name"] is { } categorical && column["metadata"]?["ordered"] is { } ordered)
            {
                // The R package marks its factors.
                bool isFactor = column["metadata"]!["factor"] is not null;
                bool isOrdered = ordered.ToString() == "true";
                Categoricals[categorical.ToString()] = new DeclaredCategories([], isOrdered) { IsBinding = isOrdered || isFactor };
            }
        }
    }
}
