using DemoFl.Analytics.Studies;
using DemoFl.Consent;
using DemoFl.Learning;
using DemoFl.Privacy;
using DemoFl.Protocol;

namespace DemoFl.Analytics.Disclosure;

/// <summary>
/// Finds a question that names a site but has none of its rows, because the site lacks a column or a filter selects by site. An answer on
/// the other columns, whether earlier or later, then differs from this one by the site's own totals.
/// </summary>
internal static class AbsentSite
{
    public static RequestFinding Describe(string columns) =>
        new(
            Risk.Medium,
            $"A question has none of your rows, because of {columns}. Beside an answer that has them, it shows your site's own totals.",
            "Approve if those totals may be known. Otherwise deny, and ask for a question without that column."
        );

    /// <summary>For the request of a plan or a cohort.</summary>
    public static DisclosureFinding[] FindingsOf(string name, Study study, StudyRows rows)
    {
        string[] causes = CausesOf(rows, study.Cohort.Fields, filtered: study.Cohort.Filter?.Fields ?? []);
        if (causes is [])
        {
            return [];
        }

        string key = $"Your site has no rows because of {string.Join(", ", causes)}.";
        return [new DisclosureFinding(FindingKind.AbsentSite, [$"'{name}'"], causes) { Key = key, Covers = [key] }];
    }

    /// <summary>
    /// Returns if a question at level strict has rows here, or the owner has approved that for these columns and sites. She has approved
    /// its filter already, and a question without a further site is refused anyway.
    /// </summary>
    /// <exception cref="NoAnswerException">It needs that approval.</exception>
    public static void Require(OwnerTableSource source, RoundOrder order, Study study, RowSelection selection)
    {
        bool hasFurtherSite = order.Participants.Length > study.MinSites;
        if (!source.AsksOwner || !hasFurtherSite || CausesOf(selection.Rows, selection.Query.Fields, filtered: []) is not [_, ..] causes)
        {
            return;
        }

        string columns = RequestWords.List(causes, words: 4);
        string terms = $"no values in: {TextTable.Printable(string.Join(", ", causes))}\nsites: {ExactGroup.Of(order)}\n";
        var ask = new Ask(AskKind.Question, terms, $"Questions with {columns}, which your table lacks")
        {
            Summary = new RequestSummary(Describe(columns), DisclosurePreview.Uncounted, causes)
            {
                Also = "The approval covers later questions with that column to these sites.",
            },
        };
        source.Consent.RequireQuestion(ask, "it lacks a column, so the answer could expose this site's own totals; leave that column out");
    }

    private static string[] CausesOf(StudyRows rows, IEnumerable<int> fields, IEnumerable<int> filtered)
    {
        var table = rows.Table;
        if (rows.Count > 0)
        {
            return [];
        }

        var constant = filtered.Where(field => !table[field].Distinct().Skip(1).Any());
        int[] causes = [.. fields.Where(IsEmpty).Union(constant)];
        return fields.Except(causes).Any() ? [.. causes.Select(table.NameOf).Order(StringComparer.Ordinal)] : [];

        bool IsEmpty(int field) => Array.TrueForAll(table[field], double.IsNaN);
    }
}
