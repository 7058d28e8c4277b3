using System.Text;
using System.Text.Json;
using DemoFl.Analytics.Studies;
using DemoFl.Learning;
using DemoFl.Privacy;
using DemoFl.Tables;

namespace DemoFl.Analytics.Plans;

/// <summary>
/// Evaluates a plan on an owner's table, and writes the request that the owner decides on. Nothing of it leaves the site.
/// </summary>
internal sealed class PlanReview(PlanOffer offer, OwnerTableSource source, CancellationToken cancellation)
{
    private readonly StudyPlan _plan = offer.Plan;

    /// <summary>The request for the table as it is now. If the owner has approved a similar plan, it has only what is new.</summary>
    public OwnerRequest ToRequest()
    {
        var version = TableVersion.Of(offer, source, cancellation);
        var known = source.Approvals.Find(offer.Request);
        if (known?.Version == version.Digest)
        {
            return WithNewDisclosures(known, version) ?? known;
        }

        var earlier = SketchOfApproval(known) is "" ? source.Approvals.OfKind(RequestKind.Plan).LastOrDefault(IsAmended) : known;
        string[] lines =
        [
            .. earlier is null ? Whole(version) : Changes(version, earlier),
            .. Section("Your table does not fit, so the questions that use these columns will fail:", version.Problems),
        ];
        return offer.Request with
        {
            Version = version.Digest,
            Author = source.Author,
            Details = Array.ConvertAll(lines, TextTable.Printable),
            Disclosures = Disclosures(offer, version, skipsAnswered: true),
            Sketch = version.Sketch,
            ApprovedSketch = SketchOfApproval(known),
        };
    }

    /// <summary>The request again if the plan now reveals more than its owner was told; otherwise null.</summary>
    public OwnerRequest? RevealsMore() =>
        TableVersion.Of(offer, source, cancellation) is var version
        && source.Approvals.Find(offer.Request) is { } known
        && known.Version == version.Digest
            ? WithNewDisclosures(known, version)
            : null;

    private OwnerRequest? WithNewDisclosures(OwnerRequest known, TableVersion version)
    {
        string[] added = [.. Disclosures(offer, version, skipsAnswered: true).Except(known.Disclosures ?? [])];
        var lines = StoredPlanDetails.WithoutHarmless(known).Concat(Section("New, after other answers:", added));
        return added is []
            ? null
            : known with
            {
                Details = [.. lines.Select(TextTable.Printable)],
                Disclosures = [.. known.Disclosures ?? [], .. added],
            };
    }

    /// <summary>The sketch of the table for which a request was last approved; empty if it never was, or is denied.</summary>
    private static string SketchOfApproval(OwnerRequest? request) =>
        request?.State switch
        {
            RequestState.Approved => request.Sketch,
            RequestState.Pending => request.ApprovedSketch,
            _ => null,
        } ?? "";

    private static string[] Section(string heading, IEnumerable<string> lines) =>
        lines.Select(line => $"  {line}").ToArray() is { Length: > 0 } indented ? [heading, .. indented] : [];

    private static TableSchema SchemaOf(StudyPlan plan) => TableSchema.Parse(Encoding.UTF8.GetBytes(plan.Schema));

    private static string NotesOf(StudyPlan plan) => JsonSerializer.Serialize(plan.Notes, StudyJson.Default.ColumnNotesArray);

    /// <summary>Whether a request is for an approved plan with the same purpose, or with one of the same questions.</summary>
    private bool IsAmended(OwnerRequest request) =>
        SketchOfApproval(request) is not ""
        && StudyPlan.Find(request.Terms) is { } other
        && (
            (other.Purpose is not "" && other.Purpose == _plan.Purpose)
            || other.Questions.Select(PlanWords.Of).Intersect(_plan.Questions.Select(PlanWords.Of)).Any()
        );

