using DemoFl.Consent;
using DemoFl.Privacy;

namespace DemoFl.Analytics.Disclosure;

/// <summary>Groups findings by kind, ranks them, and says in plain words what an analyst would learn.</summary>
internal static class FindingWords
{
    private const string ToWhom = "to anyone who knows the other sites' part, and to everyone if those sites have no such persons";
    private const string SamePersons = "Approve if you trust the recipients, or deny and ask for the same persons in every question.";
    private const string Refuse = "Deny, unless you may disclose individual records to the recipients.";
    private const string AskWhy = "Approve if the purpose explains it. Otherwise deny, and ask why it is needed.";

    public static RequestFinding None { get; } =
        new(
            Risk.Low,
            "Your node's tests found no answer, or difference between answers, that sets apart one person or a few.",
            "Approve if your data may be used for this purpose."
        );

    public static RequestFinding? Worst(IEnumerable<DisclosureFinding> findings) => Ranked(findings).Select(Of).FirstOrDefault();

    /// <summary>The value of <see cref="Ask.PassesAt"/>. A set of sites that could isolate one always needs the owner.</summary>
    public static Risk? RiskUnasked(DisclosureFinding[] findings)
    {
        bool isolatesSite = findings.Any(found =>
            found.Kind is FindingKind.ChangedSites or FindingKind.SiteTotals or FindingKind.AbsentSite
        );
        return isolatesSite ? null : (Worst(findings) ?? None).Risk;
    }

    /// <summary>The value of <see cref="Ask.Concerns"/>.</summary>
    public static string[] Concerns(DisclosureFinding[] findings) =>
        [.. Ranked(findings).Take(1).SelectMany(group => group).SelectMany(found => found.Sources).Distinct()];

    /// <summary>Counts the findings besides the worst; empty if there are none.</summary>
    public static string Others(IEnumerable<DisclosureFinding> findings) =>
        Ranked(findings).Count() - 1 is > 0 and int others ? $"{others} lesser finding{(others == 1 ? "" : "s")}." : "";

    /// <summary>A section of a request's details for each kind of finding.</summary>
    public static IEnumerable<string> Sections(IEnumerable<DisclosureFinding> findings, string heading = "Finding", int first = 1)
    {
        foreach (var (index, group) in Ranked(findings).Index())
        {
            var words = Of(group);
            string risk = words.Risk == Risk.Unrated ? "not rated" : $"{words.Risk} risk".ToLowerInvariant();
            yield return $"{heading} {first + index}, {risk}:";
            yield return $"  {words.Text}";
            yield return $"  From: {string.Join("; ", group.SelectMany(found => found.Sources).Distinct())}.";
            if (group.SelectMany(found => found.Columns).Distinct().ToArray() is [_, ..] columns)
            {
                yield return $"  Columns: {Prose.List(columns)}.";
            }
        }
    }

    private static IEnumerable<DisclosureFinding[]> Ranked(IEnumerable<DisclosureFinding> findings)
    {
        var worstFirst = findings.OrderBy(found => found.Kind).ThenBy(found => found.Persons);
        return worstFirst.GroupBy(found => found.Kind, (_, group) => group.ToArray());
    }

