using System.Text.Json;
using System.Text.Json.Serialization;

namespace DemoFl.Rounds.Functions;

/// <summary>A job of site functions as it is announced. An owner's approval is bound to it, and the node enforces it.</summary>
internal sealed record FunctionsRequest
{
    public const int MostCalls = 100_000;

    /// <summary>The text of the schema; null if the functions get a file or a folder instead of a table.</summary>
    public string? Schema { get; init; }

    /// <summary>The job keys of the cohort; null where they are not set.</summary>
    public string? Where { get; init; }

    /// <inheritdoc cref="Where"/>
    public string? Derive { get; init; }

    /// <inheritdoc cref="Where"/>
    public string? Complete { get; init; }

    /// <summary>The keys and the columns of free text that the functions get. All others are withheld.</summary>
    public required string[] TextColumns { get; init; }

    /// <summary>The minimum count m of persons in the cohort.</summary>
    public required int MinRows { get; init; }

    /// <summary>The most calls that a site computes, including failed and cancelled ones.</summary>
    public required int MaxCalls { get; init; }

    /// <summary>The most numbers that a site gives in all calls together.</summary>
    public required long MaxNumbers { get; init; }

    /// <summary>The functions whose results leave each site without being summed.</summary>
    public required string[] Released { get; init; }

    /// <summary>The most rows of one such result.</summary>
    public required int ReleasedRows { get; init; }

    /// <summary>The longest time that a function may take.</summary>
    public required TimeSpan CallDeadline { get; init; }

    /// <summary>The functions' declarations; null if they have none.</summary>
    public ArgumentRules? Rules { get; init; }

    /// <summary>Whether the job may do without sites that are too small or away.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool MaySettle { get; init; }

    /// <summary>Whether the node checks every argument of every call, so that no free text reaches a function.</summary>
    [JsonIgnore]
    public bool HasOnlyCheckedArguments => Rules is not null && !Rules.Has(ParameterKind.Unchecked);

    /// <summary>Null if the text is no such request, or has an unknown term.</summary>
    public static FunctionsRequest? Find(string json)
    {
        try
        {
            var request = JsonSerializer.Deserialize(json, FunctionsJson.Default.FunctionsRequest);
            return request?.IsWithinBounds() == true ? request : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    public string ToJson() => JsonSerializer.Serialize(this, FunctionsJson.Default.FunctionsRequest);

    private bool IsWithinBounds()
    {
        bool hasValidCounts = MaxCalls is > 0 and <= MostCalls && MaxNumbers > 0 && ReleasedRows > 0;
        bool hasValidDeadline = CallDeadline.TotalDays is > 0 and <= 1;
        if (MaySettle && Released is not [])
        {
            return false;
        }

        if (!hasValidCounts || !hasValidDeadline || Rules?.Objection() is not null)
        {
            return false;
        }

        return Array.TrueForAll(TextColumns, name => name is not null)
            && Array.TrueForAll(Released, name => name is not null && FunctionCall.IsName(name));
    }
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true
)]
[JsonSerializable(typeof(FunctionsRequest))]
internal sealed partial class FunctionsJson : JsonSerializerContext;
