using System.Text.Json;
using System.Text.Json.Serialization;
using DemoFl.Coordinator.Events;

namespace DemoFl.Hosting.Output;

/// <summary>An event in the output of a node's process.</summary>
internal abstract record NodeLine : EventLine
{
    private static readonly Dictionary<string, Type> Records = RecordsOf(typeof(NodeLine));

    /// <summary>The line for people, under <c>--with-text</c>.</summary>
    [JsonPropertyOrder(1)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Text { get; init; }

    protected override JsonSerializerContext Context => NodeLineJson.Default;

    /// <summary>Reads a line of a child process; null if it is not a node's event.</summary>
    public static NodeLine? Parse(string line) =>
        Split(line) is var (kind, fields) && Records.TryGetValue(kind, out var type)
            ? (NodeLine?)fields.Deserialize(type, NodeLineJson.Default)
            : null;

    public sealed record Started : NodeLine;

    /// <summary>The address of <c>--metrics-port</c>.</summary>
    public sealed record Metrics(string Address) : NodeLine;

    /// <summary>The address of <c>--page</c>.</summary>
    public sealed record Page(string Address) : NodeLine;

    public sealed record Joined(string Node, string Server, string? Left, string? Reason) : NodeLine;

    public sealed record SlotTaken(string Node, ulong Term, int Slot) : NodeLine;

    public sealed record KeysEstablished(string Node, ulong Term) : NodeLine;

    public sealed record Calibrating(string Node, ulong Round) : NodeLine;

    public sealed record Calibrated(string Node, ulong Round, string? Aborted) : NodeLine;

    public sealed record RoundJoined(string Node, ulong Round) : NodeLine;

    public sealed record Declined(string Node, ulong Round, string Reason) : NodeLine;

    public sealed record LeaderReplaced(string Node, ulong Round, ulong Term, int Slot) : NodeLine;

    public sealed record Resealed(string Node, ulong Round, ulong Term) : NodeLine;

    public sealed record RoundEnded(string Node, ulong Round, string? Aborted) : NodeLine;

    public sealed record Suspended(string Node, string Reason) : NodeLine;

    /// <summary>The file that <c>--keep-model</c> has saved.</summary>
    public sealed record Model(string Node, string File) : NodeLine;

    public sealed record Finished(string Reason) : NodeLine;
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(NodeLine.Started))]
[JsonSerializable(typeof(NodeLine.Metrics))]
[JsonSerializable(typeof(NodeLine.Page))]
[JsonSerializable(typeof(NodeLine.Joined))]
[JsonSerializable(typeof(NodeLine.SlotTaken))]
[JsonSerializable(typeof(NodeLine.KeysEstablished))]
[JsonSerializable(typeof(NodeLine.Calibrating))]
[JsonSerializable(typeof(NodeLine.Calibrated))]
[JsonSerializable(typeof(NodeLine.RoundJoined))]
[JsonSerializable(typeof(NodeLine.Declined))]
[JsonSerializable(typeof(NodeLine.LeaderReplaced))]
[JsonSerializable(typeof(NodeLine.Resealed))]
[JsonSerializable(typeof(NodeLine.RoundEnded))]
[JsonSerializable(typeof(NodeLine.Suspended))]
[JsonSerializable(typeof(NodeLine.Model))]
[JsonSerializable(typeof(NodeLine.Finished))]
internal sealed partial class NodeLineJson : JsonSerializerContext;
