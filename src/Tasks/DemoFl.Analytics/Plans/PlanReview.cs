using System.Text;
using System.Text.Json;
using DemoFl.Analytics.Disclosure;
using DemoFl.Analytics.Studies;
using DemoFl.Consent;
using DemoFl.Privacy;
using DemoFl.Tables;

namespace DemoFl.Analytics.Plans;

/// <summary>
/// Evaluates a plan on an owner's table, and writes the request that the owner decides on. Nothing of it leaves the site.
/// </summary>
internal sealed class PlanReview(PlanOffer offer, OwnerTableSource source, CancellationToken cancellation)
{
    private readonly StudyPlan _plan = offer.Plan;
    private readonly ProjectFindings _project = new(offer, source);

    /// <summary>The pairs of groups whose total hides their difference; null before the sites have counted.</summary>
    public ulong[]? HiddenPairs { get; init; }

    /// <summary>The pairs that <see cref="RevealsMore"/> has left for that count; null if it has not found the approved table.</summary>
    public ulong[]? OpenPairs { get; private set; }

    private bool HasFlows => offer.Own.Any(question => _plan.QuestionOf(question).Where is not null);

    private Decision? Known => Gate.LastDecision(source.Place, offer.Request.Id);

    /// <summary>The request for the table as it is now. If the owner has approved a similar plan, it has only what is new.</summary>
    public Ask ToRequest()
    {
        var version = TableVersion.Of(offer, source, cancellation);
        var known = Known;
        if (known is { IsOver: false } and not { State: RequestState.Pending, Ask.Summary: null } && known.Ask.Version == version.Digest)
        {
            return WithNewDisclosures(known, version) ?? known.Ask;
        }

        var earlier = SketchOfApproval(known) is "" ? FindAmended() : known;
        var evaluation = Evaluate(offer, version);
        var (readings, doubtful) = Readings(_plan, version);
        var findings = _project.Unaccepted(WithReadings(evaluation.Findings, doubtful));
        var unanswered = _project.Unaccepted(Unanswered(evaluation, version));
        if (_project.AreDeferred(findings))
        {
            findings = [];
            unanswered = [];
        }

        string[] covers = _project.CoversOf(findings);
        string[] failures = evaluation.LikelyFailures();
        string[] lines =
        [
            .. Section("Your table does not fit, so the questions that use these columns will fail:", version.Problems),
            .. Section("Likely to fail, if the other sites' data resembles yours:", failures),
        ];
        if (earlier is null)
        {
            lines = [.. FindingWords.Sections(findings), .. lines, .. Whole(version, readings)];
        }
        else
        {
            var amended = AmendedBy(earlier, version);
            if (amended.ChangedRows > 0 && amended.ChangedRows < _plan.MinRows)
            {
                findings =
                [
                    .. findings.Where(found => found.Kind != FindingKind.CloseCohort),
                    new(FindingKind.ChangedRows, ["the answers for the approved version"], [], (int)amended.ChangedRows),
                ];
            }

            lines = [.. Changes(version, amended, findings, readings), .. lines];
        }

        bool knowsOfFlows = earlier is { State: RequestState.Approved } && DisclosureKeys.MentionsFlows(earlier.Ask);
        if (HasFlows && !knowsOfFlows)
        {
            lines = [.. lines, PlanWords.Flows];
        }

        if (_plan.MaySettle)
        {
            lines = [.. lines, SmallTable.Notice("table", _plan.MinRows, _plan.MinSites)];
        }

        int failing = failures.Length + evaluation.Unreadable;
        string[] also =
        [
            FindingWords.Others(findings),
            failing == 0 ? "" : $"{PlanWords.Count(failing, "question")} will probably fail.",
            earlier is null ? "" : "You approved an earlier version.",
            covers is [] ? "" : ProjectFindings.Reach,
            UsesKeptColumns(version) ? "It uses columns that the project's code has computed, which can hold any value." : "",
        ];
        var summary = new RequestSummary(FindingWords.Worst(findings) ?? FindingWords.None, evaluation.Persons, evaluation.Columns)
        {
            Answers = Recipients(),
            Also = string.Join(' ', also.Where(sentence => sentence is not "")),
        };
        string[] disclosures = [.. DisclosureFinding.KeysOf(unanswered), .. covers];
        return offer.Request with
        {
            Version = version.Digest,
            Author = source.Author,
            Details = Array.ConvertAll(lines, TextTable.Printable),
            Purpose = _plan.Purpose,
            Summary = offer.Own.Any(question => question.Sites.Length == TwoSites.Count) ? TwoSites.AddTo(summary) : summary,
            Disclosures = HasFlows ? [.. disclosures, DisclosureKeys.CohortFlows] : disclosures,
            Sketch = version.Sketch,
            ApprovedSketch = SketchOfApproval(known),
            PassesAt = FindingWords.RiskUnasked(findings),
            Concerns = _plan.Project is null ? null : FindingWords.Concerns(findings),
        };
    }

