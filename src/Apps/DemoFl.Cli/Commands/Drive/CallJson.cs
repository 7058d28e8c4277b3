using System.Buffers;
using System.Globalization;
using System.Text;
using System.Text.Json;
using DemoFl.Rounds.Functions;

namespace DemoFl.Cli.Commands.Drive;

/// <summary>
/// Arguments and results as JSON. A regular nest of numbers is an array, of integers unless a number has a point or an exponent, or is
/// null for NaN. An array with labels is an object with <c>values</c> and <c>labels</c>, and a table is an object of columns.
/// </summary>
internal static class CallJson
{
    private const string Values = "values";
    private const string Labels = "labels";

    /// <exception cref="InvalidDataException">The value is no object, or a number has no exact form.</exception>
    public static MapValue Arguments(JsonElement json) => MapOf(json, ValueOf);

    /// <summary>A map from the sites' names to their arguments.</summary>
    public static MapValue ArgumentsBySite(JsonElement json) => MapOf(json, Arguments);

    /// <summary>An example of a summed result: arrays by name, or one bare array.</summary>
    public static MapValue Summed(JsonElement json) =>
        json.ValueKind == JsonValueKind.Object ? MapOf(json, LabelledOf) : new MapValue { [""] = LabelledOf(json) };

    /// <summary>An example of a released table. Only the names and the kinds of its columns count.</summary>
    public static TableValue Released(JsonElement json)
    {
        var columns = MapOf(json, ValueOf)
            .Items.Select(column =>
            {
                bool isText = column.Value is TextValue or ArrayValue { Elements: string[] };
                return new ValueColumn(column.Key, isText ? ColumnKind.Text : ColumnKind.Number);
            });
        return new TableValue(0, [.. columns]);
    }

    /// <summary>A result. A float has the shortest digits that read back as the same bits, and always a point or an exponent.</summary>
    public static string TextOf(CallValue result)
    {
        var buffer = new ArrayBufferWriter<byte>();
        using (var json = new Utf8JsonWriter(buffer))
        {
            Write(json, result);
        }

        return Encoding.UTF8.GetString(buffer.WrittenSpan);
    }

    private static void Write(Utf8JsonWriter json, CallValue result)
    {
        if (result is MapValue { Items.Count: 1 } single && single[""] is ArrayValue bare && !HasLabels(bare))
        {
            WriteArray(json, bare);
            return;
        }

        if (result is MapValue kept && kept["schema"] is TextValue schema)
        {
            json.WriteRawValue(System.Text.Json.Nodes.JsonNode.Parse(schema.Text)!.ToJsonString());
            return;
        }

        var parts = result is TableValue table
            ? table.Columns.Select(column => KeyValuePair.Create<string, CallValue?>(column.Name, ArrayValue.Vector(CellsOf(column))))
            : ((MapValue)result).Items;
        json.WriteStartObject();
        foreach (var (name, part) in parts)
        {
            json.WritePropertyName(name);
            WriteArray(json, (ArrayValue)part!);
        }

        json.WriteEndObject();
    }

    private static MapValue MapOf(JsonElement json, Func<JsonElement, CallValue?> read)
    {
        if (json.ValueKind != JsonValueKind.Object)
        {
            throw new InvalidDataException("an object with values by name is expected");
        }

        var map = new MapValue();
        foreach (var property in json.EnumerateObject())
        {
            map.Items[property.Name] = read(property.Value);
        }

        return map;
    }

    private static CallValue? ValueOf(JsonElement json) =>
        json.ValueKind switch
        {
            JsonValueKind.Null => null,
            JsonValueKind.String => new TextValue(json.GetString()!),
            JsonValueKind.Object => MapOf(json, ValueOf),
            _ => (CallValue?)ArrayOf(json) ?? new ListValue([.. json.EnumerateArray().Select(ValueOf)]),
        };

    private static ArrayValue LabelledOf(JsonElement json)
    {
        const string Expected = "each part must be a number, a regular array of numbers, or an object with values and each axis's labels";
        if (json.ValueKind != JsonValueKind.Object)
        {
            return ArrayOf(json) ?? throw new InvalidDataException(Expected);
        }

        if (
            !json.TryGetProperty(Values, out var values)
            || !json.TryGetProperty(Labels, out var axes)
            || axes.ValueKind != JsonValueKind.Array
            || ArrayOf(values) is not { } array
        )
        {
            throw new InvalidDataException(Expected);
        }

        ArrayValue?[] labels = [.. axes.EnumerateArray().Select(axis => axis.ValueKind == JsonValueKind.Null ? null : LabelledOf(axis))];
        bool fits =
            labels.Length == array.Dimensions.Length
            && labels.Zip(array.Dimensions).All(axis => axis.First is null || axis.First.Dimensions.SequenceEqual([axis.Second]));
        return fits ? new ArrayValue(array.Elements, array.Dimensions, labels) : throw new InvalidDataException(Expected);
    }

