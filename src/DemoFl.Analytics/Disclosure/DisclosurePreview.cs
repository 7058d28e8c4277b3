using DemoFl.Analytics.Disclosure;
using DemoFl.Analytics.Studies;
using DemoFl.Privacy;

namespace DemoFl.Learning;

/// <summary>Tells an owner what questions would reveal about single rows of theirs, together and with the earlier answers.</summary>
internal static class DisclosurePreview
{
    /// <summary>Sentences for the owner alone, each disclosure once. Nothing is recorded. The questions share their schema.</summary>
    /// <param name="source">The dataset.</param>
    /// <param name="questions">The questions.</param>
    /// <param name="cancellation">Ends the work.</param>
    /// <param name="skipsAnswered">Whether to leave out the questions that have been answered, which reveal nothing new.</param>
    /// <exception cref="InvalidDataException">The table does not fit the schema.</exception>
    public static string[] Of(
        OwnerTableSource source,
        IReadOnlyList<(string Name, StudyQuestion Question)> questions,
        CancellationToken cancellation,
        bool skipsAnswered = false
    )
    {
        var book = OwnerBook.Open(source.Book);
        var log = new WeightLog(source, book);
        var earlier = WeightLog.Read(source);
        questions = [.. questions.Where(question => !skipsAnswered || !Array.Exists(earlier, entry => entry.IsOf(question.Question)))];
        if (questions is [])
        {
            return [];
        }

        var studies = questions.Select(question => new Study(StudyState.Of(question.Question))).ToArray();
        int[] fields = [.. studies.SelectMany(study => study.Cohort.Fields).Distinct().Order()];
        using var rows = source.Open(studies[0].Analysis.Schema, fields);
        rows.TrackPersons(source.Person);
        var table = OwnerTable.Read(rows, [.. fields], source.Path, book.Salt, row => row % source.Parts == source.Part, cancellation);
        var asked = studies.Zip(questions, (study, question) =>
            study.Weights() with
            {
                Name = question.Name,
                Columns = study.Cohort.Fields.ToDictionary(field => field, table.NameOf),
            }
        );
        var (test, all) = log.Test(earlier, [.. asked], table, cancellation);
        return
        [
            .. Of(test, all, all.Length - questions.Count, questions.Max(question => question.Question.MinRows)),
            .. from question in questions
            where question.Question.Fitted is not null
            select $"'{question.Name}' validates a fitted model, whose scores were not tested. Approve it only if you trust its source.",
        ];
    }

    /// <summary>The findings of a test in words.</summary>
    public static string[] Of(LinearTest? test, QuestionWeights[] questions, int firstNew, int minRows)
    {
        if (test is null)
        {
            return ["There are too many groups and columns to check what the answers reveal about single rows."];
        }

        return
        [
            .. ByQuestions(test.Combined(), found =>
                $"{Names(found)} {(found[0].Questions is [_] ? "reveals" : "together reveal")} "
                + $"{Columns(found)} of {Rows(found)} of your {test.Unit}."
            ),
            .. ByQuestions(test.CloseGroups(minRows, includesPooled: true), found =>
                $"{Names(found)} {(found[0].Questions is [_] ? "has" : "have")} groups that differ by as few as "
                + $"{found.Min(e => e.Rows)} of your {test.Unit}. "
                + $"That reveals the totals of {Columns(found)} over them."
            ),
            .. ByQuestions(test.Alone(), found =>
                $"{Names(found)} singles out {Rows(found)} of your {test.Unit}. That reveals their {Columns(found)}, unless other sites "
                + "have similar rows or a rare category is merged."
            ),
            .. from question in questions[firstNew..]
            where Array.Exists(question.Sets, set => set.Groups is { BySize: true })
            select $"'{question.Name}' has a random intercept. That reveals a group's totals if no other group has as many rows.",
        ];

        string Names(Exposure[] found) =>
            Listed(
                found[0]
                    .Questions.OrderBy(i => i < firstNew)
                    .Select(i => $"{(i < firstNew ? "the earlier answer to " : "")}'{questions[i].Name}'")
            );
        static string Columns(Exposure[] found) => Listed(found.Select(exposure => exposure.Column).Distinct());
        static int Rows(Exposure[] found) => found.DistinctBy(exposure => exposure.Row).Count();
    }

    private static IEnumerable<string> ByQuestions(IEnumerable<Exposure> exposures, Func<Exposure[], string> describe) =>
        exposures.GroupBy(exposure => string.Join(',', exposure.Questions), (_, found) => describe([.. found]));

    private static string Listed(IEnumerable<string> items) =>
        items.ToArray() is [_, .., var last] all ? $"{string.Join(", ", all[..^1])} and {last}" : items.Single();
}