    /// <summary>The request again if the plan now reveals more than its owner was told; otherwise null.</summary>
    public Ask? RevealsMore() =>
        TableVersion.Of(offer, source, cancellation) is var version && Known is { } known && known.Ask.Version == version.Digest
            ? WithNewDisclosures(known, version)
            : null;

    /// <summary>
    /// The request again if it did not say that an estimate may be the site's own; otherwise null. An approval from before requests said
    /// so holds as long as enough sites inform every estimate.
    /// </summary>
    public Ask? WithOwnEstimates() =>
        Known is { } known ? WithNewDisclosures(known, TableVersion.Of(offer, source, cancellation), ofOwnEstimates: true) : null;

    /// <summary>
    /// The request again if a project's owner was not told that a question's figures may be the site's own; otherwise null. Outside a
    /// project she has decided on every question.
    /// </summary>
    public Ask? WithFewSites(PlannedQuestion planned, string[] covers)
    {
        if (_plan.Project is null || Known is not { } decision)
        {
            return null;
        }

        var finding = PlanWords.FewSites(_plan, planned, covers);
        var evaluation = Evaluate(offer, TableVersion.Of(offer, source, cancellation));
        var ofGroups = evaluation.Findings.Where(found => found.Kind == FindingKind.OwnGroup);
        bool isTold = ofGroups.Any(found => found.Sources.SequenceEqual(finding.Sources));
        return isTold ? null : WithAdded(decision, evaluation, Untold([finding], decision.Ask), ProjectFindings.Reach);
    }

    private Ask? WithNewDisclosures(Decision decision, TableVersion version, bool ofOwnEstimates = false)
    {
        var known = decision.Ask;
        OpenPairs = [];
        bool judgesTotals = !ofOwnEstimates && _project.AwaitsTotals;
        var evaluation = Evaluate(offer, version, skipsAnswered: !judgesTotals);
        var findings = judgesTotals ? AfterTotals(evaluation, version, known) : evaluation.Findings;
        var relevant = Array.FindAll(findings, found => (found.Kind == FindingKind.OwnEstimate) == ofOwnEstimates);
        if (!DisclosureKeys.MentionsFlows(known))
        {
            // Under such an approval, the site withholds its flows.
            relevant = Array.FindAll(relevant, found => found.Kind != FindingKind.CloseFlows);
        }

        if (offer.IsSettling)
        {
            // The sites are compared again once they have settled, and may then be a known set.
            relevant = Array.FindAll(relevant, found => found.Kind != FindingKind.ChangedSites);
        }

        return WithAdded(
            decision,
            evaluation,
            Untold(relevant, known),
            ofOwnEstimates ? "Too few sites inform one of its estimates." : null
        );
    }

    /// <summary>The request with further findings; null if there are none. A remark replaces the sentence on their cause.</summary>
    private Ask? WithAdded(Decision decision, PlanEvaluation evaluation, DisclosureFinding[] added, string? remark)
    {
        var known = decision.Ask;
        if (FindingWords.Worst(added) is not { } worst)
        {
            return null;
        }

        var summary = known.Summary
            ?? new RequestSummary(FindingWords.Worst(evaluation.Findings) ?? worst, evaluation.Persons, evaluation.Columns);
        bool isWorse = worst.Risk == Risk.High || summary.Worst.Risk is Risk.Low or Risk.Medium;
        var lines = StoredPlanDetails.With(known, added);
        string[] covers = _project.CoversOf(added);
        return known with
        {
            Purpose = _plan.Purpose,
            Summary = summary with
            {
                Worst = isWorse ? worst : summary.Worst,
                Answers = _plan.MaySettle ? Recipients() : summary.Answers,
                Also = remark ?? CauseOfNewFindings(known.Noun, added, covers),
            },
            Details = [.. lines.Select(TextTable.Printable)],
            Disclosures = [.. known.Disclosures ?? [], .. DisclosureFinding.KeysOf(added), .. covers],
            PassesAt = decision.State == RequestState.Approved ? FindingWords.RiskUnasked(added) : null,
            Concerns = _plan.Project is null ? null : FindingWords.Concerns(added),
        };
    }

