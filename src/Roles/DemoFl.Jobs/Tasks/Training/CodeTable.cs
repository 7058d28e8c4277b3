using System.Text.Json;
using System.Text.Json.Serialization;
using DemoFl.Learning;
using DemoFl.Rounds.Functions;

namespace DemoFl.Jobs;

/// <summary>The table that a job's training code asks for, as it is announced. The owner's approval of the code is bound to it.</summary>
/// <param name="Schema">The text of the schema.</param>
/// <param name="Where">The row filter, or null.</param>
internal sealed record CodeTable(string Schema, string? Where)
{
    /// <summary>Whether a job's schema is for its training code, and not for a built-in model.</summary>
    public static bool IsIn(JobValues values) =>
        values is { HasSchema: true, Model: Protocol.TrainingPlan.ExternalModel } && CodeKey.Trains(values.Texts);

    /// <summary>Null if the job's code reads a file or folder itself, or if it has no training code.</summary>
    public static CodeTable? Of(JobValues values) =>
        IsIn(values)
            ? new(values.ReadSchema(values.Schema).ToFileJson(), SubmittedExpressions.Apply(values).TextOf(CohortKeys.Where))
            : null;

    /// <exception cref="InvalidDataException">The text is malformed, or has a term that is unknown.</exception>
    public static CodeTable Parse(string json)
    {
        try
        {
            return JsonSerializer.Deserialize(json, CodeTableJson.Default.CodeTable) ?? throw new JsonException();
        }
        catch (JsonException e)
        {
            throw new InvalidDataException("The job's table is malformed, or needs a newer DemoFl.", e);
        }
    }

    /// <exception cref="FormatException">The filter does not fit the schema.</exception>
    public TableHandover Bind() => new(Schema, Where, derive: null, complete: null, textColumns: []);

    /// <summary>Reads a table of the job's own author, for which no disclosure log is kept.</summary>
    public TableValue ReadOwn(string path, CancellationToken cancellation) =>
        Bind().Read(Datasets.TableOf(path, DatasetLimits.None) with { KeepsBook = false }, cancellation).Value;

    public string ToJson() => JsonSerializer.Serialize(this, CodeTableJson.Default.CodeTable);
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true
)]
[JsonSerializable(typeof(CodeTable))]
internal sealed partial class CodeTableJson : JsonSerializerContext;