    private string[] Whole(TableVersion version) =>
        [
            .. Section("Questions:", _plan.Questions.Select(PlanWords.Of)),
            .. Section("The schema reads your columns like this:", Readings(_plan, version)),
            .. Section(
                $"The answers are exact, and cells under {_plan.MinRows} {(version.HasRepeats ? "persons" : "rows")} are suppressed:",
                PlanWords.Results(offer.Own)
            ),
            "Every site of the plan receives the sums of all questions. Any analyst can run it again until you revoke your approval.",
            .. Section("Together, and with your earlier answers:", Disclosures(offer, version).DefaultIfEmpty(StoredPlanDetails.Harmless)),
        ];

    private string[] Changes(TableVersion version, OwnerRequest earlier)
    {
        var before = offer with { Plan = StudyPlan.Find(earlier.Terms)! };
        var (old, now) = (before.Plan.Questions.Select(PlanWords.Of).ToArray(), _plan.Questions.Select(PlanWords.Of).ToArray());
        var versionBefore = earlier.Terms == _plan.Text ? version : TableVersion.Of(before, source, cancellation);
        long rows = versionBefore.RowsChangedSince(SketchOfApproval(earlier));
        string?[] summary =
        [
            earlier.Terms == _plan.Text
                ? "You have approved this plan for another version of your table."
                : $"This amends the plan {earlier.Id}, which you have approved. "
                    + $"Unchanged: {PlanWords.Count(now.Intersect(old).Count(), "question")}.",
            rows > 0 ? $"Your table differs from the approved version in at least {PlanWords.Count(rows, "row")}." : null,
            rows > 0 && rows < _plan.MinRows ? "Comparing the new answers with the earlier ones can reveal those rows." : null,
            rows >= _plan.MinRows && version.HasRepeats ? "If those rows are of only a few persons, the answers can reveal them." : null,
            before.Plan.Purpose != _plan.Purpose ? $"The purpose was: {before.Plan.Purpose}" : null,
            before.Plan.MinRows != _plan.MinRows ? $"min-rows was {before.Plan.MinRows}, and is now {_plan.MinRows}." : null,
            before.Plan.MinSites != _plan.MinSites ? $"k-min was {before.Plan.MinSites}, and is now {_plan.MinSites}." : null,
            before.Plan.Schema != _plan.Schema ? "The schema has changed." : null,
            NotesOf(before.Plan) != NotesOf(_plan) ? "The schema's labels or orders of categories have changed." : null,
        ];
        string[] known = rows > 0 ? [] : [.. Disclosures(before, versionBefore).Intersect(earlier.Disclosures ?? [])];
        return
        [
            .. summary.OfType<string>(),
            .. Section("Questions that are new or changed:", now.Except(old)),
            .. Section("Questions that these replace, or that are dropped:", old.Except(now)),
            .. Section(
                "The schema now reads your columns like this:",
                Readings(_plan, version).Except(Readings(before.Plan, versionBefore))
            ),
            .. Section("New kinds of exact answer:", PlanWords.Results(offer.Own).Except(PlanWords.Results(before.Own))),
            .. Section("Together, and with your earlier answers:", Disclosures(offer, version).Except(known)),
        ];
    }

    private string[] Readings(StudyPlan plan, TableVersion version) =>
        OrProblem(() => ColumnReadings.Describe(source, SchemaOf(plan), version.Fields));

    /// <summary>A question that cannot be read will reveal nothing, and must not hide what the others do.</summary>
    private string[] Disclosures(PlanOffer of, TableVersion version, bool skipsAnswered = false)
    {
        var readable = of.Own.ToArray();
        if (version.Problems is not [])
        {
            readable = Array.FindAll(readable, question =>
                TableVersion.Of(of with { Plan = of.Plan with { Questions = [question] } }, source, cancellation).Problems is []
            );
        }

        return
        [
            .. OrProblem(() =>
                DisclosurePreview.Of(source, [.. readable.Select(q => (q.Name, of.Plan.QuestionOf(q)))], cancellation, skipsAnswered)
            ),
            .. PlanWords.SiteDifferences(of),
        ];
    }

    private static string[] OrProblem(Func<string[]> describe)
    {
        try
        {
            return describe();
        }
        catch (Exception e) when (e is NoAnswerException || TableVersion.IsUnreadable(e))
        {
            return [$"This could not be determined: {e.Message.ReplaceLineEndings(" ")}"];
        }
    }
}
