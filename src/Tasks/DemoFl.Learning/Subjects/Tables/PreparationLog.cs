using System.Collections.Immutable;
using System.Text;
using DemoFl.Analytics.Disclosure;
using DemoFl.Consent;
using DemoFl.Privacy;
using DemoFl.Protocol;
using DemoFl.Tables;

namespace DemoFl.Learning;

/// <summary>
/// Answers the preparation of training under an owner's disclosure log. Level strict adds noise where a query is refused.
/// </summary>
/// <param name="Book">Locates the log.</param>
/// <param name="MinRows">The owner's minimum row count m.</param>
/// <param name="HeldOut">The number of this party's persons who are not trained on.</param>
internal sealed record PreparationLog(Func<string> Book, int MinRows, int HeldOut = 0)
{
    /// <summary>Whether a filter chose the rows. Level strict then adds noise: its exact sums are only over approved cohorts.</summary>
    public bool IsFiltered { get; init; }

    /// <summary>The job's gate; null to keep the dataset's own.</summary>
    public Gate? Gate { get; init; }

    /// <inheritdoc cref="OwnerTableSource.NameOfSite"/>
    public Func<string, string?> NameOfSite { get; init; } = _ => null;

    /// <summary>A dataset whose log entries and requests describe this job.</summary>
    public OwnerTableSource ForJob(OwnerTableSource dataset) =>
        dataset with
        {
            Gate = Gate ?? dataset.Gate,
            NameOfSite = NameOfSite,
            HasPrivateJobs = HasPrivateJobs,
        };

    private string Author => Gate?.Author ?? "";

    /// <inheritdoc cref="OwnerTableSource.HasPrivateJobs"/>
    public Func<bool> HasPrivateJobs { get; init; } = () => false;

    public ExactAnswer Answer(RoundOrder order, TablePreparation preparation, Dataset rows, CancellationToken cancellation)
    {
        bool isAudited = QueryLevels.Of(order) == Protection.Audited;
        var book = OwnerBook.Transient();
        bool isExact = false;
        try
        {
            book = OwnerBook.Open(Book());
            bool needsEveryParty = order.KMin == order.Participants.Length;
            if (isAudited || (!IsFiltered && needsEveryParty))
            {
                Record(order, preparation, rows, book);
                isExact = true;
            }
        }
        catch (Exception e) when (e is BookRefusalException or IOException or UnauthorizedAccessException or InvalidDataException)
        {
            // An answer that is not in the log must not be exact.
        }

        var contributors = new ColumnContributors(preparation, order);

        // The server applies the default threshold to rows, so an owner with a higher one, or with persons, withholds small columns itself.
        bool serverScreens = MinRows <= TablePreparation.FullSupport && rows.Persons is null;
        long[] answer =
            isExact && isAudited && serverScreens
                ? contributors.Measure(rows, book, cancellation)
                : MeasureScreened(preparation, contributors, rows, book, isExact, cancellation);
        if (isExact)
        {
            return new ExactAnswer(answer) { Book = book };
        }

        return new ExactAnswer(answer) { Exemption = LogExemption.Noised };
    }

    /// <summary>Reads a task's rows, if the owner accepts its readings and filter. Logs the job or its refusal.</summary>
    /// <exception cref="NoAnswerException">An approval is missing, or the filter singles out rows.</exception>
    public TrainTest ReadAdmitted(OwnerTableSource dataset, RunId run, TableTask task, Func<TrainTest> read)
    {
        var source = ForJob(dataset);
        string text = task.Filter is null ? "training" : $"training where {task.FilterText}";
        var admission = new TableAdmission(source, run, text);
        admission.AdmitModel(task.Schema, task.Filter, CancellationToken.None);
        TrainTest? rows = null;
        void Read()
        {
            rows = TableAdmission.LoggingRefusal(() => source, run, text, task.Schema.ToJson(), read);
        }
        TableAdmission.Concealing(() => source, task.Filter, Read);
        return rows!;
    }

    /// <summary>Logs the rows that a task's filter keeps, before any round uses them.</summary>
    /// <param name="run">The run.</param>
    /// <param name="task">A task with a filter.</param>
    /// <param name="rows">The rows that it keeps.</param>
    /// <param name="level">The owner's level. At strict or in a project, a filter within m rows of an unrecorded one is refused.</param>
    /// <exception cref="NoAnswerException">The disclosure log refuses the filter.</exception>
    public void EnterFilter(RunId run, TableTask task, TrainTest rows, ProtectionLevel level)
    {
        var book = OwnerBook.Open(Book());
        var kept = SketchKeptRows(task, rows, book);
        string text = $"training where {task.Filter!.Text}";
        var question = new LoggedQuestion($"{run}", Author, text, level.Name(), MinRows, Sites: [], [kept]);
        bool isStrict = level != ProtectionLevel.Audited || Gate?.Project is not null;

        // CloseTraining compares the job with the recorded models, and leaves the decision to the owner.
        var recorded = TrainedRows.Read(Book()).Select(model => model.Text).Append(text).ToHashSet();
        var unrecorded = QuestionLog.Read(Book()).Where(earlier => !recorded.Contains(earlier.Text));
        bool refusesClose = isStrict && unrecorded.Any(earlier => question.Against(earlier) is not null);
        ExactGroup.Enter(() => book.EnterFilter(question, refusesClose));
    }

