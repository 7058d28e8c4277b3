using DemoFl.Analytics;
using DemoFl.Analytics.Disclosure;
using DemoFl.Consent;
using DemoFl.Learning;
using DemoFl.Privacy;
using DemoFl.Protocol;
using DemoFl.Reporting;

namespace DemoFl.Trees;

/// <summary>Lets the owner decide where the disclosure log would refuse trees for their changed sites or rows.</summary>
internal static class TreeAdmission
{
    /// <summary>Returns whether the owner has approved an entry that the log refuses. Otherwise the log's own rules apply.</summary>
    /// <exception cref="NoAnswerException">The owner's approval is missing.</exception>
    public static bool IsApproved(Func<OwnerTableSource> source, OwnerBook log, RoundOrder order, ExactAnswers trees, TableTask task)
    {
        SiteHistory.AdmitTrees(source, log, order, trees);
        if (log.RefusesGroup(trees))
        {
            if (!new SiteRequests(source()).AreApproved(QueryLevels.PartiesOf(order)))
            {
                return false;
            }

            log.CheckedGroup = trees.Group;
        }

        if (log.RefusalOf(trees) is not { } refusal)
        {
            // The log may have these rows only because the owner has approved them for earlier trees, perhaps with more columns.
            var earlierAsks = Gate.AsksLike(source().Place, RequestOf(trees, task, refusal: ""));
            source().Consent.RequireEarlier(earlierAsks, waitsInQueue: true);
            return false;
        }

        if (log.Answers.All(earlier => trees.RowsRefusalAfter(earlier) is null))
        {
            return false;
        }

        if (source().AcceptsCloseRows())
        {
            return true;
        }

        // The reason would tell the analyst something about the rows that a filter keeps.
        if (task.Filter is not null)
        {
            return false;
        }

        source().Consent.Await(RequestOf(trees, task, refusal), refusal);
        return true;
    }

    private static Ask RequestOf(ExactAnswers trees, TableTask task, string refusal)
    {
        const string Title = "trees on nearly the same rows as an earlier answer";
        var finding = FindingWords.Worst([new DisclosureFinding(FindingKind.CloseCohort, [], [], trees.Least)])!;
        string columns = TextTable.Printable(string.Join(", ", task.ColumnNames));
        return new Ask(AskKind.Question, $"question: {Title}\ncolumns: {columns}\n", Title)
        {
            Version = $"{trees.Columns.Values.Aggregate(0UL, (digest, column) => Mixing.Of(digest ^ column.Digest)):x16}",
            Details = [$"It is held back: {refusal}."],
            Summary = new RequestSummary(finding, DisclosurePreview.Uncounted, task.ColumnNames, RequestRatings.ModelRecipients),
        };
    }
}
