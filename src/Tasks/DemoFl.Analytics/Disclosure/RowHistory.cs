using System.Collections.Immutable;
using DemoFl.Privacy;

namespace DemoFl.Analytics.Disclosure;

/// <summary>The rows and columns of one owner that an answer covers, as the disclosure log stores them.</summary>
/// <param name="Rows">The sketch for the log of questions.</param>
/// <param name="Columns">The sketches for <see cref="ExactAnswers"/>.</param>
internal sealed record CohortSketch(RowSetSketch Rows, ImmutableSortedDictionary<string, ColumnVersion> Columns)
{
    /// <summary>A digest of the cohort and of the table's values in its columns.</summary>
    public string Version => $"{Columns.Values.Aggregate(0UL, (digest, column) => Mixing.Of(digest ^ column.Digest)):x16}";

    public static CohortSketch Of(OwnerTable table, ImmutableArray<int> fields, int[] rows) =>
        new(table.SketchOf(fields, rows), table.VersionOfRows(fields, rows, areNearlyAll: true));
}

/// <summary>An earlier answer from which a cohort differs in a few persons.</summary>
/// <param name="Key">Identifies the answer in an approval.</param>
/// <param name="Text">The answer, for the owner.</param>
internal sealed record CloseAnswer(string Key, string Text);

/// <summary>
/// Compares a cohort with those of a dataset's earlier answers, whatever their kinds. Sums over two cohorts differ by the values of the
/// persons who are in only one. A cohort that has been answered reveals nothing new.
/// </summary>
/// <param name="log">The path of the disclosure log.</param>
/// <param name="minRows">The fewest persons who hide each other.</param>
internal sealed class RowHistory(string log, int minRows)
{
    private readonly LoggedQuestion[] _questions = QuestionLog.Read(log);

    public bool IsEmpty => _questions is [];

    public bool HasCode => Array.Exists(_questions, CodeEntries.Include);

    private ImmutableArray<ExactAnswers> Entries => OwnerBook.Open(log).Answers;

    /// <summary>For code, which can compute any sum. Only earlier code has therefore answered the same.</summary>
    public CloseAnswer[] CloseToCode(CohortSketch cohort) =>
        IsAnswered(cohort.Rows, _questions.Where(CodeEntries.Include)) ? [] : Close(cohort, _questions, Entries);

    /// <summary>For a plan's question. The linear test compares it with the questions on the same version of the table.</summary>
    public CloseAnswer[] CloseToPlanned(CohortSketch cohort)
    {
        var untested = _questions.Where(question => CodeEntries.Include(question) || IsOfOtherVersion(question, cohort.Rows));
        var entries = Entries.Where(entry => entry.IsOfCode || entry.IsOfPreparation);
        return IsAnswered(cohort.Rows, _questions) ? [] : Close(cohort, untested, entries);
    }

    /// <summary>For the rows of a single question, or those of one of its groups.</summary>
    public bool IsCloseToCode(RowSetSketch rows) =>
        !IsAnswered(rows, _questions) && _questions.Where(CodeEntries.Include).Any(code => IsClose(rows, code));

    private static IEnumerable<string> SharedColumns(RowSetSketch one, RowSetSketch other) =>
        one.Columns.Keys.Where(other.Columns.ContainsKey);

    private static bool IsOfOtherVersion(LoggedQuestion question, RowSetSketch rows)
    {
        var earlier = question.Subsets[0];
        return SharedColumns(rows, earlier).Any(name => rows.Columns[name].Digest != earlier.Columns[name].Digest);
    }

    private static bool IsAnswered(RowSetSketch rows, IEnumerable<LoggedQuestion> questions)
    {
        var withAllColumns = questions.SelectMany(question => question.Subsets).Where(HasAllColumns);
        return withAllColumns.Any(earlier => rows.DistanceBelow(1, earlier) == 0);

        bool HasAllColumns(RowSetSketch earlier) => rows.Columns.Keys.All(earlier.Columns.ContainsKey);
    }

    /// <summary>The questions have the sketches of groups and of level audited. The entries have those of trees, and skip blanks.</summary>
    private CloseAnswer[] Close(CohortSketch cohort, IEnumerable<LoggedQuestion> questions, IEnumerable<ExactAnswers> entries)
    {
        var close = questions.Where(question => IsClose(cohort.Rows, question));
        CloseAnswer[] named = [.. close.Select(question => new CloseAnswer(question.Run, question.Text)).Distinct()];
        if (named is not [])
        {
            return named;
        }

        var asked = new ExactAnswers(Group: "", minRows, cohort.Columns);
        return entries.Any(entry => asked.RowsRefusalAfter(entry) is not null)
            ? [new CloseAnswer("log", "a job in the disclosure log")]
            : [];
    }

    private bool IsClose(RowSetSketch rows, LoggedQuestion question) => Array.Exists(question.Subsets, earlier => IsClose(rows, earlier));

    /// <summary>Each column counts by itself, because many changes in one hide none in another.</summary>
    private bool IsClose(RowSetSketch rows, RowSetSketch earlier)
    {
        string[] shared = [.. SharedColumns(rows, earlier)];
        var alone = shared.Select(name => rows with { Columns = new() { [name] = rows.Columns[name] } });
        bool hasFewRows = alone.Any(column => column.DistanceBelow(minRows, earlier) > 0);
        return hasFewRows || (shared is not [] && rows.PersonsBelow(minRows, earlier) is not null);
    }
}
