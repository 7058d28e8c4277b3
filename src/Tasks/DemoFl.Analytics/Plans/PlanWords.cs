using System.Text.Json;
using System.Text.Json.Nodes;
using DemoFl.Analytics.Disclosure;
using DemoFl.Analytics.Studies;
using DemoFl.Consent;

namespace DemoFl.Analytics.Plans;

/// <summary>Describes a plan to a data owner.</summary>
internal static class PlanWords
{
    public const string Flows =
        "An answer with a filter also counts all persons in the tables, and those whom each condition removes. Small steps are merged.";

    /// <summary>The members that the plan supplies, or that the sentence begins with.</summary>
    private static readonly string[] NoKeys = ["task", "schema", "isStrict", "isApproved", "minRows"];

    public static string Title(StudyPlan plan)
    {
        if (plan is { Project: not null, Questions: [var only] })
        {
            return TextTable.Printable($"{plan.QuestionOf(only)}");
        }

        string purpose = plan.Purpose is "" ? "" : $": {plan.Purpose}";
        return TextTable.Printable($"A study plan with {Count(plan.Questions.Length, "question")}{purpose}");
    }

    public static string Count(long number, string unit) => $"{number:N0} {unit}{(number == 1 ? "" : "s")}";

    /// <summary>A question in one line. It lists every key that is set, also those that this class does not know.</summary>
    public static string Of(PlannedQuestion planned)
    {
        var keys = JsonSerializer.SerializeToNode(planned.Keys, StudyJson.Default.StudyQuestion)!.AsObject();
        if (planned.Keys.Fitted is { } model)
        {
            keys["fitted"] = $"{model}";
        }

        var phrases = keys.Where(key => !NoKeys.Contains(key.Key))
            .OrderBy(key => key.Key is not ("formula" or "columns" or "fitted" or "score"))
            .Select(PhraseOf);
        return $"'{planned.Name}': {planned.Declaration.Title}{string.Concat(phrases)}; at {string.Join(", ", planned.Sites)}.";
    }

    /// <summary>One sentence for each kind of question.</summary>
    public static IEnumerable<string> Results(IEnumerable<PlannedQuestion> questions) =>
        from declared in questions.Select(question => question.Declaration).Distinct()
        select $"{declared.Title}: the analyst gets {declared.Result}. The server learns {declared.Server}.";

    /// <summary>
    /// One finding for each question that has this site, while another on some of the same columns has only the other sites.
    /// </summary>
    public static IEnumerable<DisclosureFinding> SiteDifferences(PlanOffer offer)
    {
        var plan = offer.Plan;
        foreach (var with in offer.Own)
        {
            var fields = plan.FieldsOf(with);
            var otherSites = with.Sites.Where(site => site != offer.Site).ToHashSet();
            var ofOtherSites = plan.Questions.Where(other => otherSites.SetEquals(other.Sites));
            var overlapping = ofOtherSites.Where(other => plan.FieldsOf(other).Intersect(fields).Any());
            string[] without = [.. overlapping.Select(other => $"'{other.Name}'")];
            if (without is not [])
            {
                yield return new DisclosureFinding(FindingKind.SiteTotals, [$"'{with.Name}'", .. without], [])
                {
                    Key = DisclosureKeys.SiteTotals(with.Name, without),
                };
            }
        }
    }

    /// <summary>One finding for each question that compares within sites. A node cannot see whether the other sites can too.</summary>
    public static IEnumerable<DisclosureFinding> OwnEstimates(PlanOffer offer) =>
        from planned in offer.Own
        let analysis = Analysis.Of(offer.Plan.QuestionOf(planned))
        where ComparesWithinSites(analysis)
        select new DisclosureFinding(FindingKind.OwnEstimate, [$"'{planned.Name}'"], [])
        {
            Key = DisclosureKeys.OwnEstimate(planned.Name),
            Covers = ImputationOf(analysis, planned.Sites),
        };

    /// <summary>The finding that a question has <see cref="SparseSets"/>. One approval covers it and an own estimate.</summary>
    public static DisclosureFinding FewSites(StudyPlan plan, PlannedQuestion planned, string[] covers) =>
        new(FindingKind.FewSites, [$"'{planned.Name}'"], [])
        {
            Key = DisclosureKeys.OwnEstimate(planned.Name),
            Covers = ImputationOf(Analysis.Of(plan.QuestionOf(planned)), planned.Sites) is [_] imputed ? imputed : covers,
        };

    /// <summary>The key of a question's imputations, so that one approval covers the later questions that use them.</summary>
    private static string[] ImputationOf(Analysis analysis, string[] sites)
    {
        if (analysis.Imputation is not { } imputation)
        {
            return [];
        }

        var cohort = new Cohort(analysis);
        var required = cohort.Required.Select(variable => variable.Key).Order(StringComparer.Ordinal);
        string?[] terms = [imputation.Key, cohort.Filter?.Key, .. required, .. sites];
        return [$"The imputations {Ask.IdOf(string.Join('\n', terms))} can show your site's own figures."];
    }

    private static bool ComparesWithinSites(Analysis analysis)
    {
        if (analysis is { Propensity.NamesSites: true } or { Question.Imputations: not null } or ValidationAnalysis { Survival: not null })
        {
            return true;
        }

        var formula = analysis.Question.Formula is { } text ? new ModelFormula(analysis.Scope, text) : null;
        return formula is { Terms: not [] } && (analysis.Survival is not null || formula.Groups.Strata is not null);
    }

    private static string PhraseOf(KeyValuePair<string, JsonNode?> key) =>
        (key.Key, Value: $"{key.Value}") switch
        {
            ("robust", "false") or ("family", "auto") => "",
            ("formula" or "columns" or "fitted" or "score", var value) => $" of {value}",
            ("by", var value) => $"; by {value}",
            ("where", var value) => $"; only rows where {value}",
            ("complete", var value) => $"; only rows that have {value}",
            ("derive", var value) => $"; with {value}",
            var (name, value) => $"; {JsonNamingPolicy.KebabCaseLower.ConvertName(name)} {value}",
        };
}
