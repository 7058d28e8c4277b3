using DemoFl.Analytics.Studies;
using DemoFl.Consent;
using DemoFl.Privacy;

namespace DemoFl.Analytics.Disclosure;

/// <summary>The first screens of the requests that arise while a job runs.</summary>
internal static class RequestRatings
{
    public const string ModelRecipients = "The analyst, the server's users and the other sites get the model or its statistics.";
    private const int FewRows = 10;

    /// <summary>Adds a question's failed rule to its findings, unless one of them says the same more precisely, or is as bad.</summary>
    /// <param name="query">The question.</param>
    /// <param name="findings">Those of the linear test.</param>
    /// <param name="comparesRows">Whether the rule compares the question's rows with those of earlier answers.</param>
    public static DisclosureFinding[] WithFailedRule(TableQuery query, DisclosureFinding[] findings, bool comparesRows)
    {
        bool hasDifference = Array.Exists(findings, found => found.Kind is FindingKind.MissingValue or FindingKind.SmallDifference);
        bool isAccountedFor = (comparesRows && hasDifference) || FindingWords.Worst(findings)?.Risk == Risk.High;
        return isAccountedFor ? findings : [new(FindingKind.FailedRule, [$"'{query.Text}'"], []), .. findings];
    }

    /// <summary>A question that has failed a rule, with at least one finding.</summary>
    public static RequestSummary OfQuestion(TableQuery query, DisclosureFinding[] findings)
    {
        string[] columns = [.. query.Fields.Select(query.Table.NameOf)];
        return new(FindingWords.Worst(findings)!, DisclosurePreview.PersonsIn(query.Table, query.Rows), columns)
        {
            Also = $"Approving waives the rule named below. {FindingWords.Others(findings)}".TrimEnd(),
        };
    }

    /// <summary>Rates a cohort by the first question that uses it. Each later one still meets the rules of level strict.</summary>
    public static Ask WithRating(Ask cohort, OwnerTableSource source, StudyQuestion question, CancellationToken cancellation)
    {
        var summary = new RequestSummary(
            FindingWords.None,
            DisclosurePreview.Uncounted,
            [],
            Also: "Later questions may use this cohort too."
        );
        DisclosureFinding[] findings;
        try
        {
            var preview = new DisclosurePreview(source, [($"{question}", question)], cancellation);
            summary = summary with { Persons = preview.Persons, Columns = preview.Columns };
            findings = preview.Findings();
        }
        catch (Exception e) when (DisclosurePreview.IsFailure(e))
        {
            findings = [DisclosurePreview.Untested(e)];
        }

        return cohort with
        {
            Summary = summary with { Worst = FindingWords.Worst(findings) ?? summary.Worst },
            Details = [.. cohort.Details, .. FindingWords.Sections(findings)],
        };
    }

    public static RequestSummary OfReading(string[] doubtful, string[] columns) =>
        new(FindingWords.Worst([new(FindingKind.DoubtfulReading, [], doubtful)])!, DisclosurePreview.Uncounted, columns)
        {
            Answers = "Any analyst's later jobs may read the columns this way.",
        };

    public static RequestSummary OfFilter((int Kept, int Dropped) rows, (int Kept, int Dropped) persons, string[] columns)
    {
        var (kept, dropped) = rows;
        var narrow = new RequestFinding(
            Risk.High,
            $"The analyst's filter keeps {kept:N0} of your rows and leaves out {dropped:N0}. With so few persons on one side, whether "
                + "your node takes part tells a fact about them.",
            "Deny, and ask for a broader filter or for differential privacy."
        );
        var broad = new RequestFinding(
            Risk.Medium,
            "A model is trained on a subgroup, without noise. A rare category, or a comparison with other subgroups, can expose a person.",
            "Approve if the purpose explains the filter below, or deny and ask for differential privacy."
        );
        bool isNarrow = persons.Kept < FewRows || persons.Dropped is > 0 and < FewRows;
        return new(isNarrow ? narrow : broad, $"{kept:N0} of your {kept + dropped:N0} rows", columns, ModelRecipients);
    }

    public static RequestSummary OfTrees(string[] columns) =>
        new(
            OfChangedSites("These trees use columns that other sites have answered for."),
            DisclosurePreview.Uncounted,
            columns,
            ModelRecipients
        );

    public static RequestSummary OfFit(string[] columns, string[] exposed) =>
        new(
            OfChangedSites($"With an earlier job, this one can isolate {RequestWords.List(exposed, words: 3)}."),
            DisclosurePreview.Uncounted,
            columns,
            ModelRecipients
        );

    /// <param name="joined">The names of the new sites.</param>
    /// <param name="left">The names of those that are no longer asked.</param>
    /// <param name="query">The question that has met the change.</param>
    public static RequestSummary OfSites(string[] joined, string[] left, TableQuery query)
    {
        string added = joined is [] ? "" : $"New: {RequestWords.List(joined, words: 3)}. ";
        string removed = left is [] ? "" : $"No longer asked: {RequestWords.List(left, words: 3)}.";
        string change = joined is [] && left is [] ? "The sites have changed, and yours may be the new one." : (added + removed).Trim();
        return new(
            OfChangedSites(change),
            DisclosurePreview.PersonsIn(query.Table, query.Rows),
            [.. query.Fields.Select(query.Table.NameOf)]
        )
        {
            Also = "The approval covers later questions to these sites.",
        };
    }

    public static RequestFinding OfChangedSites(string change) =>
        new(
            Risk.Medium,
            $"{change} Comparing answers from before and after exposes the own totals of a site that has joined or left.",
            "Confirm the change with the organiser before you approve."
        );
}
