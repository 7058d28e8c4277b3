using DemoFl.Analytics.Disclosure;
using DemoFl.Privacy;

namespace DemoFl.Analytics.Plans;

/// <summary>
/// Chooses the findings that a project's owner must decide on. She is not asked again about the same persons and columns, nor about a
/// finding that the other sites' rows may yet rule out. Outside a project, she decides on every plan, and is told every finding.
/// </summary>
internal sealed class ProjectFindings(PlanOffer offer, OwnerTableSource source)
{
    /// <summary>The sentence of a request whose findings have <see cref="DisclosureFinding.Covers"/>.</summary>
    public const string Reach = "Approval also covers the project's later questions with the same persons and columns, or formula.";

    /// <summary>Whether a finding that depends on the other sites waits for their total. At a medium risk, it passes anyway.</summary>
    public bool AwaitsTotals => source.Project?.Scope?.Risk == Risk.Low;

    private HashSet<string> Accepted => field ??= ReadAccepted();

    /// <summary>Whether a round of the question judges every one of these findings, before anything is revealed.</summary>
    public bool AreDeferred(DisclosureFinding[] findings) =>
        AwaitsTotals && Array.TrueForAll(findings, found => found.Pairs is not [] || found.Kind == FindingKind.OwnEstimate);

    /// <summary>The findings that no approval in the project covers. None covers an analyst's aim at a person.</summary>
    public DisclosureFinding[] Unaccepted(IEnumerable<DisclosureFinding> findings)
    {
        return [.. findings.Where(found => offer.Plan.Project is null || !IsAccepted(found))];

        bool IsAccepted(DisclosureFinding found) =>
            found is { Covers: not [], Kind: not (FindingKind.SinglePerson or FindingKind.PersonalCondition) }
            && Accepted.IsSupersetOf(found.Covers);
    }

    /// <summary>The keys that an approval of these findings adds for later questions.</summary>
    public string[] CoversOf(DisclosureFinding[] findings) =>
        offer.Plan.Project is null ? [] : [.. findings.SelectMany(found => found.Covers).Distinct()];

    /// <summary>This site's part of <see cref="PooledDifferences"/>. Rows that cannot be read hide nobody.</summary>
    public long[] CountDifferences(ulong[] pairs, CancellationToken cancellation)
    {
        try
        {
            var questions = offer.Own.Select(planned => (planned.Name, offer.Plan.QuestionOf(planned))).ToArray();
            var preview = questions is [] ? null : new DisclosurePreview(source, questions, cancellation);
            return preview?.CountDifferences(pairs) ?? new long[pairs.Length];
        }
        catch (Exception e) when (DisclosurePreview.IsFailure(e))
        {
            return new long[pairs.Length];
        }
    }

    private HashSet<string> ReadAccepted()
    {
        var approved = source.Project?.ApprovedPlans() ?? [];
        var ofProject = approved.Where(plan => StudyPlan.Find(plan.Terms)?.Project == offer.Plan.Project);
        return [.. ofProject.SelectMany(plan => plan.Disclosures ?? [])];
    }
}
