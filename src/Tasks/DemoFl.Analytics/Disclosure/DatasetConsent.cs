using DemoFl.Analytics.Projects;
using DemoFl.Consent;
using DemoFl.Learning;
using DemoFl.Tables;

namespace DemoFl.Analytics.Disclosure;

/// <summary>
/// Puts the asks that arise in a round to the job's <see cref="Gate"/>, and words its verdict for the analyst. Each <c>Require</c> method
/// returns under a grant, and otherwise throws a <see cref="NoAnswerException"/> that says nothing further about the rows.
/// </summary>
internal sealed class DatasetConsent(OwnerTableSource source)
{
    public const string Withdrawn = "its owner has withdrawn an approval that the job needs";

    private Gate Gate => source.Gate;

    /// <summary>The ask for a filter of training or trees, without its rating.</summary>
    public static Ask FilterAsk(string filter) =>
        new(AskKind.Filter, $"where: {filter}\n", $"Training or trees on the rows where {filter}");

    /// <summary>The refusal of a filter that waits for approval.</summary>
    public static string Unapproved(RowFilter filter) =>
        $"at level strict a filter needs approval, and must not single out rows; {AskOf(filter).HowToApprove}";

    /// <summary>Requires approval of the filters and derived columns of a question at level strict.</summary>
    public void RequireCohort(string terms, Func<Ask, Ask> describe)
    {
        if (source.KeepsBook)
        {
            var ask = DescribedIfNew(Ask.OfCohort(terms), describe);
            string pending = $"at level strict its owner must approve the cohort; {ask.HowToApprove}";
            Require(new Worded(SectionOf(ask), pending, "its owner has denied the cohort"));
        }
    }

    /// <summary>Requires approval of a question that fails a rule of level strict.</summary>
    /// <param name="question">The ask.</param>
    /// <param name="rule">The rule that it fails. It names no row count, value or file.</param>
    public void RequireQuestion(Ask question, string rule)
    {
        string pending = $"{rule}. Or ask again once its owner has approved the question, with `demofl approve {question.Id}`";
        Require(new Worded(SectionOf(question, rule), pending, $"{rule}. Its owner has denied the question"));
    }

    /// <summary>Requires approval of a finding about training. A job in a queue waits for the owner, and any other fails.</summary>
    /// <inheritdoc cref="RequireQuestion" path="/param"/>
    public void Await(Ask question, string rule)
    {
        var section = SectionOf(question, rule) with { IsAwaited = Gate.Job is { Number: > 0 } };
        string pending = $"{rule}. Or ask again once its owner has approved that, with `demofl approve {question.Id}`";
        Require(new Worded(section, pending, $"{rule}. Its owner has denied that"));
    }

    /// <summary>The same for a finding that only the owner may know.</summary>
    public void AwaitFurther(Ask ask)
    {
        var section = SectionOf(ask) with { IsAwaited = Gate.Job is { Number: > 0 }, Cause = "" };
        Require(new Worded(section, $"the job needs a further approval; {ask.HowToApprove}", "its owner has denied the job"));
    }

    /// <summary>Requires a further approval of a job, for a reason that only the owner may know.</summary>
    /// <param name="ask">The ask.</param>
    /// <param name="isOutdated">See <see cref="Section.IsOutdated"/>.</param>
    /// <param name="repeats">See <see cref="Section.Repeats"/>.</param>
    public void RequireFurther(Ask ask, Func<bool>? isOutdated = null, string[]? repeats = null)
    {
        var section = SectionOf(ask) with { IsOutdated = isOutdated, Repeats = repeats ?? [] };
        Require(new Worded(section, $"the job needs a further approval; {ask.HowToApprove}", "its owner has denied the job"));
    }

    /// <summary>
    /// Puts findings to the gate again that an earlier job has had approved. This job passes a check only because that one has answered,
    /// so it needs the same approvals.
    /// </summary>
    /// <param name="ids">Their IDs. One that the owner has never approved is skipped.</param>
    /// <param name="waitsInQueue">Whether a job in a queue waits for a revoked one, even if it does not wait for other requests.</param>
    /// <param name="isOutdated">See <see cref="Section.IsOutdated"/>.</param>
    public void RequireEarlier(IEnumerable<string> ids, bool waitsInQueue = false, Func<bool>? isOutdated = null)
    {
        bool waits = Gate.Job is { WaitsInRounds: true } || (waitsInQueue && Gate.Job is { Number: > 0 });
        var asks = ids.Distinct().Select(id => Gate.OnceApproved(source.Place, id)).OfType<Ask>();
        Require([.. asks.Select(WordsOf)]);

        Worded WordsOf(Ask ask)
        {
            var section = new Section(source.Place, ask)
            {
                IsAwaited = waits,
                IsOutdated = isOutdated,
                Cause = ", which she has revoked",
            };
            return new Worded(section, $"{Withdrawn}; {ask.HowToApprove}", Withdrawn);
        }
    }

    /// <summary>Requires approval of a changed set of sites.</summary>
    /// <param name="sites">The ask; null if the set is adopted already.</param>
    /// <param name="ofQuestion">The refusal that the question meets even so, or null.</param>
    public void RequireSites(Ask? sites, string? ofQuestion)
    {
        const string Otherwise = "query exactly the same parties as before";
        List<string> refusals = [];
        if (sites is not null)
        {
            string pending = $"the set of sites has changed; {Otherwise}, or {sites.HowToApprove}";
            refusals = RefusalsOf(new Worded(SectionOf(sites), pending, $"its owner has denied the changed set of sites; {Otherwise}"));
        }

        Refuse(ofQuestion is null ? refusals : [.. refusals, ofQuestion]);
    }

