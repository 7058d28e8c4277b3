using System.Text.Json;
using System.Text.Json.Nodes;

namespace DemoFl.Hosting;

/// <summary>
/// Drops the events that a client has shown before it reconnected. Each coordinator has its own log, so events are matched by content and
/// not by position.
/// </summary>
internal sealed class SeenEvents
{
    private readonly Dictionary<string, int> _shown = [];
    private readonly Dictionary<string, int> _read = [];

    /// <summary>Begins a new reading of a log from its start.</summary>
    public void Rewind() => _read.Clear();

    /// <summary>Parses the next line; null if it was shown before, or is not an event.</summary>
    public JsonObject? Take(string line)
    {
        if (Parse(line) is not { } happened || happened["event"] is not { } kind)
        {
            return null;
        }

        string key = $"{kind}" == "round" ? $"{happened["round"]}" : line;
        int occurrence = _read[key] = _read.GetValueOrDefault(key) + 1;
        if (occurrence <= _shown.GetValueOrDefault(key))
        {
            return null;
        }

        _shown[key] = occurrence;
        return happened;
    }

    private static JsonObject? Parse(string line)
    {
        try
        {
            return JsonNode.Parse(line) as JsonObject;
        }
        catch (JsonException)
        {
            return null;
        }
    }
}
