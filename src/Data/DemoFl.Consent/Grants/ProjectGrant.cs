using DemoFl.Learning;
using DemoFl.Privacy;

namespace DemoFl.Consent;

/// <summary>
/// An owner's grant of a project, as one of its jobs meets it. Nothing is cached, so that each of her decisions holds at once. A
/// refusal is a <see cref="NoAnswerException"/> that says nothing about the rows. Thread-safe.
/// </summary>
/// <param name="terms">The announced terms.</param>
/// <param name="place">Finds the dataset's decisions.</param>
/// <param name="job">The job's entry for the owner's list of questions.</param>
/// <param name="clock">Tells whether the project has ended.</param>
internal sealed class ProjectGrant(ProjectTerms terms, Func<ConsentPlace> place, AskedQuestion job, TimeProvider clock)
{
    public const string Ended = "its owner has ended the project";

    public const string Replaced =
        "its owner has approved another version of the project; submit the job in that version, or propose this one again";

    public ProjectTerms Terms => terms;

    /// <summary>The ID of the request for the announced version.</summary>
    public string Id { get; } = terms.Request.Id;

    public ConsentPlace Place => place();

    /// <summary>The scope at this site; null unless the owner's approval holds now.</summary>
    public ProjectScope? Scope
    {
        get
        {
            try
            {
                return RequireScope();
            }
            catch (NoAnswerException)
            {
                return null;
            }
        }
    }

    /// <summary>The scope at this site, if the owner's approval holds now.</summary>
    public ProjectScope RequireScope() => RequireApproval().Scope;

    /// <summary>Returns a test of whether the owner has since ended, replaced, revoked or narrowed the project.</summary>
    public Func<bool> Watch()
    {
        var present = Place;
        var watched = new ProjectGrant(terms, () => present, job, clock);
        string seen = Standing();
        return () => Standing() != seen;

        string Standing() => $"{new DecisionStore(present).CurrentVersionOf(terms.Name)} {watched.Scope?.ToJson()}";
    }

    /// <summary>Returns the version that a job must put to the gate. A proposal has its own, and any other the governing one.</summary>
    /// <exception cref="NoAnswerException">The owner has ended the project, and no new proposal of this version waits for her.</exception>
    public ProjectGrant Enter(bool isProposal)
    {
        var store = new DecisionStore(Place);
        store.Upgrade(Id);
        if (isProposal)
        {
            store.NoteProposal(Id, job.Run);
            return this;
        }

        var version = OwnedProject.Find(Place, Id);
        if (version?.IsEnded ?? store.ProjectNamed(terms.Name).IsEnded)
        {
            throw new NoAnswerException(Ended);
        }

        return version is null ? this : new ProjectGrant(version.Governing().Terms, place, job, clock);
    }

    /// <inheritdoc cref="OwnerBook.Charge"/>
    /// <exception cref="NoAnswerException">The approval does not hold, or a limit would be exceeded.</exception>
    public void Charge(ProjectCounts cost, string? key)
    {
        var approval = RequireApproval();
        string? digest = key is null ? null : Ask.IdOf(key);
        try
        {
            OwnerBook.Open(Place.Book).Charge(approval.Version, cost, approval.Scope.Limits, digest);
        }
        catch (BookRefusalException refusal)
        {
            throw Refusal(refusal.Message);
        }
    }

    /// <summary>Counts a question before anything can depend on the rows. Whether it then waits for the owner is an answer too.</summary>
    /// <param name="key">All that the answer follows from, with the version of the table.</param>
    public void ChargeQuestion(string key) => Charge(new ProjectCounts(Questions: 1), key);

    /// <summary>Lists the job for the owner as one that the project's terms or limits have refused, and returns the exception.</summary>
    public NoAnswerException Refusal(string reason)
    {
        try
        {
            (job with { Project = Id, Refusal = reason }).AppendTo(Place.Book);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or InvalidDataException)
        {
            // The refusal stands, and its reason matters more than the log's.
        }

        return new NoAnswerException(reason);
    }

    /// <summary>Whether the owner accepts this risk unasked.</summary>
    public bool Accepts(Risk? risk) => risk is Risk.Low or Risk.Medium && risk <= RequireScope().Risk;

    /// <summary>The plans that the owner has approved herself, in any project. Those that have passed in her place are left out.</summary>
    public IEnumerable<Ask> ApprovedPlans()
    {
        var own = Gate.ReadableDecisions(Place, AskKind.Plan).Where(found => found is { State: RequestState.Approved, PassedAt: null });
        return own.Select(decision => decision.Ask);
    }

    /// <summary>Whether an ask passes without the owner. Its finding is logged first.</summary>
    public bool Passes(Ask ask)
    {
        if (!Accepts(ask.PassesAt))
        {
            return false;
        }

        if (ask is { PassesAt: Risk.Medium, Summary.Worst.Text: var finding })
        {
            (job with { Text = ask.Title, Project = Id, Finding = finding }).AppendTo(Place.Book);
        }

        return true;
    }

    private Approval RequireApproval()
    {
        var version = OwnedProject.Find(Place, Id);
        var governing = version?.Governing();
        if (version is null || governing is not { IsApproved: true } || version.Decision.Ask.Terms != terms.Text)
        {
            throw new NoAnswerException(RefusalOf(governing));
        }

        var scope = version.ScopeUnder(governing);
        return scope.HasEndedAt(clock.GetUtcNow())
            ? throw new NoAnswerException($"the project ended on {scope.Ends:O}")
            : new Approval(governing.Id, scope);
    }

    private static string RefusalOf(OwnedProject? version) =>
        version switch
        {
            { IsEnded: true } => Ended,
            { Decision.State: RequestState.Replaced } => Replaced,
            _ => DenialNote.AddTo("its owner has withdrawn the project's approval", version?.Decision.Note ?? ""),
        };

    /// <summary>The ID of the approved version, under which answers are counted, and the scope that it leaves the job.</summary>
    private sealed record Approval(string Version, ProjectScope Scope);
}
