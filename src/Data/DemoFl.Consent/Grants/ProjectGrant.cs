using DemoFl.Learning;
using DemoFl.Privacy;

namespace DemoFl.Consent;

/// <summary>
/// An owner's approval of a project, as one of its jobs meets it. Nothing is cached, so that revoking or narrowing it holds at once. A
/// refusal is a <see cref="NoAnswerException"/> that says nothing about the rows. Thread-safe.
/// </summary>
/// <param name="terms">The announced terms.</param>
/// <param name="place">Finds the dataset's decisions.</param>
/// <param name="job">The job's entry for the owner's list of questions.</param>
/// <param name="clock">Tells whether the project has ended.</param>
internal sealed class ProjectGrant(ProjectTerms terms, Func<ConsentPlace> place, AskedQuestion job, TimeProvider clock)
{
    public ProjectTerms Terms => terms;

    /// <summary>The ID of the project's request.</summary>
    public string Id { get; } = terms.Request.Id;

    public ConsentPlace Place => place();

    /// <summary>The project's scope at this site, if the owner's approval holds now.</summary>
    public ProjectScope RequireScope()
    {
        var decision = Gate.LastDecision(Place, Id);
        if (decision?.State == RequestState.Ended)
        {
            throw new NoAnswerException("its owner has ended the project");
        }

        if (decision is not { State: RequestState.Approved } || decision.Ask.Terms != terms.Text)
        {
            throw new NoAnswerException(DenialNote.AddTo("its owner has withdrawn the project's approval", decision?.Note ?? ""));
        }

        var scope = terms.ScopeUnder(decision);
        return scope.HasEndedAt(clock.GetUtcNow()) ? throw new NoAnswerException($"the project ended on {scope.Ends:O}") : scope;
    }

    /// <inheritdoc cref="OwnerBook.Charge"/>
    /// <exception cref="NoAnswerException">The approval does not hold, or a limit would be exceeded.</exception>
    public void Charge(ProjectCounts cost, string? key)
    {
        var limits = RequireScope().Limits;
        string? digest = key is null ? null : Ask.IdOf(key);
        try
        {
            OwnerBook.Open(Place.Book).Charge(Id, cost, limits, digest);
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
}
