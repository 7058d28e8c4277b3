using DemoFl.Analytics.Disclosure;
using DemoFl.Analytics.Projects;
using DemoFl.Consent;
using DemoFl.Privacy;

namespace DemoFl.Cli.Commands;

/// <summary>A labelled line of a request's first screen.</summary>
internal sealed record RequestLine(string Label, string Text);

/// <summary>A part of a request's details.</summary>
internal sealed record RequestSection(string Heading, string[] Lines);

/// <summary>A request in words, for the command line and the owner's page. All of it is plain text.</summary>
/// <param name="Risk">The rank of the worst finding.</param>
/// <param name="Summary">The first screen.</param>
/// <param name="Details">The rest, with nothing shortened.</param>
internal sealed record RequestText(Risk Risk, RequestLine[] Summary, RequestSection[] Details)
{
    public const string BeforeColumns = "; columns ";

    private const string Unstated = "not stated";
    private const string ExactTotals = "The analyst, the server's users and the other sites get exact totals.";

    private static readonly string[] Labels =
    [
        "Risk",
        "Narrowed",
        "From",
        "Purpose",
        "Includes",
        "Changed",
        "Data",
        "Answers",
        "Finding",
        "Advice",
        "Also",
        "Rest",
        "More",
    ];

    private static readonly RequestSummary Unrated = new(
        new RequestFinding(Risk.Unrated, "This request was stored without a rating.", "Read all details before you decide."),
        Persons: "",
        Columns: []
    );

    /// <summary>All sections of a request. <see cref="FirstScreen"/> shortens the result.</summary>
    public static RequestText Of(Request request) => WholeRequest.Around(request, Of(request.Lead.Decision));

    /// <summary>One section.</summary>
    public static RequestText Of(Decision decision)
    {
        var request = decision.Ask;
        var summary = request.Summary ?? Unrated;
        string columns = summary.Columns is [] ? "" : BeforeColumns + RequestWords.List(summary.Columns, words: 8);
        string denied = decision.WasDenied ? "You have denied an earlier version of this." : "";

        // A request without a rating has its purpose among the details.
        string noPurpose = request.Summary is null ? "" : Unstated;
        RequestLine[] lines =
        [
            new("Risk", summary.Worst.Risk == Risk.Unrated ? "not rated" : $"{summary.Worst.Risk}".ToUpperInvariant()),
            new("Narrowed", NarrowingOf(decision)),
            new("From", request.Author is "" ? Unstated : RequestWords.Clipped(request.Author, words: 3)),
            new("Purpose", request.Purpose is null or "" ? noPurpose : $"\"{RequestWords.Clipped(request.Purpose, words: 14)}\""),
            new("Changed", $"{denied} {summary.Changed}".Trim()),
            new("Data", summary.Persons + columns),
            new("Answers", request.Summary is { Answers: "" } ? ExactTotals : summary.Answers),
            new("Finding", summary.Worst.Text),
            new("Advice", summary.Worst.Advice),
            new("Also", summary.Also),
        ];
        RequestSection[] sections =
        [
            .. request.Job is { } job ? SectionsOf(job) : SectionsOf(request, decision.Time),
            new("All columns", [string.Join(", ", request.Job?.Columns ?? summary.Columns)]),
            new("Who could see your site's own part", request.Guarantee ?? []),
        ];
        var filledLines = lines.Where(line => line.Text is not "").Select(Plain);
        var filledSections = sections.Select(Plain).Where(section => section.Lines is not []);
        return new RequestText(summary.Worst.Risk, [.. filledLines], [.. filledSections]);
    }

    /// <summary>The first screen's line with this label. Its text is empty if there is none.</summary>
    public RequestLine LineOf(string label) => Array.Find(Summary, line => line.Label == label) ?? new RequestLine(label, Text: "");

    /// <summary>Replaces or adds a line of the first screen. An empty text removes it.</summary>
    public RequestText With(RequestLine changed)
    {
        var lines = Summary.Where(line => line.Label != changed.Label).Append(changed).Where(line => line.Text is not "");
        return this with { Summary = [.. lines.OrderBy(line => Array.IndexOf(Labels, line.Label))] };
    }

    /// <summary>The lines of the first screen that another one lacks, each with its label.</summary>
    public string[] LinesBeyond(RequestLine[] shown) => [.. Summary.Except(shown).Select(line => $"{line.Label}: {line.Text}")];

    /// <summary>The terms of a project that its owner has changed; empty if there are none.</summary>
    private static string NarrowingOf(Decision decision)
    {
        if (decision.Project is not { } project || ProjectTerms.Find(decision.Ask.Terms) is not { } terms)
        {
            return "";
        }

        string changes = ProjectWords.Changes(terms, terms.Scope, project.Narrowing.AppliedTo(terms.Scope));
        return changes is "" ? "" : $"The rest describes the proposal. At your site, these terms hold instead: {changes}.";
    }

    private static RequestLine Plain(RequestLine line) => line with { Text = RequestWords.Plain(line.Text) };

    private static RequestSection Plain(RequestSection section) =>
        new(RequestWords.Plain(section.Heading), [.. section.Lines.Where(line => line is not "").Select(RequestWords.Plain)]);

    private static string Labelled(string label, string? text) => text is null or "" ? "" : $"{label}: {text}";

    private static List<RequestSection> SectionsOf(JobRequest job) =>
        [
            new("Your denials, which stop the job if it needs the same, until you revoke them", job.Denials ?? []),
            new("The functions and their arguments", job.Functions ?? []),
            new("What the job reveals", job.Reveals),
            new(
                "The job, as the server describes it",
                [
                    Labelled("name", job.Name),
                    Labelled("task", job.Task),
                    Labelled("author", job.Author),
                    Labelled("purpose", job.Purpose),
                    Labelled("dataset", job.Dataset is "" ? "that of --data or --trainer" : job.Dataset),
                    Labelled("settings", string.Join(", ", job.Settings.Select(SettingWords.Of))),
                ]
            ),
        ];

    /// <summary>Details are stored as lines, in which a heading is followed by indented ones.</summary>
    private static List<RequestSection> SectionsOf(Ask request, DateTimeOffset time)
    {
        List<RequestSection> sections = [];
        List<string> loose = [];
        for (int next = 0; next < request.Details.Length; )
        {
            string line = request.Details[next];
            var below = request.Details.Skip(next + 1).TakeWhile(text => text.StartsWith(' '));
            string[] indented = [.. below.Select(text => text.Trim())];
            if (indented is [])
            {
                loose.Add(line);
            }

            sections.Add(new RequestSection(line.TrimEnd(':'), indented));
            next += 1 + indented.Length;
        }

        string[] origin = [request.Title, Labelled("author", request.Author), Labelled("purpose", request.Purpose), $"asked: {time:u}"];
        return [new("About this request", [.. loose]), .. sections, new("The request", origin)];
    }
}
