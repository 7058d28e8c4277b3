using DemoFl.Analytics.Disclosure;
using DemoFl.Analytics.Projects;
using DemoFl.Cli.Commands.Projects;
using DemoFl.Consent;
using DemoFl.Privacy;

namespace DemoFl.Cli.OwnerPage;

/// <summary>A project on the owner's page. Its request, with the same digest, is in the <see cref="NodeView"/>.</summary>
/// <param name="Digest">The digest of its request.</param>
/// <param name="Name">Its name.</param>
/// <param name="State">pending, withdrawn, approved, denied, replaced, ended or expired.</param>
/// <param name="Proposed">The outer bound of the form.</param>
/// <param name="Scope">The scope at this site.</param>
internal sealed record ProjectView(string Digest, string Name, string State, ProjectScope Proposed, ProjectScope Scope)
{
    private const string AboutFindings = "Your node has let these questions pass, because the project accepts medium risks.";
    private const string AboutRefusals = "Your node has refused these jobs without asking you. You can widen terms that you have narrowed.";

    /// <inheritdoc cref="RequestView.Narrowing"/>
    public required string Narrowing { get; init; }

    /// <inheritdoc cref="OwnedProject.IsOpenAt"/>
    public required bool IsOpen { get; init; }

    /// <summary>The number of open projects with its name, which end together.</summary>
    public int OpenVersions { get; init; }

    public required TermView[] Terms { get; init; }

    public required LimitView[] Limits { get; init; }

    /// <summary>The reason why its use is unknown, or null.</summary>
    public required string? Problem { get; init; }

    public required Panel Findings { get; init; }

    /// <summary>The newest jobs that its terms or limits have refused.</summary>
    public required Panel Refused { get; init; }

    /// <summary>The content of its workspace in words; null if it stores nothing at the sites.</summary>
    public required string? Workspace { get; init; }

    public static ProjectView Of(StewardedProject stewarded, DateTimeOffset now)
    {
        var (shown, project) = stewarded;
        var (used, problem) = ReadUse(project);
        return new ProjectView(shown.Digest, project.Terms.Name, stewarded.StateAt(now), project.Terms.Scope, project.Scope)
        {
            Narrowing = RequestView.NarrowingOf(project.Decision),
            IsOpen = project.IsOpenAt(now),
            Terms = [.. TermsOf(project)],
            Limits = [.. LimitsOf(project, used)],
            Problem = problem,
            Workspace = stewarded.ReadWorkspace()?.Describe(project.Scope),
            Findings = Panel.Read("Findings that have passed unasked", AboutFindings, () =>
                project.ReadFindings().Select(EntryOf).Reverse()
            ),
            Refused = Panel.Read("Refused by your terms and limits", AboutRefusals, () => project.ReadRefusals().Select(EntryOf).Reverse()),
        };
    }

    /// <summary>A damaged disclosure log must not keep the steward from ending the project.</summary>
    private static (ProjectCounts? Used, string? Problem) ReadUse(OwnedProject project)
    {
        try
        {
            return (project.ReadUse(), null);
        }
        catch (Exception e) when (Refusals.IsExpected(e))
        {
            return (null, Refusals.Line(e));
        }
    }

    private static IEnumerable<TermView> TermsOf(OwnedProject project)
    {
        var terms = project.Terms;
        var proposed = ProjectWords.Terms(terms, terms.Scope).Select(Split).ToDictionary();
        yield return new TermView("Purpose", RequestWords.Plain(terms.Purpose), Proposed: null);
        foreach (var (label, text) in ProjectWords.Terms(terms, project.Scope).Select(Split))
        {
            yield return new TermView(Prose.Capitalised(label), text, text == proposed[label] ? null : proposed[label]);
        }

        static (string Label, string Text) Split(string line)
        {
            string[] parts = RequestWords.Plain(line).Split(": ", 2);
            return (parts[0], parts[1]);
        }
    }

    private static IEnumerable<LimitView> LimitsOf(OwnedProject project, ProjectCounts? used)
    {
        var counts = used?.Named().ToDictionary();
        var limits = ProjectWords.UsableCounts(project.Scope.Limits, project.Terms.Scope);
        return limits.Select(limit => new LimitView(limit.Noun, counts?[limit.Noun]));
    }

    private static PanelEntry EntryOf(AskedQuestion asked)
    {
        string[] lines = [asked.Finding ?? $"{Prose.Capitalised(asked.Refusal)}.", $"Asked by {asked.Author}."];
        return new PanelEntry(RequestWords.Plain(asked.Text), Array.ConvertAll(lines, RequestWords.Plain)) { Time = asked.Time };
    }
}

/// <summary>A term at this site. <paramref name="Proposed"/> is null unless the owner has narrowed it.</summary>
internal sealed record TermView(string Label, string Text, string? Proposed);

/// <summary>A limit that applies to the proposed kinds of work, and its use if that can be read.</summary>
internal sealed record LimitView(string Noun, long? Used);
