using System.Text.Json.Serialization;

namespace DemoFl.Privacy;

/// <summary>The stored form of the questions and projects' counts of a disclosure log.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    UseStringEnumConverter = true,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true
)]
[JsonSerializable(typeof(AskedQuestion))]
[JsonSerializable(typeof(LoggedFit))]
[JsonSerializable(typeof(LoggedQuestion))]
[JsonSerializable(typeof(OwnValidation))]
[JsonSerializable(typeof(ProjectUse[]))]
[JsonSerializable(typeof(TrainedRows))]
internal sealed partial class QuestionLogJson : JsonSerializerContext;
