using DemoFl.Analytics.Disclosure;
using DemoFl.Consent;
using DemoFl.Privacy;
using DemoFl.Tables;

namespace DemoFl.Learning;

/// <summary>A request for which a job waits.</summary>
/// <param name="Approvals">Its place.</param>
/// <param name="Request">The request.</param>
/// <param name="Reason">The cause for the analyst, which says no more about the rows than a refusal would.</param>
internal sealed record PendingDecision(Approvals Approvals, OwnerRequest Request, string Reason)
{
    /// <summary>Whether the data has changed, so that the job may no longer need the decision.</summary>
    public Func<bool> IsOutdated { get; init; } = () => false;
}

/// <summary>
/// Enforces an owner's decisions about a dataset while a job runs. Tasks describe what they are about to do, and never read a decision
/// themselves. Each <c>Require</c> method returns if the owner has approved. Otherwise it leaves a request, and throws a
/// <see cref="NoAnswerException"/> that says nothing further about the rows.
/// </summary>
internal sealed class DatasetConsent(OwnerTableSource source)
{
    /// <summary>The refusal of a filter that waits for approval.</summary>
    public static string Unapproved(RowFilter filter) =>
        $"at level strict a filter needs approval, and must not single out rows; {RequestOf(filter).HowToApprove}";

    /// <summary>Requires approval of the filters and derived columns of a question at level strict.</summary>
    public void RequireCohort(string terms, Func<OwnerRequest, OwnerRequest> describe)
    {
        if (source.KeepsBook)
        {
            var request = DescribedIfNew(OwnerRequest.OfCohort(terms), describe);
            string pending = $"at level strict its owner must approve the cohort; {request.HowToApprove}";
            Refuse(RefusalOf(request, pending, denied: "its owner has denied the cohort"));
        }
    }

    /// <summary>Requires approval of a question that fails a rule of level strict.</summary>
    /// <param name="question">The request.</param>
    /// <param name="rule">The rule that it fails. It names no row count, value or file.</param>
    public void RequireQuestion(OwnerRequest question, string rule)
    {
        string pending = $"{rule}. Or ask again once its owner has approved the question, with `demofl approve {question.Id}`";
        Refuse(RefusalOf(question, pending, denied: $"{rule}. Its owner has denied the question", rule));
    }

    /// <summary>Requires a further approval of a job, for a reason that only the owner may know.</summary>
    public void RequireFurther(OwnerRequest request) =>
        Refuse(RefusalOf(request, $"the job needs a further approval; {request.HowToApprove}", denied: "its owner has denied the job"));

    /// <summary>Requires approval of a changed set of sites.</summary>
    /// <param name="sites">The request; null if the set is adopted already.</param>
    /// <param name="ofQuestion">The refusal that the question meets even so, or null.</param>
    public void RequireSites(OwnerRequest? sites, string? ofQuestion)
    {
        const string Otherwise = "query exactly the same parties as before";
        string? ofSites = null;
        if (sites is not null)
        {
            string pending = $"the set of sites has changed; {Otherwise}, or {sites.HowToApprove}";
            ofSites = RefusalOf(sites, pending, denied: $"its owner has denied the changed set of sites; {Otherwise}");
        }

        Refuse(ofSites, ofQuestion);
    }

    /// <summary>Removes the approvals of all other sets of sites, so that a return to one needs a new approval.</summary>
    public void RetireSitesExcept(OwnerRequest adopted) =>
        source.Approvals.RemoveAll(request =>
            request is { Kind: RequestKind.Sites, State: RequestState.Approved } && request.Id != adopted.Id
        );

    /// <summary>Requires approval of the way in which a job reads the table. The owner gets both requests at once.</summary>
    /// <param name="reading">The request for the readings of columns that the owner has not accepted, or null.</param>
    /// <param name="filter">The filter of training or trees, or null.</param>
    /// <param name="describe">Describes a new filter for the owner.</param>
    public void RequireReading(OwnerRequest? reading, RowFilter? filter, Func<OwnerRequest, OwnerRequest> describe)
    {
        string? ofReading = null;
        if (reading is not null)
        {
            string pending = $"at level strict a schema's changed or regrouping reading of a column needs approval; {reading.HowToApprove}";
            ofReading = RefusalOf(reading, pending, denied: "its owner has denied the schema's reading of a column");
        }

        string? ofFilter = null;
        if (filter is not null && !source.IsOwnJob && filter.Text != source.Project?.Terms.Where)
        {
            var request = source.Project is { } project
                ? InProject(project, describe(RequestOf(filter)))
                : DescribedIfNew(RequestOf(filter), describe);
            ofFilter = RefusalOf(request, Unapproved(filter), denied: "its owner has denied the filter");
        }

        Refuse(ofReading, ofFilter);
    }

    /// <summary>Whether the request that a pinned reading rests on is still approved.</summary>
    public bool IsApproved(string id) => source.Approvals.StateOf(id) == RequestState.Approved && !IsOfOtherProject(id);