    private static RequestFinding Of(DisclosureFinding[] group)
    {
        string columns = RequestWords.List(group.SelectMany(found => found.Columns), words: 4);
        int fewest = group[0].Persons;
        int singles = group.SelectMany(found => found.Rows).Distinct().Count();
        string who = singles == 1 ? "one person" : $"{singles} single persons";
        return group[0].Kind switch
        {
            FindingKind.SinglePerson => new(
                Risk.High,
                $"The analyst's choice of groups singles out {who} here. That exposes their own values of {columns} {ToWhom}.",
                Refuse
            ),
            FindingKind.PersonalCondition => new(
                Risk.High,
                $"The analyst's condition on {columns} singles out one person here. That can expose their own values {ToWhom}.",
                Refuse
            ),
            FindingKind.ChangedRows => new(
                Risk.High,
                $"Your table has changed in as few as {fewest} of its rows since your approval. Comparing old and new answers exposes "
                    + "those rows, unless other sites' data has changed too.",
                "If the earlier version was answered, deny until more rows have changed."
            ),
            FindingKind.FailedRule => new(
                Risk.High,
                "Your node has held this answer back. Alone or compared with an earlier answer, it can expose a few persons or one site's "
                    + "own totals. The failed rule is below.",
                "Deny and ask for a study plan, unless you trust the recipients with that."
            ),
            FindingKind.CloseCohort => new(
                Risk.High,
                $"Your table or cohort differs in fewer than {fewest} persons from that of an earlier answer. Comparing the answers can "
                    + "expose their values.",
                "Deny, and ask for the earlier cohort, or wait until more rows have changed."
            ),
            FindingKind.Untested => new(
                Risk.Unrated,
                "Your node could not test what the answers reveal about single persons.",
                "Read the cause below. Deny, unless you trust the recipients with individual records."
            ),
            FindingKind.MissingValue => new(
                Risk.Medium,
                $"Missing values happen to set apart {who} here. That exposes their {columns}, without names, {ToWhom}.",
                SamePersons
            ),
            FindingKind.RareValue => new(
                Risk.Medium,
                $"Rare or extreme values set apart {who} here. That can expose their {columns} {ToWhom}.",
                "Approve if such values are common elsewhere, or deny and ask for broader categories."
            ),
            FindingKind.SmallDifference => new(
                Risk.Medium,
                $"Some groups differ by only {fewest} persons here. That exposes their combined totals of {columns} {ToWhom}.",
                SamePersons
            ),
            FindingKind.RareCondition => new(
                Risk.Medium,
                $"A condition on {columns} sets apart only {fewest} persons here. That can expose their combined totals {ToWhom}.",
                AskWhy
            ),
            FindingKind.CloseFlows => new(
                Risk.Medium,
                $"Together with other counts, those of a filter's conditions set apart {singles} of your persons. That can show whether "
                    + $"they meet the conditions on {columns} {ToWhom}.",
                "Approve if the purpose explains every condition. Otherwise deny, and ask why it is needed."
            ),
            FindingKind.DoubtfulReading => new(
                Risk.Medium,
                $"The analyst's schema reads {columns} in a way that you have not accepted. Regrouping values, dropping them or reading "
                    + "identifiers can single out a person.",
                AskWhy
            ),
            FindingKind.FittedModel => new(
                Risk.Medium,
                "The analyst supplies a fitted model, which your node cannot test. A model that is made to single out persons can expose "
                    + "their outcomes.",
                "Approve only if you trust the model's source."
            ),
            FindingKind.CombinedColumns => new(
                Risk.Medium,
                $"The analyst computes a value from {columns}, which your node cannot fully test. An unusual formula can hide one person's "
                    + "value in a total.",
                "Approve if you recognise the formula below. Otherwise deny, and ask what it means."
            ),
            FindingKind.MayFail => new(
                Risk.Medium,
                $"The question fails if one person's {columns} does not suit it. A series of such questions can find that person's value, "
                    + "such as your site's smallest.",
                "Approve if the purpose explains the formula and the filter. Deny a series in which only a number changes."
            ),
            FindingKind.FewSites => new(
                Risk.Medium,
                "Too few other sites have this question's subgroup, or one of its groups or columns. One of them may be able to compute "
                    + "your site's own figures from the totals.",
                "Approve if your site's own figures may be known. Otherwise deny, and ask for broader groups."
            ),
            FindingKind.SiteTotals => new(
                Risk.Medium,
                "Two questions differ by your site alone, so all recipients can work out your site's own totals.",
                "Approve if those totals may be known, or deny and ask for the same sites in every question."
            ),
            FindingKind.AbsentSite => AbsentSite.Describe(columns),
            FindingKind.ChangedSites => RequestRatings.OfChangedSites("The sites differ from an earlier job's."),
            FindingKind.OwnGroup => new(
                Risk.Medium,
                "A question compares groups across sites. If only your site has a group, as with external controls, its figures are "
                    + "your site's own. An exact curve shows single events.",
                "Approve if you would publish your site's own figures. Otherwise deny."
            ),
            FindingKind.OwnBaseline => new(
                Risk.Medium,
                "A model gives risks for so many values of its covariates that they can be solved for your site's own survival curve, "
                    + "whose steps can have few of your persons.",
                "Approve if you would publish your site's own curve. Otherwise deny, and ask for fewer values."
            ),
            FindingKind.ExactCurves => new(
                Risk.Medium,
                $"A step of a survival curve can be one person. It shows their {columns}, without name or site. Anyone who knows that "
                    + "person's time can find them.",
                "Approve if you would publish such curves. Otherwise deny, and ask for pooled ones."
            ),
            FindingKind.OtherEdges => new(
                Risk.Medium,
                $"These curves divide the times otherwise than earlier ones. Together they can show one person's {columns}, without "
                    + "name or site. Your approval covers later ones.",
                "Approve if you would publish exact curves. Otherwise deny, and ask for the earlier curves' time."
            ),
            FindingKind.OwnEstimate => new(
                Risk.Medium,
                "A question compares patients within each site, or imputes. If sites lack events, a group or a column, the answers can "
                    + "show your site's own figures. Your node cannot rule that out.",
                "Approve if your site's own estimate may be known. Otherwise deny."
            ),
            _ => new(
                Risk.Medium,
                "A model has a random intercept for each group, such as a ward or a person. That exposes a group's totals if no other "
                    + "group has as many rows.",
                "Approve if you trust the recipients, or deny and ask for a model without it."
            ),
        };
    }
}
