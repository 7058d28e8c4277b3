using DemoFl.Consent;
using DemoFl.Learning;
using DemoFl.Privacy;
using DemoFl.Protocol;
using DemoFl.Tables;

namespace DemoFl.Analytics.Disclosure;

/// <summary>
/// Decides whether a job may read a table with its schema and filter, and logs the question. Nothing here is for a job with an epsilon,
/// or for a dataset without a disclosure log.
/// </summary>
/// <param name="source">The dataset.</param>
/// <param name="run">The job's run.</param>
/// <param name="text">The question, for the owner.</param>
internal sealed class TableAdmission(OwnerTableSource source, RunId run, string text)
{
    /// <summary>Runs a party's work for a round, and logs a refusal.</summary>
    public static T LoggingRefusal<T>(Func<OwnerTableSource> source, RunId run, string text, string schema, Func<T> work)
    {
        try
        {
            return work();
        }
        catch (Exception refusal) when (refusal is NoAnswerException or MisfitException or InvalidDataException)
        {
            try
            {
                if (source() is { KeepsBook: true } dataset)
                {
                    new AskedQuestion($"{run}", dataset.Author, text, schema) { Refusal = refusal.Message }.AppendTo(dataset.Book);
                }
            }
            catch (Exception e) when (e is NoAnswerException or IOException or UnauthorizedAccessException or InvalidDataException)
            {
                // The refusal stands, and its reason matters more than the log's.
            }

            throw;
        }
    }

    /// <summary>
    /// Runs work whose refusal depends on the rows that a filter keeps. Only the owner hears such a reason; the analyst hears the same as
    /// for a filter that is not approved.
    /// </summary>
    public static void Concealing(Func<OwnerTableSource> source, RowFilter? filter, Action work)
    {
        try
        {
            work();
        }
        catch (NoAnswerException refusal) when (filter is not null && source() is { AsksOwner: true } dataset)
        {
            TableRead.Warn(
                dataset.Path,
                StudyCodes.ApprovedFilterRefused.Of(
                    filter.Text,
                    $"The filter '{TextTable.Printable(filter.Text)}' is approved, but refused: {refusal.Message}."
                )
            );
            throw new NoAnswerException(DatasetConsent.Unapproved(filter), refusal);
        }
    }

    /// <summary>Admits training or trees, which read the schema's inputs and target.</summary>
    /// <inheritdoc cref="Admit" path="/exception"/>
    public void AdmitModel(TableSchema schema, RowFilter? filter, CancellationToken cancellation) =>
        LoggingRefusal(
            () => source,
            run,
            text,
            schema.ToJson(),
            () =>
            {
                var fields = schema.Inputs.Add(schema.Target!.Value);
                using var rows = source.Open(schema, fields);
                Admit(rows, fields, source.AsksOwner, filter, cancellation);
                return true;
            }
        );

    /// <summary>Returns if the job may read these fields. Readings and a filter that need the owner's approval leave requests.</summary>
    /// <param name="rows">The file, opened for the fields. With a filter, its rows may be read.</param>
    /// <param name="fields">The fields.</param>
    /// <param name="asksOwner">False at level audited, which flags a changed reading and needs no approval.</param>
    /// <param name="filter">The filter of training or trees, or null.</param>
    /// <param name="cancellation">Aborts reading.</param>
    /// <exception cref="NoAnswerException">An approval is missing. The message is the same whatever the rows are.</exception>
    public void Admit(SchemaRows rows, IEnumerable<int> fields, bool asksOwner, RowFilter? filter, CancellationToken cancellation)
    {
        var reading = ColumnReadings.Pin(source, rows, fields, cancellation);
        if (asksOwner)
        {
            source.Consent.RequireReading(reading, filter, request => Describe(request, filter!, rows, fields, cancellation));
        }

        var asked = new AskedQuestion($"{run}", source.Author, text, rows.Schema.ToJson())
        {
            ChangedReadings = reading?.Details ?? [],
            Project = source.Project?.Id,
        };
        asked.AppendTo(source.Book);
    }

    /// <summary>In a project, the rows outside the cohort hide nobody, because another job can leave out just those.</summary>
    private Ask Describe(Ask request, RowFilter filter, SchemaRows rows, IEnumerable<int> fields, CancellationToken cancellation)
    {
        var cohort = source.Project?.Terms.Where is { } where ? new RowFilter(where, rows.Schema) : null;
        rows.Warns = false;
        rows.TrackPersons(source.Person);
        double[] row = new double[rows.Values.Length];
        List<int> kept = [];
        List<int> dropped = [];
        for (int number = 0; rows.Read(); number++)
        {
            cancellation.ThrowIfCancellationRequested();
            rows.Values.CopyTo(row);
            if (!double.IsNaN(row[rows.Schema.Target!.Value]) && cohort?.Keeps(row) != false)
            {
                (filter.Keeps(row) ? kept : dropped).Add(number);
            }
        }

        string[] details =
        [
            $"It keeps {kept.Count} of your rows{(cohort is null ? "" : " in the project's cohort")} and leaves out {dropped.Count}.",
            "Do not approve a filter that is aimed at a person. Whether the node then takes part would tell a fact about them.",
        ];
        var ofRows = (kept.Count, dropped.Count);
        var ofPersons = rows.IdentifyPersons() is { } persons ? (persons.CountIn(kept), persons.CountIn(dropped)) : ofRows;
        string[] columns = [.. fields.Select(field => rows.Schema.Fields[field].Name)];
        return request with { Details = details, Summary = RequestRatings.OfFilter(ofRows, ofPersons, columns) };
    }
}
