using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;

namespace DemoFl.Diagnostics;

/// <summary>A diagnostic's JSON, which is the same in events, reports and results.</summary>
internal sealed class DiagnosticJson : JsonConverter<Diagnostic>
{
    /// <summary>The list of records in a report or a result.</summary>
    public const string ListField = "diagnostics";

    /// <summary>The list of the warnings' texts beside it.</summary>
    public const string WarningsField = "warnings";

    private const string Code = "code",
        Severity = "severity",
        Audience = "audience",
        Subject = "subject",
        Text = "text",
        Ignored = "ignored";

    public static JsonObject ObjectOf(Diagnostic diagnostic)
    {
        var fields = new JsonObject
        {
            [Code] = diagnostic.Code,
            [Severity] = NameOf(diagnostic.Severity),
            [Audience] = NameOf(diagnostic.Audience),
            [Subject] = diagnostic.Subject,
            [Text] = diagnostic.Text,
        };
        if (diagnostic.IsIgnored)
        {
            fields[Ignored] = true;
        }

        return fields;
    }

    /// <summary>Null unless it has a code and a text. The code need not be declared.</summary>
    public static Diagnostic? Parse(JsonNode? json)
    {
        if (json is not JsonObject fields || StringOf(fields[Code]) is not { } code || StringOf(fields[Text]) is not { } text)
        {
            return null;
        }

        return new Diagnostic(code, StringOf(fields[Subject]) ?? "", text)
        {
            Severity = ValueOf(fields[Severity], DiagnosticSeverity.Warning),
            Audience = ValueOf(fields[Audience], DiagnosticAudience.Owner),
            IsIgnored = fields[Ignored]?.GetValueKind() == JsonValueKind.True,
        };
    }

    /// <summary>Sets both lists of a result, and returns it.</summary>
    public static JsonObject AddTo(JsonObject result, IEnumerable<Diagnostic> diagnostics)
    {
        Diagnostic[] all = [.. diagnostics];
        result[WarningsField] = new JsonArray([.. all.WarningTexts().Select(text => (JsonNode)text)]);
        result[ListField] = new JsonArray([.. all.Select(ObjectOf)]);
        return result;
    }

    /// <summary>The diagnostics of a result. If it has only texts, they get the general code.</summary>
    public static Diagnostic[] ListIn(JsonNode? result)
    {
        var fields = result as JsonObject;
        if (fields?[ListField] is JsonArray records)
        {
            return [.. records.Select(Parse).OfType<Diagnostic>()];
        }

        var texts = fields?[WarningsField] as JsonArray ?? [];
        return [.. texts.Select(StringOf).OfType<string>().Select(GeneralCodes.OfText)];
    }

    public static string NameOf<T>(T value)
        where T : struct, Enum => value.ToString().ToLowerInvariant();

    public override Diagnostic Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
    {
        var fields = new JsonObject();
        if (JsonElement.ParseValue(ref reader) is { ValueKind: JsonValueKind.Object } element)
        {
            // Unlike JsonNode.Parse, this tolerates a repeated name in a damaged file.
            foreach (var field in element.EnumerateObject().Where(f => f.Value.ValueKind is JsonValueKind.String or JsonValueKind.True))
            {
                fields[field.Name] = JsonValue.Create(field.Value);
            }
        }

        return Parse(fields) ?? throw new JsonException("A diagnostic lacks its code or its text.");
    }

    public override void Write(Utf8JsonWriter writer, Diagnostic value, JsonSerializerOptions options) => ObjectOf(value).WriteTo(writer);

    private static string? StringOf(JsonNode? json) => json is JsonValue value && value.TryGetValue(out string? text) ? text : null;

    private static T ValueOf<T>(JsonNode? json, T otherwise)
        where T : struct, Enum => Enum.GetValues<T>().FirstOrDefault(value => NameOf(value) == StringOf(json), otherwise);
}
