using System.Text.Json;
using System.Text.Json.Nodes;

namespace DemoFl.Measurements.Figures.Runs;

/// <summary>One committed round as <c>demofl run</c> reports it.</summary>
internal sealed record ReportedRound(ulong Round, int Parties, int Intersection, double Seconds, double? Loss, double? Accuracy)
{
    /// <summary>Parses a round event; null for other events or a truncated line.</summary>
    public static ReportedRound? Of(string line)
    {
        try
        {
            return JsonNode.Parse(line) is { } node && (string?)node["event"] == "round"
                ? node.Deserialize<ReportedRound>(JsonSerializerOptions.Web)
                : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }
}
