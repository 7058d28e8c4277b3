using DemoFl.Analytics.Studies;
using DemoFl.Consent;
using DemoFl.Learning;
using DemoFl.Privacy;
using DemoFl.Protocol;
using DemoFl.Rounds;

namespace DemoFl.Analytics.Disclosure;

/// <summary>
/// Finds a question that names a site but has none of its rows, because the site lacks a column or a filter selects by site. An answer on
/// the other columns, whether earlier or later, then differs from this one by the site's own totals. A Table 1 or an imputation keeps the
/// rows that lack a column, and has that difference within itself.
/// </summary>
internal static class AbsentSite
{
    public static RequestFinding Describe(string columns) =>
        new(
            Risk.Medium,
            $"A question has none of your rows or values, because of {columns}. With other figures, it shows your site's own totals.",
            "Approve if those totals may be known. Otherwise deny, and ask for a question without that column."
        );

    /// <summary>For the request of a plan or a cohort.</summary>
    public static DisclosureFinding[] FindingsOf(string name, Study study, StudyRows rows)
    {
        var filtered = rows.Count == 0 ? study.Cohort.Filter?.Fields : null;
        string[] causes = CausesOf(rows.Table, study.Cohort.Fields, filtered ?? []);
        if (causes is [])
        {
            return [];
        }

        string[] covers = Array.ConvertAll(causes, cause => $"Your site's rows are absent because of {cause}.");
        return [new DisclosureFinding(FindingKind.AbsentSite, [$"'{name}'"], causes) { Key = string.Join(' ', covers), Covers = covers }];
    }

    /// <summary>
    /// Returns if a question at level strict has rows here, or the owner has approved that for these columns and sites. She has approved
    /// its filter already, and a question without a further site is refused anyway.
    /// </summary>
    /// <exception cref="NoAnswerException">It needs that approval.</exception>
    public static void Require(OwnerTableSource source, RoundOrder order, Study study, RowSelection selection)
    {
        bool hasFurtherSite = order.Participants.Length > study.MinSites;
        bool mayAsk = source.AsksOwner && hasFurtherSite && selection.Rows.Count == 0;
        if (!mayAsk || CausesOf(selection.Rows.Table, selection.Query.Fields, filtered: []) is not [_, ..] causes)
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

    private static string[] CausesOf(OwnerTable table, IEnumerable<int> fields, IEnumerable<int> filtered)
    {
        var constant = filtered.Where(field => !table[field].Distinct().Skip(1).Any());
        int[] causes = [.. fields.Where(IsEmpty).Union(constant)];
        return fields.Except(causes).Any() ? [.. causes.Select(table.NameOf).Order(StringComparer.Ordinal)] : [];

        bool IsEmpty(int field) => Array.TrueForAll(table[field], double.IsNaN);
    }
}
