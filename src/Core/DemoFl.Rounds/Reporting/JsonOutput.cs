using System.Text.Json;
using System.Text.Json.Nodes;

namespace DemoFl.Rounds.Reporting;

/// <summary>Building blocks of JSON output.</summary>
internal static class JsonOutput
{
    /// <summary>For files that people read, too.</summary>
    public static JsonSerializerOptions Indented { get; } = new() { WriteIndented = true };

    /// <summary>Null for a value that JSON cannot hold.</summary>
    public static JsonNode? Number(double value) => double.IsFinite(value) ? JsonValue.Create(value) : null;

    public static JsonArray ArrayOf<T>(IEnumerable<T> values) => [.. values.Select(value => (JsonNode?)JsonValue.Create(value))];
}
