using System.Text.Json.Serialization;
using DemoFl.Jobs;
using DemoFl.Learning;
using DemoFl.Node.Standby;

namespace DemoFl.Hosting.Nodes;

/// <summary>A job as its owner sees it before approving.</summary>
/// <param name="Id">The first 128 bits of the announcement's digest, in hex.</param>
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
internal sealed record ApprovalRequest(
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
    public const string Kind = "job";

    private const int IdLength = 32;

    private static readonly string[] ShownElsewhere = [TaskRegistry.Key, QueueKeys.Purpose, QueueKeys.Dataset, "processes"];
    private static readonly string[] AlwaysShown = ["parties", "layout", "k-min"];

    [JsonIgnore]
    public string Title => Job == 0 ? "the job" : $"job {Job}";

    public static ApprovalRequest Of(JobOffer offer)
    {
        var (brief, texts) = (offer.Brief, new SortedDictionary<string, string>(StringComparer.Ordinal));
        foreach (string[] pair in brief.Settings.Select(setting => setting.Split('=', 2)))
        {
            texts[pair[0]] = pair[^1];
        }

        // The filter that the node enforces, whatever the server's description says.
        if (offer.Terms.Filter is not null || offer.Declaration.IsTraining)
        {
            texts[CohortKeys.Where] = offer.Terms.Filter ?? QueryKey.None;
        }

        var hidden = JobSettings.All.Where(s => s.IsDefaultIn(texts)).Select(s => s.Key).Except(AlwaysShown).Concat(ShownElsewhere);
        return new ApprovalRequest(
            offer.Digest.ToString()[..IdLength],
            offer.Run.ToString(),
            brief.Number,
            brief.Name,
            brief.Task,
            brief.Author,
            brief.Purpose,
            brief.Dataset,
            [.. offer.Terms.Table?.Schema.Fields.Select(field => field.Name) ?? []],
            [.. texts.Keys.Except(hidden).Select(key => $"{key}={texts[key]}")],
            [.. DeclarationsOf(offer).Select(d => $"{d.Title}. {d.Consent(offer.Terms.Layout)}")]
        );
    }

    private static IEnumerable<Declaration> DeclarationsOf(JobOffer offer)
    {
        if (offer.Declaration != TrainingDeclarations.Averaging)
        {
            return [offer.Declaration];
        }

        Declaration[] variants = [TrainingDeclarations.Groups, TrainingDeclarations.Linear];
        var main = Array.Find(variants, d => d.Subject == offer.Brief.Declaration) ?? offer.Declaration;

        // The announcement does not fix the level of the preparation. The first declaration of each round reveals the most.
        return offer.Terms.Table is { IsAgreed: true } ? [main, .. PreparationDeclarations.All.DistinctBy(d => d.Title)]
            : Models.IsStandardized(offer.Terms.Model) ? [main, TrainingDeclarations.Standardisation]
            : [main];
    }
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    WriteIndented = true,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true
)]
[JsonSerializable(typeof(ApprovalRequest))]
internal sealed partial class ApprovalJson : JsonSerializerContext;