    /// <summary>Null if the nest is ragged, or mixes kinds.</summary>
    private static ArrayValue? ArrayOf(JsonElement json)
    {
        var dimensions = new List<int>();
        JsonElement[] cells = [json];
        while (cells is [{ ValueKind: JsonValueKind.Array } first, ..] && dimensions.Count < ArrayValue.MaxRank)
        {
            int length = first.GetArrayLength();
            if (!cells.All(cell => cell.ValueKind == JsonValueKind.Array && cell.GetArrayLength() == length))
            {
                return null;
            }

            dimensions.Add(length);
            cells = [.. cells.SelectMany(cell => cell.EnumerateArray())];
        }

        return ElementsOf(cells) is { } elements ? new ArrayValue(elements, [.. dimensions]) : null;
    }

    private static Array? ElementsOf(JsonElement[] cells)
    {
        if (cells.Length > 0 && cells.All(IsInteger))
        {
            return Array.ConvertAll(cells, IntegerOf);
        }

        if (cells.All(cell => cell.ValueKind is JsonValueKind.Number or JsonValueKind.Null))
        {
            return Array.ConvertAll(cells, cell => cell.ValueKind == JsonValueKind.Null ? double.NaN : cell.GetDouble());
        }

        if (cells.All(cell => cell.ValueKind is JsonValueKind.True or JsonValueKind.False))
        {
            return Array.ConvertAll(cells, cell => cell.GetBoolean());
        }

        bool isText = cells.All(cell => cell.ValueKind is JsonValueKind.String or JsonValueKind.Null);
        return isText ? Array.ConvertAll(cells, cell => cell.GetString()) : null;
    }

    private static bool IsInteger(JsonElement cell) =>
        cell.ValueKind == JsonValueKind.Number && !cell.GetRawText().AsSpan().ContainsAny('.', 'e', 'E');

    private static long IntegerOf(JsonElement cell) =>
        cell.TryGetInt64(out long integer) ? integer : throw new InvalidDataException("an integer exceeds 64 bits; write it as a float");

    private static bool HasLabels(ArrayValue array) => array.Labels.Any(labels => labels is not null);

    private static Array CellsOf(ValueColumn column) =>
        column.Kind switch
        {
            ColumnKind.Text => column.Texts,
            ColumnKind.Category => Array.ConvertAll(column.Numbers, code => column.Levels[(int)code]),
            _ => column.Numbers,
        };

    private static void WriteArray(Utf8JsonWriter json, ArrayValue array)
    {
        if (!HasLabels(array))
        {
            WriteAxis(json, array, axis: 0, index: 0);
            return;
        }

        json.WriteStartObject();
        json.WritePropertyName(Values);
        WriteAxis(json, array, axis: 0, index: 0);
        json.WriteStartArray(Labels);
        foreach (var labels in array.Labels)
        {
            if (labels is null)
            {
                json.WriteNullValue();
                continue;
            }

            WriteArray(json, labels);
        }

        json.WriteEndArray();
        json.WriteEndObject();
    }

    /// <summary>Writes the part of an array whose earlier axes give this row-major index.</summary>
    private static void WriteAxis(Utf8JsonWriter json, ArrayValue array, int axis, int index)
    {
        if (axis == array.Dimensions.Length)
        {
            WriteElement(json, array.Elements.GetValue(index));
            return;
        }

        json.WriteStartArray();
        for (int i = 0; i < array.Dimensions[axis]; i++)
        {
            WriteAxis(json, array, axis + 1, (index * array.Dimensions[axis]) + i);
        }

        json.WriteEndArray();
    }

    private static void WriteElement(Utf8JsonWriter json, object? element)
    {
        switch (element)
        {
            case null or double.NaN:
                json.WriteNullValue();
                break;
            case double number when double.IsFinite(number):
                string digits = number.ToString("R", CultureInfo.InvariantCulture);
                json.WriteRawValue(digits.AsSpan().ContainsAny('.', 'E') ? digits : $"{digits}.0", skipInputValidation: true);
                break;
            case long integer:
                json.WriteNumberValue(integer);
                break;
            case bool flag:
                json.WriteBooleanValue(flag);
                break;
            default:
                json.WriteStringValue(Convert.ToString(element, CultureInfo.InvariantCulture));
                break;
        }
    }
}
