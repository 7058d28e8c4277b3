using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using DemoFl.Analytics.Disclosure;
using DemoFl.Analytics.Plans;
using DemoFl.Cli.Commands;
using DemoFl.Consent;
using DemoFl.Node.Standby;

namespace DemoFl.Cli.OwnerPage;

/// <summary>The JSON between the owner's page and its node. Every string is plain text.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    UseStringEnumConverter = true,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true
)]
[JsonSerializable(typeof(NodeView))]
[JsonSerializable(typeof(Panel[]))]
[JsonSerializable(typeof(SignInCall))]
[JsonSerializable(typeof(DecisionCall))]
[JsonSerializable(typeof(LeaveCall))]
[JsonSerializable(typeof(ProjectView[]))]
[JsonSerializable(typeof(NarrowCall))]
[JsonSerializable(typeof(EndCall))]
[JsonSerializable(typeof(Marketplace.Complaint))]
internal sealed partial class OwnerPageJson : JsonSerializerContext;

/// <summary>A class, so that no <c>ToString</c> has the key.</summary>
internal sealed class SignInCall
{
    public required string Key { get; init; }
}

/// <summary>A decision, with the digest, the state and the <see cref="RequestView.Narrowing"/> that the steward saw.</summary>
internal sealed record DecisionCall(string Digest, string State, string Action, string Note = "", string Narrowing = "")
{
    /// <summary>The <see cref="RequestView.SectionStates"/> that the steward saw.</summary>
    public string? SectionStates { get; init; }

    /// <summary>The ID of the one section to decide; null for the whole request.</summary>
    public string? Section { get; init; }
}

/// <summary>A project's new scope, with the digest and the <see cref="RequestView.Narrowing"/> that the steward saw.</summary>
internal sealed record NarrowCall(string Digest, string Narrowing, ProjectScope Scope);

/// <summary>Names a project by the digest of its request.</summary>
internal sealed record EndCall(string Digest);

/// <summary>Names a job by its run id, because a server can reuse a number.</summary>
internal sealed record LeaveCall(string Run);

/// <summary>The polled part of the page. <paramref name="Absence"/> is null while the node is connected.</summary>
internal sealed record NodeView(
    string Name,
    string Steward,
    string? Absence,
    RunningJob[] Jobs,
    string[] Refusals,
    RequestView[] Requests,
    List<string> Problems,
    JsonArray Diagnostics
)
{
    public bool IsPaused { get; init; }

    public string NoteReaders { get; } = DenialNote.Readers;

    public int NoteLength { get; } = DenialNote.MaxLength;
}