    private DisclosureFinding[] Untold(IEnumerable<DisclosureFinding> findings, Ask known) =>
        _project.Unaccepted(findings.Where(found => found.Key is { } key && known.Disclosures?.Contains(key) != true));

    /// <summary>The findings of the questions that have not been answered.</summary>
    private DisclosureFinding[] Unanswered(PlanEvaluation whole, TableVersion version) =>
        whole.Unanswered ?? Evaluate(offer, version, skipsAnswered: true).Findings;

    /// <summary>
    /// The same, with only those small differences that the total does not hide. A repeated question's count too, because the table may
    /// have changed, and its request has deferred them.
    /// </summary>
    private DisclosureFinding[] AfterTotals(PlanEvaluation whole, TableVersion version, Ask known)
    {
        var others = Unanswered(whole, version).Where(found => found.Pairs is []);
        var differences = Untold(whole.Findings.Where(found => found.Pairs is not []), known);
        if (HiddenPairs?.ToHashSet() is not { } hidden)
        {
            OpenPairs = [.. differences.SelectMany(found => found.Pairs)];
            return [.. others];
        }

        return [.. others, .. differences.Where(found => !hidden.IsSupersetOf(found.Pairs))];
    }

    private bool UsesKeptColumns(TableVersion version)
    {
        var fields = SchemaOf(_plan).Fields;
        return version.Fields.Any(field => fields[field].KeptBy is not null);
    }

    private string Recipients()
    {
        string quantifier = offer switch
        {
            { IsSettling: true } => "up to",
            { Missing: not [] } => "the remaining",
            _ => "all",
        };
        string readers = _plan.Project is null ? "The analyst, the server's users" : "The project's analysts, administrators";
        return $"{readers} and {quantifier} {_plan.Sites.Length} sites get exact totals "
            + $"for {PlanWords.Count(offer.Own.Count(), "question")}.";
    }

    private string CauseOfNewFindings(string noun, DisclosureFinding[] added, string[] covers)
    {
        string cause = $"After other answers, this {noun} reveals more than before.";
        if (HiddenPairs is not null && Array.TrueForAll(added, found => found.Pairs is not []))
        {
            cause = $"All sites together have fewer than {_plan.MinRows} such persons.";
        }
        else if (offer.Missing is [_, ..] missing)
        {
            cause = $"Without {RequestWords.List(missing, words: 4)}, this {noun} reveals more than before.";
        }

        return covers is [] ? cause : $"{cause} {ProjectFindings.Reach}";
    }

    /// <summary>A doubtful reading can make a value missing or rare, so neither then counts as chance.</summary>
    private static DisclosureFinding[] WithReadings(DisclosureFinding[] findings, string[] doubtful) =>
        doubtful is []
            ? findings
            :
            [
                .. findings.Select(found => found.Rows is [] ? found : found with { Kind = FindingKind.SinglePerson }),
                new(FindingKind.DoubtfulReading, ["the schema"], doubtful),
            ];

    /// <summary>The sketch of the table for which a request was last approved; empty if it never was, or is denied.</summary>
    private static string SketchOfApproval(Decision? request) =>
        request?.State switch
        {
            RequestState.Approved => request.Ask.Sketch,
            RequestState.Pending or RequestState.Withdrawn => request.Ask.ApprovedSketch,
            _ => null,
        } ?? "";

    private static string[] Section(string heading, IEnumerable<string> lines) =>
        lines.Select(line => $"  {line}").ToArray() is { Length: > 0 } indented ? [heading, .. indented] : [];

    private static TableSchema SchemaOf(StudyPlan plan) => TableSchema.Parse(Encoding.UTF8.GetBytes(plan.Schema));

    private static string NotesOf(StudyPlan plan) => JsonSerializer.Serialize(plan.Notes, StudyJson.Default.ColumnNotesArray);

    /// <summary>A project's questions share their purpose, and amend nothing.</summary>
    private Decision? FindAmended() => _plan.Project is null ? Gate.Decisions(source.Place, AskKind.Plan).LastOrDefault(IsAmended) : null;

