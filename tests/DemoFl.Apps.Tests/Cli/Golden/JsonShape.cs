using System.Text;
using System.Text.Json;

namespace DemoFl.Cli.Tests.Golden;

/// <summary>JSON with types in the place of values, which depend on keys, times and the machine.</summary>
internal static class JsonShape
{
    /// <summary>Timing decides which of these a command prints, and the files in Events hold their form.</summary>
    private static readonly HashSet<string> TimedEvents = ["waiting", .. KindsIn("coordinator", "round", "node", "cluster", "institution")];

    /// <summary>Fields that have every key of a file, which the generated reference pages hold.</summary>
    private static readonly string[] KeyMaps = ["settings", "job", "properties"];

    /// <summary>The distinct shapes of a command's JSON values.</summary>
    public static IEnumerable<string> OfOutput(string output)
    {
        var shapes = new SortedSet<string>(StringComparer.Ordinal);
        var reader = new Utf8JsonReader(Encoding.UTF8.GetBytes(output), new JsonReaderOptions { AllowMultipleValues = true });
        while (reader.Read())
        {
            var value = JsonNode.Parse(ref reader);
            if (value is not JsonObject fields || !TimedEvents.Contains($"{fields["event"]}"))
            {
                shapes.Add(Of(value));
            }
        }

        return shapes;
    }

    private static IEnumerable<string> KindsIn(params string[] files) =>
        files.SelectMany(GoldenFile.EventsIn).Select(line => JsonNode.Parse(line)!.AsObject().Text("event"));

    private static string Of(JsonNode? value) =>
        value?.GetValueKind() switch
        {
            JsonValueKind.Object =>
                $"{{{string.Join(", ", value.AsObject().Select(field => $"{field.Key}: {Of(field.Key, field.Value)}"))}}}",
            JsonValueKind.Array =>
                $"[{string.Join(" | ", value.AsArray().Select(item => Of(item)).Distinct().Order(StringComparer.Ordinal))}]",
            JsonValueKind.String => "string",
            JsonValueKind.Number => "number",
            JsonValueKind.True or JsonValueKind.False => "boolean",
            _ => "null",
        };

    private static string Of(string field, JsonNode? value)
    {
        if (field == "event" && value is not null)
        {
            return value.ToJsonString();
        }

        // Noise decides whether a bin or a quantile's interval has an open end.
        if (field is "from" or "to" && value is null)
        {
            return "number";
        }

        // The machine's size decides whether a plan has warnings.
        if (field == "warnings" && value is JsonArray { Count: 0 })
        {
            return "[string]";
        }

        if (field == "diagnostics" && value is JsonArray { Count: 0 })
        {
            return "[{code: string, severity: string, audience: string, subject: string, text: string}]";
        }

        return value is JsonObject && KeyMaps.Contains(field) ? "{...}" : Of(value);
    }
}
