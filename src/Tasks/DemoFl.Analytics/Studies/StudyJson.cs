using System.Text.Json.Serialization;
using DemoFl.Analytics.Disclosure;
using DemoFl.Analytics.Plans;

namespace DemoFl.Analytics.Studies;

/// <summary>The stored form of questions, plans, and their entries beside a disclosure log.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    UseStringEnumConverter = true,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true
)]
[JsonSerializable(typeof(StudyState))]
[JsonSerializable(typeof(PlanState))]
[JsonSerializable(typeof(Migration.StoredRegression))]
[JsonSerializable(typeof(Evaluations.EvaluationState))]
[JsonSerializable(typeof(SiteChange))]
[JsonSerializable(typeof(QuestionWeights))]
[JsonSerializable(typeof(AnsweredStep))]
[JsonSerializable(typeof(LoggedEdges))]
[JsonSerializable(typeof(ReadingPins))]
[JsonSerializable(typeof(PersonFile))]
internal sealed partial class StudyJson : JsonSerializerContext;
