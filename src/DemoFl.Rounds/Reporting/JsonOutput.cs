using System.Text.Json;
using System.Text.Json.Nodes;

namespace DemoFl.Reporting;

/// <summary>Building blocks of JSON output.</summary>
internal static class JsonOutput
{
    /// <summary>For files that people read, too.</summary>
    public static JsonSerializerOptions Indented { get; } = new() { WriteIndented = true };

    public static JsonArray ArrayOf<T>(IEnumerable<T> values) => [.. values.Select(value => (JsonNode?)JsonValue.Create(value))];
}