    private static RowSetSketch SketchKeptRows(TableTask task, TrainTest rows, OwnerBook book)
    {
        Dictionary<string, RowSetSketch.Column> columns = [];
        columns["target " + task.Target.Name] = Sketch((part, row) => part.TargetOf(row));
        foreach (var (index, input) in task.Inputs.All.Index())
        {
            double Feature(Dataset part, int row) => part.FeaturesOf(row)[index];
            columns["input " + input.Name] = Sketch(Feature);
        }

        int count = rows.Train.Count + rows.Test.Count;
        var kept = new RowSetSketch(count, count, [], columns);
        if (rows.Persons is not { } persons)
        {
            return kept;
        }

        int[] allRows = [.. Enumerable.Range(0, persons.Rows)];
        return kept with { Persons = PersonSketch.OfSet(persons, allRows, book.Salt) };

        RowSetSketch.Column Sketch(Func<Dataset, int, double> valueOf)
        {
            Dataset[] parts = [rows.Train, rows.Test];
            var values = parts.SelectMany(part => Enumerable.Range(0, part.Count), valueOf);
            return Packed(SketchOf([.. values], book));
        }
    }

    private long[] MeasureScreened(
        TablePreparation preparation,
        ColumnContributors contributors,
        Dataset rows,
        OwnerBook book,
        bool isExact,
        CancellationToken cancellation
    )
    {
        long[] answer = new long[preparation.Length];
        answer[0] = isExact ? 0 : 1;
        int mostRowsPerPerson = MostRowsPerPerson(rows.Persons);
        foreach (var (index, column) in preparation.Columns.Index())
        {
            cancellation.ThrowIfCancellationRequested();
            double[] values = column.ValuesIn(rows);
            var (summed, withheld) = rows.Persons is { } persons
                ? StrictMoments.Split(values, MinRows, persons)
                : StrictMoments.Split(values, MinRows);

            // The same values always get the same noise, so that repeated jobs cannot average it out.
            string context = $"{SketchKeys.Feature(column.Field.Name)} {rows.Count} {SketchOf(values, book).ValueDigest}";
            StrictMoments.Screen(summed, withheld, Draws($"counts {context}"), answer.AsSpan(column.Screening));
            if (isExact && !contributors.IsWithheld(index))
            {
                ColumnMoments.Write(summed, answer.AsSpan(column.Moments));
            }
            else
            {
                StrictMoments.WriteNoisy(summed, Draws($"moments {context}"), answer.AsSpan(column.Moments), mostRowsPerPerson);
            }
        }

        preparation.CountCategories(rows, MinRows, new CountNoise(book.Key), answer, cancellation);
        return contributors.Marked(answer);

        RandomDraws Draws(string context)
        {
            var stream = new KeyedBytes(book.Key, Encoding.UTF8.GetBytes(context));
            return new RandomDraws(stream.Fill);
        }
    }

    private static int MostRowsPerPerson(Persons? persons)
    {
        if (persons is not { Rows: > 0 })
        {
            return 1;
        }

        var rowsByPerson = Enumerable.Range(0, persons.Rows).CountBy(row => persons[row]);
        return rowsByPerson.Max(person => person.Value);
    }

    private void Record(RoundOrder order, TablePreparation preparation, Dataset rows, OwnerBook book)
    {
        var level = QueryLevels.Of(order);
        ColumnVersion Sketch(TablePreparation.Column column) => SketchOf(column.ValuesIn(rows), book);
        var sketches = preparation.Columns.ToDictionary(column => column.Field.Name, Sketch);
        if (level == Protection.Strict && sketches.Count > 0)
        {
            var features = ImmutableSortedDictionary.CreateBuilder<string, ColumnVersion>(StringComparer.Ordinal);
            foreach (var column in preparation.Columns)
            {
                string key = SketchKeys.Feature(column.Field.Name);
                features[key] = sketches[column.Field.Name];
                if (rows.Persons is { } persons)
                {
                    features[SketchKeys.ByPerson(key)] = SketchByPerson(column.ValuesIn(rows), persons, book);
                }
            }

            bool isSample = (long)HeldOut * order.Participants.Length >= MinRows;
            var entry = new ExactAnswers(ExactGroup.Of(order), MinRows, features.ToImmutable());
            book.EnterPreparation(entry, isSample);
        }

        var columns = sketches.ToDictionary(s => $"feature {s.Key}", s => Packed(s.Value));
        var covered = new RowSetSketch(rows.Count, rows.Count, [], columns);
        string text = PreparationEntries.TextOf(sketches.Keys);
        string levelName = QueryLevels.NameOf(level);
        var sites = QueryLevels.PartiesOf(order);
        book.EnterQuestion(new($"{order.Run}", Author, text, levelName, MinRows, sites, [covered]));
    }

    private static RowSetSketch.Column Packed(ColumnVersion sketch) => RowSetSketch.Column.Of(sketch.Digest, sketch);

    private static ColumnVersion SketchByPerson(double[] values, Persons persons, OwnerBook book)
    {
        int[] allRows = [.. Enumerable.Range(0, values.Length)];
        return PersonSketch.Of(persons, allRows, Hash, book.Salt);

        ulong Hash(int row) => OwnerTable.HashOf(values[row], levels: null);
    }

    private static ColumnVersion SketchOf(double[] values, OwnerBook book)
    {
        var sketch = new ColumnVersion(book.Salt);
        foreach (var (row, value) in values.Index())
        {
            sketch.Add(row, OwnerTable.HashOf(value, levels: null));
        }

        return sketch;
    }
}
