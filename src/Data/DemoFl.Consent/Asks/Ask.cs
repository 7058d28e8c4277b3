using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using DemoFl.Privacy;

namespace DemoFl.Consent;

/// <summary>The kinds of <see cref="Ask"/>, as files and JSON output name them.</summary>
internal static class AskKind
{
    public const string Job = "job";
    public const string Code = "code";
    public const string Plan = "plan";
    public const string Cohort = "cohort";
    public const string Question = "question";
    public const string Reading = "reading";
    public const string Filter = "filter";
    public const string Roster = "roster";
    public const string Sites = "sites";
    public const string Figures = "figures";
    public const string Person = "person";
    public const string Project = "project";
    public const string Workspace = "workspace";
    public const string Guarantee = "guarantee";
}

/// <summary>
/// Something that a job wants from one dataset, and gets only under a grant. It is plain data: a task describes it, and the
/// <see cref="Gate"/> decides.
/// </summary>
/// <param name="Kind">One of <see cref="AskKind"/>.</param>
/// <param name="Terms">Exactly what an approval covers. The same terms have the same ID at every site.</param>
/// <param name="Title">One line for the owner.</param>
internal sealed record Ask(string Kind, string Terms, string Title)
{
    [JsonIgnore]
    public string Id => Job?.Id ?? IdOf(Kind == AskKind.Cohort ? Terms : $"{Kind}\n{Terms}");

    /// <summary>The job's description, for <see cref="AskKind.Job"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public JobRequest? Job { get; init; }

    /// <summary>Whether a job can do without it, so that its denial fails nothing.</summary>
    [JsonIgnore]
    public bool IsOptional => Kind is AskKind.Figures or AskKind.Person;

    /// <summary>Whether it is about what answers reveal. Unlike a job or a plan, a finding is put to the gate only once.</summary>
    [JsonIgnore]
    public bool IsFinding =>
        Kind is AskKind.Question or AskKind.Cohort or AskKind.Reading or AskKind.Filter or AskKind.Sites or AskKind.Guarantee;

    /// <summary>The request as a noun phrase, without an analyst's words.</summary>
    [JsonIgnore]
    public string Subject =>
        Kind switch
        {
            AskKind.Code => "a job's code",
            AskKind.Sites => "a changed set of sites",
            AskKind.Figures => "the release of your own figures",
            AskKind.Person => "a person identifier column",
            AskKind.Workspace => "the further use of a workspace",
            _ => Job?.Title ?? $"a {Noun}",
        };

    /// <summary>Its kind in a sentence. A project announces its questions as plans, which neither its analysts nor owners see.</summary>
    [JsonIgnore]
    public string Noun => Kind == AskKind.Plan && Concerns is not null ? AskKind.Question : Kind;

    /// <summary>The last clause of a refusal.</summary>
    [JsonIgnore]
    public string HowToApprove => $"its owner can approve it with `demofl approve {Id}`";

    /// <summary>The version of the data that an approval covers; empty for any. Another version makes the request pending again.</summary>
    public string Version { get; init; } = "";

    /// <summary>A sketch of the rows of that version, from which the differences to a later one are counted; or empty.</summary>
    public string Sketch { get; init; } = "";

    /// <summary>The <see cref="Sketch"/> of another version for which the owner has approved the same terms; or empty.</summary>
    public string ApprovedSketch { get; init; } = "";

    /// <summary>The job's author as the server names it; empty if unknown.</summary>
    public string Author { get; init; } = "";

    /// <summary>The author's explanation; null or empty if there is none.</summary>
    public string? Purpose { get; init; }

    /// <summary>The first screen; null if the request has not been rated.</summary>
    public RequestSummary? Summary { get; init; }

    /// <summary>Identifies all that the owner is shown and that an approval covers.</summary>
    [JsonIgnore]
    public string Digest => IdOf(JsonSerializer.Serialize(this, ConsentJson.Default.Ask));

    /// <summary>What the owner reads before deciding. It may describe their rows, and never leaves the site.</summary>
    public string[] Details { get; init; } = [];

    /// <summary>The keys of the findings that the owner is told. An approval does not cover more.</summary>
    public string[]? Disclosures { get; init; }

    /// <summary>Sentences on collusion and on a lost leader, or null. They are no part of the terms or the ID.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string[]? Guarantee { get; init; }

    /// <summary>The risk that a project must accept for this to pass without its owner; null if it always needs them.</summary>
    [JsonIgnore]
    public Risk? PassesAt { get; init; }

    /// <summary>In a project, the sources of the worst finding; otherwise null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string[]? Concerns { get; init; }

    /// <summary>The request for a job. Its terms are the digest of the announcement.</summary>
    public static Ask OfJob(JobRequest job) =>
        new(AskKind.Job, job.Id, job.Title)
        {
            Job = job,
            Author = job.Author,
            Purpose = job.Purpose,
            Summary = job.Summary,
            Disclosures = job.Disclosures,
            Guarantee = job.Guarantee,
        };

    public static Ask OfCohort(string terms) =>
        new(AskKind.Cohort, terms, "A cohort for queries at level strict")
        {
            Details = terms.Split('\n', StringSplitOptions.RemoveEmptyEntries),
        };

    /// <summary>The first 128 bits of a text's SHA-256, in hex.</summary>
    public static string IdOf(string terms) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(terms)), 0, 16);

    /// <summary>Whether an approval of this ask also holds for a later one with the same terms.</summary>
    public bool Covers(Ask later)
    {
        var newDisclosures = (later.Disclosures ?? []).Except(Disclosures ?? []);
        return Version == later.Version && !newDisclosures.Any();
    }
}
