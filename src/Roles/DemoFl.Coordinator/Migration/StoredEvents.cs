using System.Text.Json;
using System.Text.Json.Nodes;
using DemoFl.Coordinator.Events;

namespace DemoFl.Coordinator.Migration;

/// <summary>Reads the warnings that event logs up to release 8 have as events of their own kinds.</summary>
internal static class StoredEvents
{
    private static readonly Dictionary<string, string> Texts = new()
    {
        ["statisticsClipped"] = "before training, the parties' statistics of some columns were clipped, so they are badly scaled",
        ["classicalKeys"] = "a node lacked ML-KEM, so its keys were not post-quantum",
        ["legacyNodes"] = "nodes before version 0.3 were connected, so updates were clipped and parties did not evaluate",
    };

    public static bool IsRetired(string kind) => Texts.ContainsKey(kind);

    /// <summary>The event as a <c>warning</c>.</summary>
    /// <exception cref="JsonException">Its diagnostic is malformed.</exception>
    public static RunLine Read(string kind, JsonObject fields)
    {
        var stored = fields.Deserialize(RunLineJson.Default.Warning)!.Diagnostic;
        return RunLine.Of(stored ?? GeneralCodes.OfText(Texts[kind]));
    }
}
