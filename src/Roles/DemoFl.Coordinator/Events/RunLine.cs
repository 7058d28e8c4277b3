using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;

namespace DemoFl.Coordinator.Events;

/// <summary>An event in the output of a run's host, or in a job's log. <see cref="EventWords"/> has its text.</summary>
internal abstract partial record RunLine : EventLine
{
    private const string RoundKind = "round";
    private const string EvaluatedKind = "evaluated";

    private static readonly Dictionary<string, Type> Records = RecordsOf(typeof(RunLine));

    protected override JsonSerializerContext Context => RunLineJson.Default;

    /// <summary>Reads a line; null if it is not an event.</summary>
    public static RunLine? Parse(string line) => Split(line) is var (kind, fields) ? Read(kind, fields) : null;

    /// <summary>Reads an event. Unknown fields are ignored, and missing ones have their default.</summary>
    public static RunLine Read(string kind, JsonObject fields)
    {
        var json = RunLineJson.Default;
        try
        {
            return kind switch
            {
                RoundKind => new RoundCommitted(fields.Deserialize(json.ReportedRound)!),
                EvaluatedKind => new Evaluated(fields.Deserialize(json.EvaluationRow)!),
                _ when Migration.StoredEvents.IsRetired(kind) => Migration.StoredEvents.Read(kind, fields),
                _ when Records.TryGetValue(kind, out var type) && json.GetTypeInfo(type) is { } info => (RunLine)fields.Deserialize(info)!,
                _ => new Opaque(kind, fields),
            };
        }
        catch (JsonException)
        {
            return new Opaque(kind, fields);
        }
    }

    /// <summary>An event that is only passed on: a query's result under its task's name, or one that cannot be read.</summary>
    public sealed record Opaque(string Name, JsonObject Fields) : RunLine
    {
        internal override string Kind => Name;

        public override JsonObject ToFields() => Fields.DeepClone().AsObject();
    }
}