    /// <summary>Removes the approvals of all other sets of sites, so that a return to one needs a new approval.</summary>
    public void RetireSitesExcept(Ask adopted)
    {
        Gate.Forget(source.Place, other => IsApprovedSet(other) && other.Ask.Id != adopted.Id);

        static bool IsApprovedSet(Decision decision) => decision is { Ask.Kind: AskKind.Sites, State: RequestState.Approved };
    }

    /// <summary>Requires approval of the way in which a job reads the table.</summary>
    /// <param name="reading">The ask for the readings of columns that the owner has not accepted, or null.</param>
    /// <param name="filter">The filter of training or trees, or null.</param>
    /// <param name="describe">Describes a new filter for the owner.</param>
    public void RequireReading(Ask? reading, RowFilter? filter, Func<Ask, Ask> describe)
    {
        List<Worded> asks = [];
        if (reading is not null)
        {
            string pending = $"at level strict a schema's changed or regrouping reading of a column needs approval; {reading.HowToApprove}";
            asks.Add(new Worded(SectionOf(reading), pending, "its owner has denied the schema's reading of a column"));
        }

        if (filter is not null && !source.IsOwnJob && filter.Text != source.Project?.Terms.Where)
        {
            var ask = source.Project is { } project ? InProject(project, describe(AskOf(filter))) : DescribedIfNew(AskOf(filter), describe);
            asks.Add(new Worded(SectionOf(ask), Unapproved(filter), "its owner has denied the filter"));
        }

        Require([.. asks]);
    }

    /// <summary>Whether the ask that a pinned reading rests on is still approved.</summary>
    public bool IsApproved(string id)
    {
        if (id == source.Project?.Id)
        {
            return source.Project.Scope is not null;
        }

        return Gate.GrantOf(source.Place, id) is not null && !IsOfOtherProject(id);
    }

    /// <summary>The version of the data that was last put to the owner under an ID; null if it was never asked.</summary>
    public string? VersionOf(string id) => Gate.LastDecision(source.Place, id)?.Ask.Version;

    public bool IsRevoked(string id) => Gate.LastDecision(source.Place, id) is { IsRevoked: true };

    /// <summary>Whether an ID is that of a project which this job is not in, and so says nothing about this job.</summary>
    public bool IsOfOtherProject(string id)
    {
        bool isOfOtherAsk = id is not "" && id != source.Project?.Id;
        return isOfOtherAsk && OwnedProject.Find(source.Place, id) is not null;
    }

    /// <summary>The plan as the owner has approved it, with the version of the table; null without an approval.</summary>
    public Ask? ApprovedOf(Ask plan)
    {
        var approved = Gate.GrantOf(source.Place, plan.Id)?.Ask;
        return approved?.Terms == plan.Terms ? approved : null;
    }

    /// <summary>Asks again about a plan that now reveals more than its owner was told.</summary>
    /// <param name="plan">The request with the further findings.</param>
    /// <param name="cause">Begins the analyst's reason, as "after other answers" does.</param>
    /// <returns>The refusal; null if the plan's project accepts the new findings.</returns>
    /// <exception cref="NoAnswerException">The job waits for the owner.</exception>
    public string? AskAgain(Ask plan, string cause)
    {
        string reason = source.Project is null ? $"{cause}, the plan needs approval again" : $"{cause}, the question reveals more";
        var section = SectionOf(plan, reason) with { Ask = plan };
        if (Gate.DecideInRound(section).Blocking is not { } objection)
        {
            return null;
        }

        string refusal = $"{reason}; {plan.HowToApprove}";
        return section.IsAwaited && !objection.IsDenial ? throw new NoAnswerException(refusal) { Waits = true } : refusal;
    }

    private static Ask AskOf(RowFilter filter) => FilterAsk(filter.Text);

    /// <summary>A filter is rated on today's rows, and counts as a question, because whether it passes depends on them.</summary>
    private static Ask InProject(ProjectGrant project, Ask filter)
    {
        project.ChargeQuestion($"{filter.Terms}{filter.Summary!.Persons}");
        return filter with { PassesAt = filter.Summary.Worst.Risk };
    }

    private static void Refuse(List<string> refusals)
    {
        if (refusals is not [])
        {
            throw new NoAnswerException(string.Join("; ", refusals));
        }
    }

    private void Require(params Worded[] asks) => Refuse(RefusalsOf(asks));

    private List<string> RefusalsOf(params Worded[] asks)
    {
        List<string> refusals = [];
        foreach (var objection in Gate.DecideInRound(Array.ConvertAll(asks, ask => ask.Section)).Objections)
        {
            var words = asks.First(ask => ask.Section == objection.Section);
            refusals.Add(objection.IsDenial ? objection.WithNote(words.Denied) : words.Pending);
        }

        return refusals;
    }

    private Ask DescribedIfNew(Ask ask, Func<Ask, Ask> describe) =>
        Gate.LastDecision(source.Place, ask.Id) is null or { IsOver: true } ? describe(ask) : ask;

    private Section SectionOf(Ask ask, string? rule = null) =>
        new(source.Place, Gate.Stamped(ask))
        {
            IsAwaited = Gate.Job is { WaitsInRounds: true },
            Cause = CauseOf(ask, rule) + ProjectRows.EarlierQuestionsOf(source, ask),
        };

    /// <summary>The analyst's reason for a wait. She knows that she has asked a question, and only the owner may know more.</summary>
    private static string CauseOf(Ask ask, string? rule)
    {
        if (rule is not null)
        {
            return $": {rule}";
        }

        return ask.Noun == AskKind.Question ? "" : $": the request is about {ask.Subject}";
    }

    /// <summary>A section, with the refusals for the analyst while it is pending and once it is denied.</summary>
    private sealed record Worded(Section Section, string Pending, string Denied);
}
