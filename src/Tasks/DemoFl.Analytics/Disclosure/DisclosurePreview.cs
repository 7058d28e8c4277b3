using DemoFl.Analytics.Plans;
using DemoFl.Analytics.Studies;
using DemoFl.Consent;
using DemoFl.Learning;
using DemoFl.Privacy;

namespace DemoFl.Analytics.Disclosure;

/// <summary>Evaluates questions on a table for its owner alone, before any is answered. Nothing is recorded.</summary>
internal sealed class DisclosurePreview
{
    /// <summary>Stands for the persons of a request that the node could not count.</summary>
    public const string Uncounted = "Up to all persons in this table";

    private readonly OwnerTableSource _source;
    private readonly OwnerBook _book;
    private readonly (string Name, Study Study)[] _questions;
    private readonly OwnerTable _table;
    private readonly CancellationToken _cancellation;

    /// <summary>Reads the table. There is at least one question, and all share their schema.</summary>
    /// <exception cref="InvalidDataException">The table does not fit the schema.</exception>
    public DisclosurePreview(
        OwnerTableSource source,
        IEnumerable<(string Name, StudyQuestion Question)> questions,
        CancellationToken cancellation
    )
    {
        _source = source;
        _cancellation = cancellation;
        _book = OwnerBook.Open(source.Book);
        _questions = [.. questions.Select(asked => (asked.Name, Study.Of(StudyState.Of(asked.Question))))];
        int[] fields = [.. _questions.SelectMany(asked => asked.Study.Cohort.Fields).Distinct().Order()];
        using var rows = source.Open(_questions[0].Study.Analysis.Schema, fields);
        rows.TrackPersons(source.Person);
        _table = OwnerTable.Read(rows, [.. fields], source.Path, _book.Salt, row => row % source.Parts == source.Part, cancellation);
        Columns = Array.ConvertAll(fields, _table.NameOf);
    }

    public string[] Columns { get; }

    /// <summary>The persons who are in any question.</summary>
    public string Persons => PersonsIn(_table, _questions.SelectMany(asked => RowsOf(asked.Study).Used));

    private int MinRows => _questions.Max(question => question.Study.MinRows);

    /// <summary>The questions' entries for the weight log, before any categories are merged.</summary>
    private QuestionWeights[] Asked =>
        field ??= Array.ConvertAll(_questions, question =>
            question.Study.LoggedWeights.ToEntry() with
            {
                Name = question.Name,
                Columns = question.Study.Cohort.Fields.ToDictionary(index => index, _table.NameOf),
            }
        );

    private IEnumerable<UniquePairs> PairsOfCategories =>
        _questions.Select(question => new UniquePairs(question.Name, question.Study, () => RowsOf(question.Study)));

    public static int CountPersons(OwnerTable table, IEnumerable<int> rows) =>
        rows.DistinctBy(row => table.ByPerson?.PersonOf[row] ?? row).Count();

    /// <summary>The words for <see cref="RequestSummary.Persons"/>.</summary>
    public static string PersonsIn(OwnerTable table, IEnumerable<int> rows) =>
        $"{CountPersons(table, rows):N0} of your {table.ByPerson?.Count ?? table.Rows:N0} persons";

    /// <summary>Whether an exception says that the table could not be evaluated. Only the owner may hear of that.</summary>
    public static bool IsFailure(Exception e) => e is NoAnswerException || TableVersion.IsUnreadable(e);

    public static DisclosureFinding Untested(Exception cause) =>
        new(FindingKind.Untested, [cause.Message.ReplaceLineEndings(" ").TrimEnd('.')], []) { Key = DisclosureKeys.Undetermined(cause) };

    public StudyRows RowsOf(Study study) => new(_table, study.Cohort, new CountNoise(_book.Key)) { Cancellation = _cancellation };

    /// <summary>All that the questions reveal, together and with the earlier answers.</summary>
    public DisclosureFinding[] Findings()
    {
        var earlier = WeightLog.Read(_source);
        var log = new WeightLog(_source, _book) { ReadsAllColumns = true };
        return
        [
            .. LinearAfter(log, earlier),
            .. new FlowFindings(log, _table, _cancellation).Find(log.ApprovedOf(earlier), _questions, Asked),
            .. _questions.SelectMany(question =>
                new ExpressionFindings(question.Name, question.Study, _table).Find(RowsOf(question.Study).Used)
            ),
            .. Failures(),
            .. CloseCohorts(),
            .. _questions.SelectMany(question => CurveFindings.Of(question.Name, question.Study, _table, _source)),
            .. _questions.SelectMany(question => AbsentSite.FindingsOf(question.Name, question.Study, RowsOf(question.Study))),
            .. PairsOfCategories.SelectMany(pairs => pairs.Find()),
            .. FittedModels(),
        ];
    }

    /// <summary>
    /// The further findings of the questions by themselves. Earlier answers are tested as if they covered today's rows, so they hide all
    /// that a repeated question reveals about new persons.
    /// </summary>
    public DisclosureFinding[] FindingsAlone() => WeightLog.Read(_source) is [] ? [] : LinearAfter(new WeightLog(_source, _book), []);

    /// <inheritdoc cref="GroupDifferences.Count"/>
    public long[] CountDifferences(ulong[] pairs)
    {
        var log = new WeightLog(_source, _book) { ReadsAllColumns = true };
        var (test, _) = log.Test(WeightLog.Read(_source), Asked, _table, _cancellation);
        long[] counts = test?.Differences.Count(pairs, MinRows) ?? new long[pairs.Length];
        foreach (var ofQuestion in PairsOfCategories)
        {
            ofQuestion.AddTo(counts, pairs, MinRows);
        }

        return counts;
    }

    private DisclosureFinding[] LinearAfter(WeightLog log, QuestionWeights[] earlier) =>
        new LinearFindings(log, earlier, Asked, _table, _cancellation) { NamesPairs = _source.Project is not null }.Find(MinRows);

    /// <summary>Outside a project, the owner decides on every filter and computed column.</summary>
    private IEnumerable<DisclosureFinding> Failures() =>
        _source.Project is { Terms.Where: var cohort }
            ? _questions.SelectMany(question => new FailureFindings(question.Name, question.Study, _table, cohort).Find())
            : [];

    private IEnumerable<DisclosureFinding> CloseCohorts()
    {
        int minRows = _questions.Max(question => question.Study.MinRows);
        var history = new RowHistory(_source.Book, minRows);
        foreach (var (name, study) in history.IsEmpty ? [] : _questions)
        {
            var cohort = CohortSketch.Of(_table, study.Cohort.Fields, RowsOf(study).Used);
            foreach (var earlier in history.CloseToPlanned(cohort))
            {
                string[] sources = [$"'{name}'", DisclosureKeys.Source(earlier.Text, isEarlier: true)];
                string key = DisclosureKeys.CloseCohort(name, earlier.Key);
                yield return new DisclosureFinding(FindingKind.CloseCohort, sources, [], minRows) { Key = key };
            }
        }
    }

    private IEnumerable<DisclosureFinding> FittedModels()
    {
        foreach (var (name, study) in _questions)
        {
            if (study.State.Question.Fitted is not null)
            {
                yield return new DisclosureFinding(FindingKind.FittedModel, [$"'{name}'"], []) { Key = DisclosureKeys.FittedModel(name) };
            }
        }
    }
}