    /// <summary>Whether a request is about a project that this job is not in, and so says nothing about this job.</summary>
    public bool IsOfOtherProject(string id) =>
        id is not "" && id != source.Project?.Id && source.Approvals.Find(id)?.Kind == RequestKind.Project;

    /// <summary>The version of the table for which the owner has approved a plan; null without an approval.</summary>
    public string? ApprovedVersionOf(OwnerRequest plan)
    {
        if (source.Approvals.Find(plan) is not { State: RequestState.Approved } approved || approved.Terms != plan.Terms)
        {
            return null;
        }

        // The owner may have lowered the project's risk since the node joined the job.
        bool isWithdrawn = approved.PassedAt is { } risk && source.Project?.Accepts(risk) == false;
        return isWithdrawn ? null : approved.Version;
    }

    /// <summary>Whether the owner has approved a plan whose request mentioned its cohort flows.</summary>
    public bool CoversFlowsOf(OwnerRequest plan) =>
        source.Approvals.Find(plan) is { State: RequestState.Approved } approved && DisclosureKeys.MentionsFlows(approved);

    /// <summary>Approves a plan in place of the owner for as long as its project accepts its findings.</summary>
    /// <returns>Whether it has approved the plan now.</returns>
    public bool DecideByProject(OwnerRequest plan)
    {
        if (source.Project is not { } project)
        {
            return false;
        }

        var stored = source.Approvals.Find(plan);
        if (stored?.Covers(plan) == true)
        {
            if (stored is { State: RequestState.Approved, PassedAt: { } risk } && !project.Accepts(risk))
            {
                source.Approvals.Decide(stored, RequestState.Pending);
            }

            return false;
        }

        bool passes = stored?.State != RequestState.Denied && project.Passes(plan);
        if (passes)
        {
            source.Approvals.Pass(plan);
        }

        return passes;
    }

    /// <summary>Withdraws the approval of a plan that now reveals more than its owner was told.</summary>
    /// <returns>The refusal; null if the plan's project accepts the new findings.</returns>
    /// <exception cref="NoAnswerException">The job waits for the owner.</exception>
    public string? AskAgain(OwnerRequest plan, bool lacksSites = false)
    {
        string cause = lacksSites ? "without the missing sites" : "after other answers";
        string reason = source.Project is null ? $"{cause}, the plan needs approval again" : $"{cause}, the question reveals more";
        if (DecideByProject(plan))
        {
            return null;
        }

        source.Approvals.Submit(plan);
        string refusal = $"{reason}; {plan.HowToApprove}";
        return Await(plan, reason) ? throw new NoAnswerException(refusal) { Waits = true } : refusal;
    }

    private static OwnerRequest RequestOf(RowFilter filter) =>
        new(RequestKind.Filter, $"where: {filter.Text}\n", $"Training or trees on the rows where {filter.Text}");

    private static void Refuse(params string?[] refusals)
    {
        if (Array.Exists(refusals, refusal => refusal is not null))
        {
            throw new NoAnswerException(string.Join("; ", refusals.OfType<string>()));
        }
    }

    private OwnerRequest DescribedIfNew(OwnerRequest request, Func<OwnerRequest, OwnerRequest> describe) =>
        source.Approvals.Find(request) is null ? describe(request) : request;

    private OwnerRequest OfThisJob(OwnerRequest request) =>
        request with
        {
            Author = source.Author,
            Purpose = source.Purpose,
            Summary = source.HasTwoSites && request.Summary is { } summary ? TwoSites.AddTo(summary) : request.Summary,
        };

    /// <summary>A filter is rated on today's rows, and counts as a question, because whether it passes depends on them.</summary>
    private static OwnerRequest InProject(Analytics.Projects.ProjectConsent project, OwnerRequest filter)
    {
        project.ChargeQuestion($"{filter.Terms}{filter.Summary!.Persons}");
        return filter with { PassesAt = filter.Summary.Worst.Risk };
    }

    private string? RefusalOf(OwnerRequest request, string pending, string denied, string? rule = null)
    {
        // The owner's own denial holds in a project too.
        if (source.Project is { } project && source.Approvals.Find(request)?.State != RequestState.Denied && project.Passes(request))
        {
            return null;
        }

        switch (source.Approvals.Submit(OfThisJob(request)))
        {
            case RequestState.Approved:
                return null;
            case RequestState.Denied:
                return DenialNote.AddTo(denied, source.Approvals.NoteOf(request));
            default:
                Await(request, rule ?? $"the request is about {request.Subject}");
                return pending;
        }
    }

    /// <summary>Returns whether the job waits for a pending request.</summary>
    private bool Await(OwnerRequest request, string reason)
    {
        source.Await?.Invoke(new PendingDecision(source.Approvals, request, reason + source.Project?.EarlierQuestionsOf(request)));
        return source.Await is not null;
    }
}
