using DemoFl.Analytics;
using DemoFl.Analytics.Disclosure;
using DemoFl.Consent;
using DemoFl.Learning;
using DemoFl.Privacy;
using DemoFl.Tables;

namespace DemoFl.Sites;

/// <summary>
/// An epsilon protects a row, so for a person with k rows it is k times as large (group privacy). The owner of such a table decides once
/// whether that is enough, and again when k changes.
/// </summary>
internal static class RowGuarantee
{
    /// <summary>The ask for a job with an epsilon per row; null if each person has one row, or the data is no table.</summary>
    /// <param name="spec">The value of <c>--data</c>.</param>
    /// <param name="book">The table's disclosure log, beside which the owner has declared its persons.</param>
    /// <param name="cancellation">Aborts reading.</param>
    public static Ask? AskFor(string spec, string book, CancellationToken cancellation)
    {
        if (PersonsIn(spec, book, cancellation) is not { } persons)
        {
            return null;
        }

        int most = Enumerable.Range(0, persons.Rows).CountBy(row => persons[row]).Max(person => person.Value);
        var finding = new RequestFinding(
            Risk.Medium,
            $"An epsilon protects a row, and one '{RequestWords.Clipped(persons.Column, words: 4)}' has up to {most:N0} rows. "
                + $"For that person, each job's epsilon and your privacy budget are {most:N0} times as large as stated.",
            "Deny, and offer a table with one row for each person. Or approve, and lower max-epsilon by that factor."
        );
        const string Answers = "Your decision holds for all jobs with an epsilon on this table.";
        string terms = $"an epsilon for each row, and not for each {persons.Column}\n";
        return new Ask(AskKind.Guarantee, terms, "An epsilon per row, not per person")
        {
            Author = "your node",
            Purpose = "Protect persons who have several rows",
            Version = $"{most}",
            Summary = new(finding, $"{persons.Rows:N0} rows of {persons.Count:N0} persons", [persons.Column], Answers),
        };
    }

    private static Persons? PersonsIn(string spec, string book, CancellationToken cancellation)
    {
        if (Datasets.ReaderOf(spec) is not { } open)
        {
            return null;
        }

        using var table = open();
        var reader = new PersonReader(table, PersonFile.Read(Datasets.PlaceOf(spec)!, book));
        while (reader.HasCandidates && table.Read())
        {
            cancellation.ThrowIfCancellationRequested();
            reader.Add();
        }

        return reader.Find();
    }
}
