using System.Text.Json.Nodes;
using DemoFl.Rounds.Functions;

namespace DemoFl.Cli.Commands;

/// <summary>A call's arguments for their audit, with every text, label and digit that the function was given.</summary>
internal static class ArgumentsJson
{
    public static JsonObject Of(MapValue map) => new(map.Items.Select(item => KeyValuePair.Create(item.Key, Of(item.Value))));

    private static JsonNode? Of(CallValue? value) =>
        value switch
        {
            TextValue text => text.Text,
            MapValue map => Of(map),
            ListValue list => new JsonArray([.. list.Items.Select(Of)]),
            ArrayValue array => Of(array),
            TableValue table => new JsonObject { ["columns"] = new JsonArray([.. table.Columns.Select(Of)]) },
            _ => null,
        };

    /// <summary>A number or a plain vector is written as such, and any other array with its shape and its row-major values.</summary>
    private static JsonNode? Of(ArrayValue array)
    {
        if (array.Dimensions is [])
        {
            return ElementAt(array, 0);
        }

        var indices = Enumerable.Range(0, array.Elements.Length);
        var values = new JsonArray([.. indices.Select(index => ElementAt(array, index))]);
        if (array.Labels is [null])
        {
            return values;
        }

        return new JsonObject
        {
            ["dimensions"] = new JsonArray([.. array.Dimensions.Select(length => JsonValue.Create(length))]),
            ["labels"] = Of(new ListValue(array.Labels)),
            ["values"] = values,
        };
    }

    private static JsonObject Of(ValueColumn column)
    {
        Array cells = column.Kind == ColumnKind.Text ? column.Texts : column.Numbers;
        var json = new JsonObject { ["name"] = column.Name, ["kind"] = $"{column.Kind}".ToLowerInvariant() };
        if (column.Kind == ColumnKind.Category)
        {
            json["levels"] = JsonOutput.ArrayOf(column.Levels);
        }

        json["values"] = Of(ArrayValue.Vector(cells));
        return json;
    }

    /// <summary>JSON has no infinite numbers and no NaN, so they are text.</summary>
    private static JsonValue? ElementAt(ArrayValue array, int index) =>
        array.Elements switch
        {
            double[] floats when double.IsFinite(floats[index]) => JsonValue.Create(floats[index]),
            long[] integers => JsonValue.Create(integers[index]),
            bool[] flags => JsonValue.Create(flags[index]),
            _ => JsonValue.Create(array.TextAt(index)),
        };
}
