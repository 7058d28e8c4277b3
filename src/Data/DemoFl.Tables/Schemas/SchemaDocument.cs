using System.Text.Json;
using System.Text.Json.Serialization;

namespace DemoFl.Tables;

/// <summary>JSON form of a schema: a Frictionless Table Schema with DemoFl's extensions. Other properties are ignored.</summary>
internal sealed class SchemaDocument
{
    public List<FieldDocument>? Fields { get; set; }

    public JsonElement? PrimaryKey { get; set; }

    public List<JsonElement>? MissingValues { get; set; }

    public string? Target { get; set; }

    [JsonExtensionData]
    public Dictionary<string, JsonElement>? Others { get; set; }
}

/// <summary>JSON form of a field.</summary>
internal sealed record FieldDocument
{
    public string? Name { get; set; }

    public string? Type { get; set; }

    public bool? Exclude { get; set; }

    public string? Format { get; set; }

    public string? DecimalChar { get; set; }

    public string? GroupChar { get; set; }

    /// <summary>Whether the two marks describe only the first owner's file, so that each file's own are detected.</summary>
    public bool? DetectMarks { get; set; }

    public bool? BareNumber { get; set; }

    public string? Description { get; set; }

    public string? Unit { get; set; }

    public List<JsonElement>? Categories { get; set; }

    public List<string>? FalseValues { get; set; }

    public List<string>? TrueValues { get; set; }

    public ConstraintsDocument? Constraints { get; set; }

    public List<JsonElement>? MissingValues { get; set; }

    public List<MissingRange>? MissingRanges { get; set; }

    public string? RareAs { get; set; }

    /// <summary>Of any type, because other tools may use this name for an annotation.</summary>
    public JsonElement? Censored { get; set; }

    public string? Fill { get; set; }

    public bool? Indicator { get; set; }

    public bool? Scaled { get; set; }

    /// <summary>Of any type, because other tools use this name and <see cref="Scale"/> for annotations.</summary>
    public JsonElement? Center { get; set; }

    public JsonElement? Scale { get; set; }

    public List<string>? Parts { get; set; }

    public string? Question { get; set; }

    public string? KeptBy { get; set; }

    [JsonExtensionData]
    public Dictionary<string, JsonElement>? Others { get; set; }

    /// <summary>A property among <see cref="Others"/>, or null.</summary>
    public JsonElement? Annotation(string name) => Others?.TryGetValue(name, out var value) == true ? value : null;

    /// <summary>The field with a property among <see cref="Others"/>.</summary>
    public FieldDocument With(string name, bool value) => With(name, JsonSerializer.SerializeToElement(value, TablesJson.Default.Boolean));

    public FieldDocument With(string name, JsonElement value) => this with { Others = new(Others ?? []) { [name] = value } };
}

/// <summary>An interval of missing-value codes with both its ends, as SPSS declares one. An absent end is open.</summary>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
internal sealed record MissingRange(double? Minimum = null, double? Maximum = null)
{
    public bool Contains(double value) => value >= (Minimum ?? double.NegativeInfinity) && value <= (Maximum ?? double.PositiveInfinity);
}

/// <summary>JSON form of a field's constraints.</summary>
internal sealed record ConstraintsDocument
{
    public JsonElement? Minimum { get; set; }

    public JsonElement? Maximum { get; set; }

    public JsonElement? ExclusiveMinimum { get; set; }

    public JsonElement? ExclusiveMaximum { get; set; }

    public List<JsonElement>? Enum { get; set; }

    [JsonExtensionData]
    public Dictionary<string, JsonElement>? Others { get; set; }

    /// <summary>Moves the exclusive bounds to <see cref="Others"/>, which are kept and reported, but not applied.</summary>
    public ConstraintsDocument IgnoringExclusiveBounds()
    {
        var others = new Dictionary<string, JsonElement>(Others ?? []);
        if (ExclusiveMinimum is { } minimum)
        {
            others["exclusiveMinimum"] = minimum;
        }

        if (ExclusiveMaximum is { } maximum)
        {
            others["exclusiveMaximum"] = maximum;
        }

        return others.Count == 0 ? this : this with { ExclusiveMinimum = null, ExclusiveMaximum = null, Others = others };
    }
}

/// <summary>Serialiser settings for schemas and mappings.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    WriteIndented = true,
    NewLine = "\n",
    ReadCommentHandling = JsonCommentHandling.Skip,
    AllowTrailingCommas = true,
    MaxDepth = 16
)]
[JsonSerializable(typeof(SchemaDocument))]
[JsonSerializable(typeof(MappingDocument))]
internal sealed partial class TablesJson : JsonSerializerContext;
