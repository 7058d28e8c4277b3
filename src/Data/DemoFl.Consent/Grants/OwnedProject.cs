using DemoFl.Privacy;

namespace DemoFl.Consent;

/// <summary>One version of a project as an owner's files have it, for her commands and page, and for the node's report.</summary>
/// <param name="Place">The place of its dataset.</param>
/// <param name="Decision">Her decision.</param>
/// <param name="Terms">The terms as they were proposed.</param>
internal sealed record OwnedProject(ConsentPlace Place, Decision Decision, ProjectTerms Terms)
{
    public string Id => Decision.Ask.Id;

    /// <summary>The terms that hold here.</summary>
    public ProjectScope Scope => Terms.ScopeUnder(Decision);

    /// <summary>Whether the owner's approval stands, also after the project's last day.</summary>
    public bool IsApproved => Decision.State == RequestState.Approved;

    /// <summary>Null unless the decision is on a project whose terms can be read.</summary>
    public static OwnedProject? Of(ConsentPlace place, Decision? decision)
    {
        var terms = decision?.Ask.Kind == AskKind.Project ? ProjectTerms.Find(decision.Ask.Terms) : null;
        return terms is null ? null : new OwnedProject(place, decision!, terms);
    }

    public static OwnedProject? Find(ConsentPlace place, string id) => Of(place, Gate.LastDecision(place, id));

    /// <summary>The versions of a project's name, oldest first.</summary>
    public static OwnedProject[] VersionsOf(ConsentPlace place, string name)
    {
        var projects = Gate.Decisions(place, AskKind.Project).Select(decision => Of(place, decision)).OfType<OwnedProject>();
        return [.. projects.Where(project => project.Terms.Name == name)];
    }

    /// <summary>The scope with which a new version of a project starts; null if its owner has not narrowed an earlier one.</summary>
    public static ProjectScope? InheritedScope(Section proposal)
    {
        if (proposal.Ask.Kind != AskKind.Project || ProjectTerms.Find(proposal.Ask.Terms) is not { } terms)
        {
            return null;
        }

        // Every version counts, because one that does not ask for a column says nothing about it. Only her approval lifts a restriction.
        var scope = terms.Scope;
        foreach (var earlier in VersionsOf(proposal.Place, terms.Name))
        {
            var allowed = earlier.IsApproved ? terms.Scope.Within(scope.Union(earlier.Scope)) : scope;

            // A low risk that she has not set herself is no restriction of hers.
            var proposed = earlier.Terms.Scope;
            scope = allowed.NarrowedLike(proposed, proposed.Within(earlier.Decision.Narrowed ?? proposed));
        }

        return terms.Scope.IsWithin(scope) ? null : scope;
    }

    /// <summary>Whether it is neither refused nor past its proposed end. An owner can move her own earlier end back.</summary>
    public bool IsOpenAt(DateTimeOffset now) => !Decision.IsRefusal && !Terms.Scope.HasEndedAt(now);

    /// <summary>Sets the scope at this site. The proposed terms stay its outer bound.</summary>
    /// <returns>False, and nothing is changed, if the request has since changed or gone.</returns>
    public bool Narrow(ProjectScope scope)
    {
        var store = new DecisionStore(Place);
        if (!store.Update(Id, found => found?.Ask.Digest == Decision.Ask.Digest ? Narrowed(found) : null))
        {
            return false;
        }

        // A version that already waits inherits this too, as its request promises.
        foreach (var other in VersionsOf(Place, Terms.Name).Where(other => other.Id != Id))
        {
            store.Update(other.Id, NarrowedUnlessApproved);
        }

        return true;

        Decision Narrowed(Decision found) =>
            found with
            {
                Narrowed = scope,
                InheritsNarrowing = false,
                AcceptsMediumRisk = scope.Risk == Risk.Medium,
            };

        Decision? NarrowedUnlessApproved(Decision? found)
        {
            if (Of(Place, found) is not { IsApproved: false } version)
            {
                return null;
            }

            var inherited = version.Scope.NarrowedLike(Terms.Scope, scope);
            return version.Scope.IsWithin(inherited) ? null : version.Decision with { Narrowed = inherited };
        }
    }

    /// <exception cref="InvalidDataException">The disclosure log is damaged.</exception>
    public ProjectCounts ReadUse() => File.Exists(Place.Book) ? DisclosureLogFile.Read(Place.Book).UseOf(Id).Used : new ProjectCounts();

    /// <summary>The findings that have passed without the owner, oldest first.</summary>
    public AskedQuestion[] ReadFindings() => [.. ReadQuestions().Where(asked => asked.Finding is not null)];

    /// <summary>The jobs that its terms or limits have refused, oldest first.</summary>
    public AskedQuestion[] ReadRefusals() => [.. ReadQuestions().Where(asked => asked.Refusal is not "")];

    private IEnumerable<AskedQuestion> ReadQuestions() => AskedQuestion.Read(Place.Book).Where(asked => asked.Project == Id);
}