    /// <summary>Whether a request is for an approved plan with the same purpose, or with one of the same questions.</summary>
    private bool IsAmended(Decision request)
    {
        if (SketchOfApproval(request) is "" || StudyPlan.Find(request.Ask.Terms) is not { Project: null } other)
        {
            return false;
        }

        bool hasSamePurpose = other.Purpose is not "" && other.Purpose == _plan.Purpose;
        var sharedQuestions = other.Questions.Select(PlanWords.Of).Intersect(_plan.Questions.Select(PlanWords.Of));
        return hasSamePurpose || sharedQuestions.Any();
    }

    private string[] Whole(TableVersion version, string[] readings) =>
        [
            .. Section("Questions:", _plan.Questions.Select(PlanWords.Of)),
            .. Section("The schema reads your columns like this:", readings),
            .. Section(
                $"The answers are exact, and cells under {_plan.MinRows} {(version.HasRepeats ? "persons" : "rows")} are suppressed:",
                PlanWords.Results(offer.Own)
            ),
            _plan.Project is null
                ? "Every site of the plan receives the sums of all questions, and can compute your part if no third site has a group or a "
                    + "column. Any analyst can run it again until you revoke your approval."
                : "Every site that takes part receives the sums. The project's analysts can ask again until you revoke your approval.",
        ];

    private Amended AmendedBy(Decision decision, TableVersion version)
    {
        var earlier = decision.Ask;
        var before = offer with { Plan = StudyPlan.Find(earlier.Terms)! };
        var versionBefore = earlier.Terms == _plan.Text ? version : TableVersion.Of(before, source, cancellation);
        return new Amended(earlier, before, versionBefore, versionBefore.RowsChangedSince(SketchOfApproval(decision)));
    }

    private string[] Changes(TableVersion version, Amended amended, DisclosureFinding[] findings, string[] readings)
    {
        var (earlier, before, versionBefore, rows) = amended;
        string[] old = before.Plan.Questions.Select(PlanWords.Of).ToArray();
        string[] now = _plan.Questions.Select(PlanWords.Of).ToArray();
        string?[] summary =
        [
            earlier.Terms == _plan.Text
                ? "You have approved this plan for another version of your table."
                : $"This amends the plan {earlier.Id}, which you have approved. "
                    + $"Unchanged: {PlanWords.Count(now.Intersect(old).Count(), "question")}.",
            rows > 0 ? $"Your table differs from the approved version in at least {PlanWords.Count(rows, "row")}." : null,
            rows >= _plan.MinRows && version.HasRepeats ? "If those rows are of only a few persons, the answers can reveal them." : null,
            before.Plan.Purpose != _plan.Purpose ? $"The purpose was: {before.Plan.Purpose}" : null,
            before.Plan.MinRows != _plan.MinRows ? $"min-rows was {before.Plan.MinRows}, and is now {_plan.MinRows}." : null,
            before.Plan.MinSites != _plan.MinSites ? $"k-min was {before.Plan.MinSites}, and is now {_plan.MinSites}." : null,
            before.Plan.Schema != _plan.Schema ? "The schema has changed." : null,
            NotesOf(before.Plan) != NotesOf(_plan) ? "The schema's labels or orders of categories have changed." : null,
        ];
        string[] known =
            rows > 0 ? [] : [.. DisclosureFinding.KeysOf(Evaluate(before, versionBefore).Findings).Intersect(earlier.Disclosures ?? [])];
        return
        [
            .. summary.OfType<string>(),
            .. FindingWords.Sections(findings.Where(found => found.Key is null || !known.Contains(found.Key))),
            .. Section("Questions that are new or changed:", now.Except(old)),
            .. Section("Questions that these replace, or that are dropped:", old.Except(now)),
            .. Section("The schema now reads your columns like this:", readings.Except(Readings(before.Plan, versionBefore).Lines)),
            .. Section("New kinds of exact answer:", PlanWords.Results(offer.Own).Except(PlanWords.Results(before.Own))),
        ];
    }

    private PlanEvaluation Evaluate(PlanOffer of, TableVersion version, bool skipsAnswered = false) =>
        new(of, version, source, skipsAnswered, cancellation);

    private (string[] Lines, string[] Doubtful) Readings(StudyPlan plan, TableVersion version)
    {
        try
        {
            return ColumnReadings.Describe(source, SchemaOf(plan), version.Fields);
        }
        catch (Exception e) when (DisclosurePreview.IsFailure(e))
        {
            return ([DisclosureKeys.Undetermined(e)], []);
        }
    }

    /// <summary>The approved request that a plan amends, with today's table as that plan reads it.</summary>
    private sealed record Amended(Ask Request, PlanOffer Offer, TableVersion Version, long ChangedRows);
}
