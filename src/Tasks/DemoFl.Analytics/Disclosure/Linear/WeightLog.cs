using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using DemoFl.Analytics.Studies;
using DemoFl.Learning;
using DemoFl.Privacy;
using DemoFl.Tables;

namespace DemoFl.Analytics.Disclosure;

/// <summary>
/// The weight vectors of a dataset's answers at level strict and of its approved ones, and the test of new questions against them.
/// </summary>
/// <param name="source">The dataset.</param>
/// <param name="book">Its disclosure log.</param>
internal sealed class WeightLog(OwnerTableSource source, OwnerBook book)
{
    /// <summary>The spans by a log's first entry. A node keeps the entries that it has parsed, and so their spans.</summary>
    private static readonly ConditionalWeakTable<QuestionWeights, RecentSpans> Spans = [];

    /// <summary>The last result of <see cref="ReadFurther"/>, with its schema.</summary>
    private (string Schema, OwnerTable Table)? _read;

    /// <summary>Whether a test may read the columns of all earlier questions, so that it always extends the last test's span.</summary>
    public bool ReadsAllColumns { get; init; }

    /// <summary>The entries, oldest first.</summary>
    /// <exception cref="InvalidDataException">The file is damaged.</exception>
    public static QuestionWeights[] Read(OwnerTableSource source) =>
        [.. JsonLines.Read(OwnerBook.WeightsPathOf(source.Book), StudyJson.Default.QuestionWeights, out _)];

    /// <summary>Those of the entries that were answered in an approved plan.</summary>
    public QuestionWeights[] ApprovedOf(QuestionWeights[] entries)
    {
        var approved = QuestionLog.Read(source.Book).Where(question => question.Level == "approved");
        var texts = approved.Select(question => question.Text).ToHashSet();
        return Array.FindAll(entries, entry => texts.Contains(entry.Name));
    }

    /// <summary>Tests new questions against the earlier ones that share a column; null if there are too many vectors.</summary>
    /// <param name="earlier">The log's entries.</param>
    /// <param name="asked">The new questions.</param>
    /// <param name="table">The snapshot that they read. Further columns are read from the file.</param>
    /// <param name="cancellation">Ends the work.</param>
    /// <param name="change">Replaces the values of a column, given its name; null to test them as they are.</param>
    /// <returns>The test, and the questions that its indices refer to.</returns>
    public (LinearTest? Test, QuestionWeights[] Questions) Test(
        QuestionWeights[] earlier,
        QuestionWeights[] asked,
        OwnerTable table,
        CancellationToken cancellation,
        Func<string, double[], double[]>? change = null
    )
    {
        var columns = asked.SelectMany(question => question.Columns.Values).ToHashSet();
        var byRelation = earlier.ToLookup(question => columns.Overlaps(question.Columns.Values));
        QuestionWeights[] all = [.. byRelation[true], .. asked];
        var recent = change is null && earlier is [var first, ..] ? Spans.GetOrCreateValue(first) : null;
        var vectors = recent is not null && ReadsAllColumns ? WithUnrelated(all, [.. byRelation[false]], table, cancellation) : null;
        vectors ??= VectorsOf(all, table, cancellation, change);
        if (vectors.Count > LinearTest.MaxVectors)
        {
            return (null, all);
        }

        return (new LinearTest(vectors, all.Length - asked.Length, table.ByPerson, recent, cancellation), all);
    }

    /// <summary>The vectors of questions, of which the last has the snapshot's schema. See <see cref="Test"/> for the parameters.</summary>
    public WeightVectors VectorsOf(
        QuestionWeights[] questions,
        OwnerTable table,
        CancellationToken cancellation,
        Func<string, double[], double[]>? change = null,
        QuestionWeights[]? unrelated = null
    )
    {
        return new WeightVectors(questions, table.Rows, ColumnsOf, unrelated);

        Func<int, double[]?> ColumnsOf(TableSchema schema, ImmutableArray<int> fields)
        {
            bool isOwn = schema.ToJson() == questions[^1].Schema;
            var others = isOwn && fields.All(table.Has) ? null : ReadFurther(schema, [.. fields], cancellation);
            if (others is not null && others.Rows != table.Rows)
            {
                throw new NoAnswerException("its dataset has changed during the question; ask again");
            }

            var values = new Dictionary<int, double[]>();
            foreach (int field in fields)
            {
                if ((isOwn && table.Has(field) ? table : others) is { } holder)
                {
                    values[field] = change?.Invoke(holder.NameOf(field), holder[field]) ?? holder[field];
                }
            }

            return field => values.GetValueOrDefault(field);
        }
    }

    /// <summary>
    /// Reads other columns. Null if the table no longer fits. It has then changed, which the rule on changed columns covers.
    /// </summary>
    public OwnerTable? ReadFurther(TableSchema schema, int[] fields, CancellationToken cancellation)
    {
        if (fields is [])
        {
            return null;
        }

        string json = schema.ToJson();
        if (_read is { } known && known.Schema == json && Array.TrueForAll(fields, known.Table.Has))
        {
            return known.Table;
        }

        try
        {
            using var rows = source.Open(schema, fields);
            rows.TrackPersons(source.Person);
            bool IsOwn(long row) => row % source.Parts == source.Part;
            var table = OwnerTable.Read(rows, [.. fields], source.Path, book.Salt, row => IsOwn(row), cancellation);
            _read = (json, table);
            return table;
        }
        catch (Exception e) when (e is InvalidDataException or MisfitException)
        {
            return null;
        }
    }

    /// <summary>Null if the unrelated questions would impair the test, because they are too many or their columns cannot be read.</summary>
    private WeightVectors? WithUnrelated(
        QuestionWeights[] questions,
        QuestionWeights[] unrelated,
        OwnerTable table,
        CancellationToken cancellation
    )
    {
        try
        {
            var vectors = unrelated is [] ? null : VectorsOf(questions, table, cancellation, unrelated: unrelated);
            return vectors is { IsComplete: true, Count: <= LinearTest.MaxVectors } ? vectors : null;
        }
        catch (Exception e) when (DisclosurePreview.IsFailure(e))
        {
            return null;
        }
    }
}
