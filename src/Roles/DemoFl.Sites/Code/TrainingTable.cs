using DemoFl.Analytics;
using DemoFl.Consent;
using DemoFl.JobCode;
using DemoFl.Jobs;
using DemoFl.Learning;
using DemoFl.Node.Standby;
using DemoFl.Rounds.Functions;

namespace DemoFl.Sites;

/// <summary>The table that a node hands over to an announced job's training code.</summary>
internal sealed class TrainingTable
{
    private readonly SiteSettings _host;
    private readonly JobOffer _offer;
    private readonly CodeTable _terms;
    private readonly TableHandover _handover;

    /// <exception cref="InvalidDataException">The announced schema is invalid.</exception>
    /// <exception cref="FormatException">The announced filter does not fit it.</exception>
    public TrainingTable(SiteSettings host, JobOffer offer, Func<OwnerTableSource?> sitePlace)
    {
        _host = host;
        _offer = offer;
        _terms = CodeTable.Parse(offer.Terms.Plan);
        _handover = _terms.Bind();
        Log = new TrainingCodeLog(host, offer, _terms, sitePlace);
    }

    public TrainingCodeLog Log { get; }

    public required Tables.IKeptColumns Kept { get; init; }

    private string? Where => _terms.Where;

    /// <summary>Whether a job with code asks for a table. An evaluation announces its own request in the same field.</summary>
    public static bool IsIn(JobOffer offer) => offer.Terms is { HasWeights: true, CodeSha256: not "", Plan: not "" };

    /// <summary>Binds the approval of code to the schema and the filter, either of which could single out a person.</summary>
    public Ask AddTo(Ask code)
    {
        string rows = Where is null ? "All rows of your table" : $"The rows where {Analytics.Disclosure.RequestWords.Clipped(Where, 8)}";
        string[] schema = [.. _terms.Schema.Split('\n').Select(line => $" {line}")];
        return code with
        {
            Version = $"{code.Version} {Ask.IdOf(_offer.Terms.Plan)}",
            Summary = code.Summary! with
            {
                Persons = rows,
                Columns = _handover.ColumnNames,
                Also = "Approval covers every job with this code, schema and filter. Nobody reviews its hyperparameters and start file.",
            },
            Details = [.. code.Details, $"Row filter: {Where ?? "none"}", "Schema:", .. schema],
        };
    }

    /// <summary>Reads the table under the present policy.</summary>
    /// <exception cref="CodeException">It does not fit the job, has a withheld column or too few persons, or needs an approval.</exception>
    public TableValue Read(CancellationToken cancellation)
    {
        const string Unreadable = "its table cannot be read for the job's code; its owner has the details";
        bool hasNoise = _offer.Terms.Noise is not null;
        HandedTable table;
        try
        {
            var dataset = _host.Data.SourceFor(_host.Owner, _offer.Dataset ?? DataSettings.Unnamed)! with { Kept = Kept };
            var source = dataset.TableOf(party: 0);
            table = _handover.Read(source with { KeepsBook = _host.KeepsBook }, cancellation);
        }
        catch (NoAnswerException barred)
        {
            throw new CodeException(barred.Message, barred.Message);
        }
        catch (Exception e) when (Refusals.IsExpected(e))
        {
            throw new CodeException(Datasets.ReasonOf(e, hasNoise) ?? Unreadable, Refusals.Line(e).TrimEnd('.'));
        }
        catch (Exception e) when (MemoryLimit.Caused(e))
        {
            throw new CodeException(hasNoise ? Unreadable : DropReasons.DatasetTooLarge, MemoryLimit.DatasetTooLarge);
        }

        string few = TableHandover.TooFew(_host.MinRows);
        if (table.Persons < _host.MinRows)
        {
            throw new CodeException(hasNoise ? Unreadable : few, few);
        }

        Log.Admit(table);
        return table.Value;
    }
}
