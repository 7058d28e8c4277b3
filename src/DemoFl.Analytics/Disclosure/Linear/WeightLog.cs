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
        QuestionWeights[] all = [.. earlier.Where(question => columns.Overlaps(question.Columns.Values)), .. asked];
        var vectors = VectorsOf(all, table, cancellation, change);
        int firstNew = all.Length - asked.Length;
        return (vectors.Count > LinearTest.MaxVectors ? null : new LinearTest(vectors, firstNew, table.ByPerson, cancellation), all);
    }

    /// <summary>The vectors of questions, of which the last has the snapshot's schema. See <see cref="Test"/> for the parameters.</summary>
    public WeightVectors VectorsOf(
        QuestionWeights[] questions,
        OwnerTable table,
        CancellationToken cancellation,
        Func<string, double[], double[]>? change = null
    )
    {
        return new WeightVectors(questions, table.Rows, (schema, fields) =>
        {
            bool isOwn = schema.ToJson() == questions[^1].Schema;
            var others = ReadFurther(schema, [.. fields.Where(field => !isOwn || !table.Has(field))], cancellation);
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
        });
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

        try
        {
            using var rows = source.Open(schema, fields);
            rows.TrackPersons(source.Person);
            return OwnerTable.Read(rows, [.. fields], source.Path, book.Salt, row => row % source.Parts == source.Part, cancellation);
        }
        catch (Exception e) when (e is InvalidDataException or MisfitException)
        {
            return null;
        }
    }
}
