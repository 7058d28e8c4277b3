using DemoFl.Jobs;
using DemoFl.Learning;
using DemoFl.Node.Owner;
using DemoFl.Node.Standby;
using DemoFl.Privacy;
using DemoFl.Storage;

namespace DemoFl.Hosting.Nodes;

/// <summary>Supplies one party of a <see cref="NodeHost"/> with datasets and approvals, and keeps its models.</summary>
internal sealed class PartyJobs(NodeHost host, DatasetCatalog datasets, int party) : IJobOwner
{
    private readonly string _name = host.NameOf(party);

    private JobConsent Consent => field ??= new(host, _name);

    public IReadOnlyList<string> ListedDatasets => host.Data.Listed;

    public bool HasNamedDatasets => host.Data.Specs.Keys.Any(name => name != DataSettings.Unnamed);

    public bool ApprovesJobs => host.RequiresApproval;

    public bool KeepsModels => host.KeepsModels;

    public OwnerPolicy? Policy => host.Owner.Policy;

    public JobData Open(JobOffer offer)
    {
        using var samePolicy = host.Owner.Gate.EnterScope();
        if (KeepsModels && !offer.HasStandBy)
        {
            const string Text = "this server is of an earlier release and sends no final model, so --keep-model has no effect. Upgrade it.";
            DiagnosticSink.Report(NodeCodes.FinalModelNotSent.Of(Text));
        }

        var dataset = datasets.Find(offer.Dataset)
            ?? throw (
                offer.Dataset is { } name
                    ? new Holdup($"it has no dataset '{name}'").ToException(
                        _name,
                        $"the job uses the dataset '{name}'; add --dataset {name}=DATA"
                    )
                    : new Holdup("it has only named datasets; set dataset in the job").ToException(
                        _name,
                        "the job names no dataset; add --data"
                    )
            );
        var (written, budget) = (dataset.LastWrite(), host.Owner.Budget);
        var view = ViewOf(dataset, offer);
        var log = new PreparationLog(() => dataset.SpendingOf(party, budget)!.Book, host.MinRows, offer.Brief.Author)
        {
            HasPrivateJobs = HasPrivateJobs,
            NameOfSite = Consent.NameOf,
            Purpose = offer.Brief.Purpose,
        };
        var trainer = dataset.TrainerFor(party, offer.Run, host.MinRows, host.KeepsBook ? log : null);
        var decidedByJob = TaskRegistry.All.Where(task => task.HasOwnApproval(view)).Select(task => task.Name);
        SpendingRule? spending = null;
        return new JobData(
            host.Owner.RulesOf(_name),
            host.FloorsNow,
            trainer,
            TaskRegistry.HandlersFor([.. host.Owner.Subjects, .. host.Allowed, .. decidedByJob], view),
            () => spending ??= dataset.SpendingOf(party, host.KeepsBook ? budget : null),
            () => dataset.LastWrite() != written
        )
        {
            BeforeAnswer = BeforeAnswer,
        };

        void BeforeAnswer(JobOffer current)
        {
            Consent.RequireStillApproved(current, view);

            // A plan reads the table for each question, and asks again if it has changed.
            if (host.KeepsBook && view.Plan is null && dataset.LastWrite() != written)
            {
                string text =
                    $"{_name}'s dataset has changed, but the running job keeps the rows that it has read. "
                    + "To apply a correction or a withdrawal now, restart the node.";
                string subject = offer.Dataset is null ? _name : $"{_name}: {offer.Dataset}";
                DiagnosticSink.Report(NodeCodes.DatasetChangedInJob.Of(subject, text));
            }
        }
    }

    public void RequireApproval(JobOffer offer)
    {
        var dataset = datasets.Find(offer.Dataset)!;
        Consent.Require(offer, ViewOf(dataset, offer), dataset.LastWrite);
        if (offer.IsRestricted)
        {
            NotePrivate(offer);
        }

        if (party == 0)
        {
            host.Notices?.AtJob(offer.Dataset, offer.Terms.Model, hasEpsilon: offer.Terms.Noise is not null);
            if (offer.Declaration.TrainsWeights && offer.Terms is { Table: not null, Noise: null })
            {
                host.Notices?.AtExactTraining(offer.Dataset);
            }
        }
    }

    public void Close(Func<string, uint, bool> hasEnded)
    {
        if (ApprovesJobs && FailureOf(() => Consent.Forget(hasEnded)) is { } failure)
        {
            string text = $"{_name} cannot remove the approval of a job that has ended: {failure}";
            DiagnosticSink.Report(NodeCodes.ApprovalNotRemoved.Of(_name, text));
        }
    }

    public void KeepModel(JobOffer offer, Blob checkpoint)
    {
        string? path = null;
        if (FailureOf(() => path = KeptModel.Write(host.Owner.ModelsOf(_name), offer, checkpoint)) is { } failure)
        {
            DiagnosticSink.ReportAgain(NodeCodes.FinalModelNotSaved.Of(_name, $"{_name} cannot save the final model: {failure}"));
        }
        else if (path is not null)
        {
            host.ModelSaved(_name, path);
        }
    }

    public void Tell(string message) => host.Tell(message);

    public void TellOfEnd(string message) => (host.RunEnded ?? Tell)(message);

    private bool HasPrivateJobs() => File.Exists(host.Owner.PrivateJobsMark);

    private void NotePrivate(JobOffer offer)
    {
        DiagnosticSink.Report(NodeCodes.PrivateJob.Of($"job {offer.Brief.Number}", JobRequests.RecipientsOf(offer)));
        using var oneParty = host.Owner.Gate.EnterScope();
        if (host.KeepsBook && !HasPrivateJobs() && FailureOf(() => DurableFile.Write(host.Owner.PrivateJobsMark, _ => { })) is { } failure)
        {
            throw new Holdup("it cannot write to its state folder") { MayPass = true }.ToException(_name, failure.TrimEnd('.'));
        }
    }

    private PartyDataset ViewOf(NodeDataset dataset, JobOffer offer) =>
        dataset.ViewFor(party, host.MinRows, host.KeepsBook) with
        {
            Author = offer.Brief.Author,
            Purpose = offer.Brief.Purpose,
            Filter = offer.Terms.Filter,
            HasPrivateJobs = HasPrivateJobs,
            NameOfSite = Consent.NameOf,
            Plan = Consent.OfferIn(offer),
        };

    private static string? FailureOf(Action work)
    {
        try
        {
            work();
            return null;
        }
        catch (Exception e) when (Refusals.IsExpected(e))
        {
            return Refusals.Line(e);
        }
    }
}
