using System.Text.Json;
using System.Text.Json.Serialization;
using DemoFl.Analytics.Studies;

namespace DemoFl.Analytics.Evaluations;

/// <summary>An evaluation job as it is announced. A party answers no other request in that job.</summary>
/// <param name="Models">The models, which parties fetch by their hashes.</param>
/// <param name="Metrics">The names of the trainers' own metrics.</param>
/// <param name="HasCurves">Whether the trainers' scores are pooled too.</param>
/// <param name="MinRows">The minimum count m of examples.</param>
/// <param name="Batch">The job's <c>batch</c>.</param>
/// <param name="Config">The job's <c>config</c> as JSON, or empty.</param>
internal sealed record EvaluationRequest(EvaluatedModel[] Models, string[] Metrics, bool HasCurves, int MinRows, int Batch, string Config)
{
    /// <summary>The names of the classes that the models' files agree on; empty if they have none.</summary>
    public string[] Classes { get; init; } = [];

    /// <summary>The names of <see cref="SiteResult.Figures"/>.</summary>
    [JsonIgnore]
    public string[] FigureNames => ["loss", "accuracy", .. Metrics];

    /// <summary>Null if the text is no such request.</summary>
    public static EvaluationRequest? Find(string json)
    {
        try
        {
            return JsonSerializer.Deserialize(json, StudyJson.Default.EvaluationRequest);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    public string ToJson() => JsonSerializer.Serialize(this, StudyJson.Default.EvaluationRequest);

    /// <summary>The request in one line, for the owner.</summary>
    public override string ToString() =>
        $"evaluation of {string.Join(", ", Models.AsEnumerable())}"
        + (Metrics is [] ? "" : $"; metrics {string.Join(", ", Metrics)}")
        + (HasCurves ? "; curves" : "");
}

/// <summary>A safetensors file, with the name that results give it.</summary>
internal sealed record EvaluatedModel(string Name, string Sha256, long Bytes)
{
    public override string ToString() => $"{Name} (SHA-256 {string.Concat(Sha256.Take(16))})";
}
