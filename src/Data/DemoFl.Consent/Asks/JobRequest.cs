using System.Text.Json.Serialization;
using DemoFl.Privacy;

namespace DemoFl.Consent;

/// <summary>A job as its owner sees it before approving.</summary>
/// <param name="Id">The first 128 bits of the announcement's digest, in hex. It also covers a data service's account.</param>
/// <param name="Run">The run id.</param>
/// <param name="Job">The number in a service's queue; 0 elsewhere.</param>
/// <param name="Name">The job's name, or empty.</param>
/// <param name="Task">The job's task.</param>
/// <param name="Author">The submitter's name, or empty.</param>
/// <param name="Purpose">The author's explanation, or empty.</param>
/// <param name="Dataset">The dataset's name; empty for the unnamed one.</param>
/// <param name="Columns">The columns, if the job announces them.</param>
/// <param name="Settings">KEY=VALUE for each setting that differs from its default.</param>
/// <param name="Reveals">The declarations' consent texts. The node derives them from the terms that it enforces.</param>
internal sealed record JobRequest(
    string Id,
    string Run,
    uint Job,
    string Name,
    string Task,
    string Author,
    string Purpose,
    string Dataset,
    string[] Columns,
    string[] Settings,
    string[] Reveals
)
{
    /// <summary>For a job of site functions, lines on its functions and what their arguments may be; otherwise null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string[]? Functions { get; init; }

    /// <summary>A line for each earlier denial that may stop the job, as of the request; null if there is none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string[]? Denials { get; init; }

    /// <inheritdoc cref="Ask.Guarantee"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string[]? Guarantee { get; init; }

    /// <inheritdoc cref="Ask.Summary"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public RequestSummary? Summary { get; init; }

    /// <summary>Whether the comparison with earlier jobs has found nothing that a project's owner must be asked about.</summary>
    [JsonIgnore]
    public bool FitsProject { get; init; }

    [JsonIgnore]
    public string Title => Job == 0 ? "the job" : $"job {Job}";

    /// <inheritdoc cref="Ask.Disclosures"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string[]? Disclosures { get; init; }

    /// <summary>Adds a finding to a rated request. It takes the first screen unless that has a worse one.</summary>
    public JobRequest With(JobFinding added)
    {
        var (finding, keys, details) = added;
        var known = Summary!.Worst;
        var (worst, other) = finding.Risk >= known.Risk ? (finding, known) : (known, finding);
        return this with
        {
            Summary = Summary with { Worst = worst },
            Reveals = [.. Reveals, other.Text, .. details],
            Disclosures = [.. Disclosures ?? [], .. keys],
        };
    }
}

/// <summary>A finding from comparing a job with earlier ones.</summary>
/// <param name="Words">The finding.</param>
/// <param name="Keys">Its entries of <see cref="JobRequest.Disclosures"/>.</param>
/// <param name="Details">Further lines.</param>
internal sealed record JobFinding(RequestFinding Words, string[] Keys, string[] Details);

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    UseStringEnumConverter = true,
    WriteIndented = true,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true
)]
[JsonSerializable(typeof(JobRequest))]
internal sealed partial class JobRequestJson : JsonSerializerContext;
