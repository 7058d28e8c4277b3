using System.Text.Json.Serialization;

namespace DemoFl.Privacy;

/// <summary>The stored form of the questions and requests beside a disclosure log.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    UseStringEnumConverter = true,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true
)]
[JsonSerializable(typeof(AskedQuestion))]
[JsonSerializable(typeof(Dictionary<string, int>))]
[JsonSerializable(typeof(LoggedFit))]
[JsonSerializable(typeof(LoggedQuestion))]
[JsonSerializable(typeof(OwnerRequest))]
[JsonSerializable(typeof(OwnValidation))]
internal sealed partial class QuestionLogJson : JsonSerializerContext;
