using DemoFl.Analytics.Disclosure;
using DemoFl.Consent;
using DemoFl.Privacy;

namespace DemoFl.Sites;

/// <summary>
/// Two datasets with largely the same rows have separate disclosure logs, so no check compares their answers. Once one has answered, the
/// owner decides whether the other may too.
/// </summary>
internal static class TwinDatasets
{
    /// <summary>The ask of a dataset with these twins; null if none of them has answered.</summary>
    /// <exception cref="InvalidDataException">A log is damaged.</exception>
    public static Ask? AskFor(IEnumerable<(string Table, string Log)> twins)
    {
        var used = twins.Where(twin => DisclosureLogFile.Read(twin.Log).Marks is not []);
        string[] tables = [.. used.Select(twin => twin.Table)];
        if (tables is [])
        {
            return null;
        }

        string names = RequestWords.List([.. tables.Select(table => Path.GetFileName(table))], words: 4);
        var finding = new RequestFinding(
            Risk.High,
            $"This table has largely the same rows as {names}, and your node does not compare their answers. "
                + "A difference can expose one person, and each table has its own privacy budget.",
            "Deny, and offer one table, from which jobs select with a filter."
        );
        const string Answers = "Your decision holds for all jobs on this table.";

        // The analyst can learn the request's ID, so its terms name no file.
        return new Ask(AskKind.Guarantee, "answers beside those of a dataset with the same rows\n", "A second table with the same rows")
        {
            Author = "your node",
            Purpose = "Protect persons who are in two tables",
            Disclosures = [.. tables.Select(Ask.IdOf)],
            Summary = new(finding, "The persons who are in both tables", Columns: [], Answers),
        };
    }
}
