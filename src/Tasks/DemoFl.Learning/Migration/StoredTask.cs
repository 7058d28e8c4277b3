using System.Text.Json.Nodes;
using DemoFl.Tables;

namespace DemoFl.Learning;

/// <summary>The task in a model of release 3 or earlier, which read typed durations as seconds whatever the field's unit.</summary>
internal static class StoredTask
{
    /// <summary>The schema with which a stored task's model gets the inputs that it was trained on.</summary>
    public static TableSchema SchemaAsTrained(TableSchema schema, JsonObject task) =>
        schema.ConvertsDurations && !task.ContainsKey(TableTask.DurationsPart) ? schema.WithDurationsInSeconds() : schema;
}
