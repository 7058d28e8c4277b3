using System.Text.Json.Nodes;

namespace DemoFl.Analytics.Output;

/// <summary>Formats statistics as JSON. Suppressed values are omitted, and noisy counts are flagged.</summary>
internal static class StatisticsJson
{
    public static JsonObject Of(TableStatistics statistics)
    {
        var json = new JsonObject
        {
            ["rows"] = CountOf(statistics.Rows),
            ["noise"] = statistics.Noise,
            ["columns"] = new JsonArray([.. statistics.Fields.Select(FieldOf)]),
            ["crossed"] = new JsonArray([.. statistics.Crossed.Select(CrossedOf)]),
        };
        if (statistics.Correlations is { } correlations)
        {
            json["correlations"] = new JsonObject
            {
                ["columns"] = Texts(correlations.Fields.Select(f => f.Name)),
                ["rows"] = correlations.Rows,
                ["leftOut"] = correlations.LeftOut,
                ["values"] = new JsonArray([.. correlations.Values.Select(line => new JsonArray([.. line.Select(Number)]))]),
            };
        }

        return json;
    }

    private static JsonObject FieldOf(FieldStatistics field)
    {
        var json = new JsonObject
        {
            ["name"] = field.Field.Name,
            ["values"] = CountOf(field.Values),
            ["missing"] = CountOf(field.Missing),
        };
        if (field.Mean is { } mean)
        {
            json["mean"] = mean;
            json["deviation"] = Number(field.Deviation!.Value);
        }

        if (!field.Field.HasLevels)
        {
            json["quantiles"] = new JsonArray([.. StatisticsText.Shares.Select(s => QuantileOf(field, s)).OfType<JsonObject>()]);
        }

        json[field.Field.HasLevels ? "levels" : "cells"] = new JsonArray([.. field.Cells.Select(CellOf)]);
        return json;
    }

    private static JsonObject? QuantileOf(FieldStatistics field, double share) =>
        field.QuantileRange(share) is var (from, to)
            ? new JsonObject
            {
                ["share"] = share,
                ["value"] = field.Quantile(share),
                ["from"] = Number(from),
                ["to"] = Number(to),
                ["bound"] = !double.IsFinite(to - from),
            }
            : null;

    private static JsonObject CellOf(CountedCell cell)
    {
        var json = new JsonObject { ["label"] = cell.Label, ["rows"] = CountOf(cell.Rows) };
        if (!double.IsNaN(cell.From))
        {
            json["from"] = Number(cell.From);
            json["to"] = Number(cell.To);
        }

        return json;
    }

    private static JsonObject CrossedOf(CrossTable crossed) =>
        new()
        {
            ["down"] = crossed.Down.Name,
            ["across"] = crossed.Across.Name,
            ["lines"] = Texts(crossed.Down.Levels),
            ["columns"] = Texts(crossed.Across.Levels),
            ["rows"] = new JsonArray([.. crossed.Cells.Select(line => new JsonArray([.. line.Select(CountOf)]))]),
        };

    private static JsonObject CountOf(RowCount count) => new() { ["count"] = count.Rows, ["exact"] = count.IsExact };

    private static JsonArray Texts(IEnumerable<string> texts) => new([.. texts.Select(t => (JsonNode)t)]);

    /// <summary>JSON has no infinity.</summary>
    private static JsonNode? Number(double value) => double.IsFinite(value) ? value : null;
}
