using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;

namespace DemoFl.Coordinator.Events;

/// <summary>
/// An event as <c>--json</c> prints it: one object on one line, with its kind first and then the record's public properties. Programs read
/// these, so the names of the records and their properties are released.
/// </summary>
internal abstract record EventLine
{
    private const string KindField = "event";

    /// <summary>The record's name in camel case, unless overridden.</summary>
    internal virtual string Kind => KindOf(GetType());

    /// <summary>The generated serialiser that lists this record.</summary>
    protected abstract JsonSerializerContext Context { get; }

    /// <summary>The fields without the kind, as a new object.</summary>
    public virtual JsonObject ToFields() => FieldsOf(this);

    public string ToJson() => ToObject().ToJsonString();

    public JsonObject ToObject()
    {
        var fields = ToFields();
        fields.Insert(0, KindField, Kind);
        return fields;
    }

    /// <summary>The records nested in a family of events, by their default kind.</summary>
    protected static Dictionary<string, Type> RecordsOf(Type family) => family.GetNestedTypes().ToDictionary(KindOf);

    /// <summary>A line's kind and its other fields; null if it is not an event.</summary>
    protected static (string Kind, JsonObject Fields)? Split(string line)
    {
        try
        {
            var json = JsonNode.Parse(line, documentOptions: new() { AllowDuplicateProperties = false });
            if (json is not JsonObject fields || fields[KindField] is not { } kind)
            {
                return null;
            }

            fields.Remove(KindField);
            return (kind.ToString(), fields);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    protected JsonObject FieldsOf(object value) => JsonSerializer.SerializeToNode(value, value.GetType(), Context)!.AsObject();

    private static string KindOf(Type type) => JsonNamingPolicy.CamelCase.ConvertName(type.Name);
}
