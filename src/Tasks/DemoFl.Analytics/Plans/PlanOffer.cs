using DemoFl.Consent;
using DemoFl.Protocol;

namespace DemoFl.Analytics.Plans;

/// <summary>The plan that a job has announced, as one site sees it.</summary>
/// <param name="Plan">The plan.</param>
/// <param name="Site">The node's own name.</param>
internal sealed record PlanOffer(StudyPlan Plan, string Site)
{
    /// <summary>False if the owner has consented to the plan's questions in another way.</summary>
    public bool NeedsApproval { get; init; } = true;

    /// <summary>Whether the owner's roster lists this name with this id. Without a roster, each party vouches for its own name.</summary>
    public Func<string, NodeId, bool> IsListed { get; init; } = (_, _) => true;

    /// <summary>The owner's request, without the version and details.</summary>
    public Ask Request => new(AskKind.Plan, (Announced ?? Plan).Text, PlanWords.Title(Announced ?? Plan));

    /// <summary>The plan that the owner decides on, once <see cref="Plan"/> has only the sites that have settled; otherwise null.</summary>
    public StudyPlan? Announced { get; init; }

    /// <summary>Whether the sites of the sums are not known yet.</summary>
    public bool IsSettling => Plan.MaySettle && Announced is null;

    /// <summary>The announced sites that the plan has settled without.</summary>
    public string[] Missing => [.. (Announced ?? Plan).Sites.Except(Plan.Sites)];

    /// <summary>The questions that cover this site's rows.</summary>
    public IEnumerable<PlannedQuestion> Own => Plan.Questions.Where(question => Plan.Asks(question, Site));

    /// <summary>Why the site would neither ask its owner nor answer, whatever its table holds; or null.</summary>
    /// <param name="fewestSites">The job's k-min, which the node has compared with its floors.</param>
    /// <param name="minRows">The owner's minimum row count.</param>
    public string? Objection(int fewestSites, int minRows)
    {
        if (Plan.MinRows < minRows)
        {
            return $"the plan's min-rows is {Plan.MinRows}, and this owner's minimum is {minRows}; set min-rows: {minRows}";
        }

        if (Plan.Sites is [])
        {
            return NeedsApproval ? "an owner approves a plan only for named sites; set sites in the plan" : null;
        }

        if (!Plan.Sites.Contains(Site))
        {
            return "it is not among the plan's sites";
        }

        if (Own.FirstOrDefault(question => question.Sites.Length < fewestSites) is { } small)
        {
            return $"the plan's question '{small.Name}' has fewer sites than the job's k-min of {fewestSites}";
        }

        return Plan.MinSites < fewestSites ? "the plan's k-min is below that of its job" : null;
    }
}