/// <summary>A <see cref="ShownRequest"/>. All versions of a request have the same <paramref name="Place"/> and ID.</summary>
internal sealed record RequestView(
    string Digest,
    string Place,
    string Id,
    int? Number,
    string Kind,
    string Title,
    string Author,
    DateTimeOffset Time,
    string State,
    string Note,
    bool TakesNote,
    RequestText Text,
    string[] Questions
)
{
    /// <summary>Identifies the owner's narrowing of a project, which the digest does not cover; empty for other requests.</summary>
    public string Narrowing { get; init; } = "";

    /// <summary>Its first question, which tells it from others with the same purpose; empty if the title says as much.</summary>
    public required string Gist { get; init; }

    /// <summary>Its sections, the lead among them; empty if there is only one.</summary>
    public required SectionView[] Sections { get; init; }

    /// <summary>The decisions on those, which the digest does not cover; null if there is only one.</summary>
    public required string? SectionStates { get; init; }

    public static string? StatesOf(Request request) =>
        request.Sections is [_] ? null : string.Join(' ', request.Sections.Select(section => section.State));

    public static string NarrowingOf(Decision decision) =>
        decision.Project is { } project ? Ask.IdOf(JsonSerializer.Serialize(project.Narrowing, ConsentJson.Default.Narrowing)) : "";

    public static RequestView Of(ShownRequest shown, bool withDetails)
    {
        var request = shown.Ask;
        var text = RepeatedRequest.WithWhole(shown);
        text = withDetails ? text : text with { Details = [] };
        string title = TitleOf(request);
        string author = RequestWords.Plain(request.Author);
        string place = shown.Place.Name;
        string[] asked = [.. QuestionsOf(request).Select(RequestWords.Plain)];
        string[] questions = withDetails ? asked : [];
        return new(
            shown.Digest,
            place,
            request.Id,
            shown.Number,
            request.Noun,
            title,
            author,
            shown.Decision.Time,
            shown.StateName,
            shown.Note,
            shown.TakesNote,
            text,
            questions
        )
        {
            Gist = GistOf(asked, title),
            Narrowing = NarrowingOf(shown.Decision),
            Sections = shown.Request.Sections is [_] ? [] : Array.ConvertAll(shown.Request.Sections, SectionView.Of),
            SectionStates = StatesOf(shown.Request),
        };
    }

    private static string TitleOf(Ask request) =>
        RequestWords.Plain(
            request.Purpose is null or "" ? request.Title : $"Purpose: \"{RequestWords.Clipped(request.Purpose, words: 30)}\""
        );

    private static string GistOf(string[] questions, string title)
    {
        if (questions is [] || questions[0] == title)
        {
            return "";
        }

        string first = RequestWords.Clipped(questions[0], words: 60);
        return questions is [_] ? first : $"{first} And {questions.Length - 1} more.";
    }

    /// <summary>All that an approval covers, including the unchanged questions of an amended plan.</summary>
    private static IEnumerable<string> QuestionsOf(Ask request) =>
        request switch
        {
            { Kind: AskKind.Plan } => StudyPlan.Find(request.Terms)?.Questions.Select(PlanWords.Of) ?? [],
            { Kind: AskKind.Cohort } => request.Terms.Split('\n', StringSplitOptions.RemoveEmptyEntries),
            { Kind: AskKind.Question or AskKind.Filter or AskKind.Workspace or AskKind.Guarantee } => [request.Title],
            { Job: { } job } => [string.Join(", ", job.Settings.Select(SettingWords.Of).Prepend(job.Task))],
            _ => [],
        };
}

/// <summary>A section of a request, on which a steward can decide alone.</summary>
internal sealed record SectionView(string Id, string Kind, string Name, string State, bool IsOptional)
{
    public static SectionView Of(FiledSection section)
    {
        var ask = section.Ask;
        string column = ask.Kind == AskKind.Person ? $": '{RequestWords.Clipped(ask.Terms, words: 4)}'" : "";
        return new(ask.Id, ask.Kind, WholeRequest.NameOf(ask) + column, ShownRequest.NameOf(section.State), ask.IsOptional);
    }
}

/// <summary>A card that only informs.</summary>
internal sealed record Panel(string Title, string About, PanelEntry[] Entries)
{
    public const int MaxEntries = 200;

    /// <summary>Reads the entries, newest first. A file that cannot be read spoils only its own panel.</summary>
    public static Panel Read(string title, string about, Func<IEnumerable<PanelEntry>> read)
    {
        try
        {
            PanelEntry[] entries = [.. read()];
            string limit = entries.Length > MaxEntries ? $" These are the newest {MaxEntries} of {entries.Length:N0}." : "";
            return new Panel(title, about + limit, [.. entries.Take(MaxEntries)]);
        }
        catch (Exception e) when (e is CliException || Refusals.IsExpected(e))
        {
            return new Panel(title, about, [new PanelEntry("The node cannot read this.") { Warnings = [Refusals.Line(e)] }]);
        }
    }
}

internal sealed record PanelEntry(string Title, params string[] Lines)
{
    public DateTimeOffset? Time { get; init; }

    public string[] Warnings { get; init; } = [];

    /// <summary>A share from 0 to 1, drawn as a bar.</summary>
    public double? Share { get; init; }

    /// <summary>Whether the node is still working on it, so that the page asks again.</summary>
    public bool IsPending { get; init; }

    /// <summary>The headings, and then the rows.</summary>
    public string[][]? Table { get; init; }
}
