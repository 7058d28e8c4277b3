using System.Text.Json.Serialization;

namespace DemoFl.Consent;

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    UseStringEnumConverter = true,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true
)]
[JsonSerializable(typeof(Decision))]
[JsonSerializable(typeof(Dictionary<string, int>))]
[JsonSerializable(typeof(ListedSection[]))]
[JsonSerializable(typeof(ProjectRecord))]
[JsonSerializable(typeof(ProjectTerms))]
[JsonSerializable(typeof(UsedGrant[]))]
internal sealed partial class ConsentJson : JsonSerializerContext;
