using DemoFl.Analytics;
using DemoFl.Learning;
using DemoFl.Node.Standby;
using DemoFl.Privacy;
using DemoFl.Storage;

namespace DemoFl.Sites;

/// <summary>Opens the places where one party records a dataset's answers, sites and requests.</summary>
internal sealed class DatasetPlaces(SiteSettings host, DatasetCatalog datasets, int party, JobConsent consent)
{
    private readonly string _name = host.NameOf(party);

    public PreparationLog CreateLog(NodeDataset dataset, JobOffer offer)
    {
        var budget = host.Owner.Budget;
        var openBook = () => dataset.SpendingOf(party, budget)!.Book;
        return new PreparationLog(openBook, host.MinRows)
        {
            Gate = consent.GateOf(offer),
            HasPrivateJobs = HasPrivateJobs,
            NameOfSite = consent.NameOf,
        };
    }

    /// <summary>The disclosure log and the requests of a job's dataset, for a node that keeps logs.</summary>
    public OwnerTableSource Of(JobOffer offer)
    {
        var dataset = datasets.Find(offer.Dataset)!;
        return Open(dataset, offer, CreateLog(dataset, offer))!;
    }

    /// <summary>The record of sites lies beside a table's disclosure log, or else in the state folder. A local run keeps none.</summary>
    public OwnerTableSource? Open(NodeDataset dataset, JobOffer offer, PreparationLog job)
    {
        if (!host.KeepsBook && !host.Stays)
        {
            return null;
        }

        bool isAudited = host.Owner.LevelOf(offer.Dataset) == ProtectionLevel.Audited;
        if (host.KeepsBook && dataset.TableLogOf(party) is { } log)
        {
            // The owner's commands find a table's requests by its log, and a renamed table inherits only with it.
            OwnerBook.Open(log.Book);
            return PlaceAt(log.Book, Path.GetFullPath(log.Table));
        }

        return PlaceAt(TrainerBook(offer), _name);

        OwnerTableSource PlaceAt(string book, string name) =>
            job.ForJob(OwnerTableSource.WithoutRows(book) with { PlaceName = name, IsAudited = isAudited });
    }

    /// <summary>The path of the disclosure log that the state folder has for the job's dataset.</summary>
    public string TrainerBook(JobOffer offer) => host.Owner.TrainerBookOf(_name, offer.Dataset ?? DataSettings.Unnamed);

    public bool HasPrivateJobs() => File.Exists(host.Owner.PrivateJobsMark);

    public void RecordPrivateJob(JobOffer offer)
    {
        DiagnosticSink.Report(NodeCodes.PrivateJob.Of($"job {offer.Brief.Number}", JobRequests.RecipientsOf(offer)));
        using var oneParty = host.Owner.Gate.EnterScope();
        if (!host.KeepsBook || HasPrivateJobs())
        {
            return;
        }

        try
        {
            DurableFile.Write(host.Owner.PrivateJobsMark, _ => { });
        }
        catch (Exception e) when (Refusals.IsExpected(e))
        {
            string failure = Refusals.Line(e);
            var unwritable = new Holdup("it cannot write to its state folder") { MayPass = true };
            throw unwritable.ToException(_name, failure.TrimEnd('.'));
        }
    }
}
