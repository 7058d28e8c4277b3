using DemoFl.Privacy;

namespace DemoFl.Consent;

/// <summary>One version of a project as an owner's files have it, for her commands and page, and for the node's checks.</summary>
/// <param name="Place">The place of its dataset.</param>
/// <param name="Decision">Her decision.</param>
/// <param name="Terms">The terms as they were proposed.</param>
internal sealed record OwnedProject(ConsentPlace Place, Decision Decision, ProjectTerms Terms)
{
    public string Id => Decision.Ask.Id;

    /// <summary>The grant that all versions of its name share.</summary>
    public ProjectRecord Record => Decision.Project!;

    /// <summary>Its terms under the owner's narrowing.</summary>
    public ProjectScope Scope => Terms.ScopeUnder(Decision.Ask, Record.Narrowing);

    /// <summary>Whether the owner's approval stands, also after the project's last day.</summary>
    public bool IsApproved => Decision.State == RequestState.Approved;

    /// <summary>Whether she has ended it, and no new proposal of it waits for her.</summary>
    public bool IsEnded => Decision.State == RequestState.Ended || (Record.IsEnded && Decision.State != RequestState.Pending);

    /// <summary>Null unless the decision is on a project whose terms can be read.</summary>
    public static OwnedProject? Of(ConsentPlace place, Decision? decision) =>
        decision is { Project: not null } ? new OwnedProject(place, decision, ProjectTerms.Find(decision.Ask.Terms)!) : null;

    public static OwnedProject? Find(ConsentPlace place, string id) => Of(place, Gate.LastDecision(place, id));

    /// <summary>The versions of a project's name, oldest first.</summary>
    public static OwnedProject[] VersionsOf(ConsentPlace place, string name)
    {
        var decisions = Gate.Decisions(place, AskKind.Project).Where(decision => decision.Project?.Name == name);
        return [.. decisions.Select(decision => Of(place, decision)!)];
    }

    /// <summary>The grant of a name, also before any of its versions is filed.</summary>
    public static ProjectRecord RecordOf(ConsentPlace place, string name) => new DecisionStore(place).ProjectNamed(name);

    /// <summary>The version whose approval and counts hold for this one's jobs: one that has replaced and admits it, or itself.</summary>
    public OwnedProject Governing()
    {
        bool isReplaced = Record.HasReplaced(Id) && Decision.State != RequestState.Denied;
        var current = isReplaced && Record.Current is { } id ? Find(Place, id) : null;
        return current is not null && current.Terms.Admits(Terms) ? current : this;
    }

    /// <summary>The terms that hold for this version's jobs.</summary>
    /// <param name="governing">See <see cref="Governing"/>.</param>
    public ProjectScope ScopeUnder(OwnedProject governing) => Scope.Within(governing.Scope) with { Limits = governing.Scope.Limits };

    /// <summary>Whether it is neither refused nor past its proposed end. An owner can move her own earlier end back.</summary>
    public bool IsOpenAt(DateTimeOffset now) => !Decision.IsRefusal && !Terms.Scope.HasEndedAt(now);

    /// <summary>Sets this version's scope, within the proposed one. Each term that this changes holds for the other versions too.</summary>
    /// <returns>False, and nothing is changed, if the request has since changed or gone.</returns>
    public bool Narrow(ProjectScope scope) =>
        new DecisionStore(Place).Narrow(Decision.Ask, narrowing => narrowing.Changed(Terms.Scope, Scope, scope));

    /// <summary>Ends every version of its name. Only the approval of a new proposal opens the project again.</summary>
    public void End() => new DecisionStore(Place).End(Terms.Name);

    /// <exception cref="InvalidDataException">The disclosure log is damaged.</exception>
    public ProjectCounts ReadUse() => File.Exists(Place.Book) ? DisclosureLogFile.Read(Place.Book).UseOf(Id).Used : new ProjectCounts();

    /// <summary>The findings that have passed without the owner, oldest first.</summary>
    public AskedQuestion[] ReadFindings() => [.. ReadQuestions().Where(asked => asked.Finding is not null)];

    /// <summary>The jobs that its terms or limits have refused, oldest first.</summary>
    public AskedQuestion[] ReadRefusals() => [.. ReadQuestions().Where(asked => asked.Refusal is not "")];

    private IEnumerable<AskedQuestion> ReadQuestions() => AskedQuestion.Read(Place.Book).Where(asked => asked.Project == Id);
}
