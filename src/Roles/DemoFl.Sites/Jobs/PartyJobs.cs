using DemoFl.Analytics.BySite;
using DemoFl.Consent;
using DemoFl.JobCode;
using DemoFl.Jobs;
using DemoFl.Node.Owner;
using DemoFl.Node.Standby;
using DemoFl.Privacy;
using DemoFl.Protocol;
using DemoFl.Rounds;
using Microsoft.Extensions.Logging;

namespace DemoFl.Sites;

/// <summary>Supplies one party of a <see cref="SiteSettings"/> with datasets and approvals, and keeps its models.</summary>
internal sealed class PartyJobs(SiteSettings host, DatasetCatalog datasets, int party, ILoggerFactory logging) : IJobOwner, IAsyncDisposable
{
    private readonly string _name = host.NameOf(party);

    /// <summary>Created at first use, because a project finds its dataset's place through this object.</summary>
    private JobConsent Consent => LazyInitializer.EnsureInitialized(ref field, CreateConsent);

    private DatasetPlaces Places => LazyInitializer.EnsureInitialized(ref field, () => new(host, datasets, party, Consent));

    private RowReviews Rows => LazyInitializer.EnsureInitialized(ref field, () => new(host, datasets, party, Places));

    /// <summary>Supervises the code of the party's jobs. Created at first use, because it needs <see cref="Consent"/>.</summary>
    private PartyCode Code => LazyInitializer.EnsureInitialized(ref field, () => new PartyCode(host, Consent, datasets, party, logging));

    public IReadOnlyList<string> ListedDatasets => host.Data.Listed;

    public bool HasNamedDatasets => host.Data.Specs.Keys.Any(name => name != DataSettings.Unnamed);

    public bool ApprovesJobs => host.RequiresApproval || host.AsksBeforeTraining;

    public bool KeepsModels => host.KeepsModels;

    public bool TakesCode => host.Data.TakesCode || host.OwnFunctions is not null;

    public IReadOnlyList<V1.ProjectStanding> Projects => Consent.Projects.Reports.All;

    public OwnerPolicy? Policy => host.Owner.Policy;

    public JobData Open(JobOffer offer)
    {
        using var samePolicy = host.Owner.Gate.EnterScope();
        var dataset = DatasetOf(offer);
        var lastWriteAtOpening = dataset.LastWrite();
        Consent.Projects.Reopen(offer);
        var budget = host.Owner.Budget;
        var calls = offer.Declaration.CallsFunctions() ? OpenCode(offer) as FunctionsJob : null;
        var review = Rows.Open(dataset, offer);
        var view = CreateView(dataset, offer) with { Calls = calls, AcceptsCloseRows = () => review?.AcceptsCloseRows() == true };
        if (TaskRegistry.Answering(offer.Declaration)?.RefusalOf(view) is { } refusal)
        {
            throw new Holdup(refusal.Cause).ToException(_name, refusal.Text);
        }

        // Training code comes after the task's refusal, or its owner would be told to opt in to a job that cannot run here.
        var code = calls ?? OpenCode(offer);
        var log = Places.CreateLog(dataset, offer);
        var keptLog = host.KeepsBook ? log : null;
        var trainer = code is CodeRun run ? run.Trainer : dataset.TrainerFor(party, offer.Run, host.MinRows, keptLog);
        var handlers = TaskRegistry.HandlersFor(AllowedTasks(offer, view), view);
        var rules = host.Owner.RulesOf(_name);
        SpendingRule? spending = null;
        return new JobData(rules, host.FloorsNow, trainer, handlers, Spending, HasChanged)
        {
            GrantOf = current => new JobGrant(current, Consent, code, BeforeAnswer),
            IsQueued = code?.IsQueued,
            SitePlace = () => Places.Open(dataset, offer, log),
            CodeSites = host.KeepsBook ? CodeSitesOf(code, view) : null,
            HasCodeOf = later => OpenCode(later) == code,
        };

        bool HasChanged() => dataset.LastWrite() != lastWriteAtOpening;

        SpendingRule? Spending()
        {
            spending ??= dataset.SpendingOf(party, host.KeepsBook ? budget : null);
            return spending;
        }

        void BeforeAnswer(JobOffer current)
        {
            code?.Permit.Require();

            // The permit of site functions covers their job too, and each call checks the data itself.
            if (code is not FunctionsJob)
            {
                CheckJobAndRows(current);
            }

            Consent.RequireUsedApprovals(current);
        }

        void CheckJobAndRows(JobOffer current)
        {
            Consent.RequireStillApproved(current, view);
            (code as CodeRun)?.Terms.CompareTable?.Invoke();
            review?.BeforeAnswer();

            // A plan reads the table for each question, and asks again if it has changed.
            if (host.KeepsBook && view.Plan is null && review is null && HasChanged())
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
        Consent.InOneRequest(offer, () => RequireGrants(offer));
        if (offer.HasFewerReaders)
        {
            Places.RecordPrivateJob(offer);
        }

        // The parties of one process have one owner, who is told once.
        if (party == 0)
        {
            bool hasEpsilon = offer.Terms.Noise is not null;
            host.Notices?.AtJob(offer.Dataset, offer.Terms.Model, hasEpsilon);
            if (offer.Declaration.TrainsWeights && offer.Terms.Table is not null && !hasEpsilon && !host.AsksBeforeTraining)
            {
                host.Notices?.AtExactTraining(offer.Dataset);
            }
        }
    }

    public Node.NodeRefusedException? TakeWait(JobOffer offer) => Consent.Waits.Take(offer);

    public void Close(Func<string, uint, bool> hasEnded)
    {
        Code.Close(hasEnded);
        Consent.Projects.Close(hasEnded);
        try
        {
            Consent.Forget(hasEnded);
        }
        catch (Exception e) when (Refusals.IsExpected(e))
        {
            string text = $"{_name} cannot remove the approval of a job that has ended: {Refusals.Line(e)}";
            DiagnosticSink.Report(NodeCodes.ApprovalNotRemoved.Of(_name, text));
        }
    }

    public void RemoveState(Func<uint, bool> isGone) => Code.RemoveState(isGone);

    public void KeepModel(JobOffer offer, Blob checkpoint)
    {
        string? path;
        try
        {
            path = KeptModel.Write(host.Owner.ModelsOf(_name), offer, checkpoint);
        }
        catch (Exception e) when (Refusals.IsExpected(e))
        {
            DiagnosticSink.ReportAgain(NodeCodes.FinalModelNotSaved.Of(_name, $"{_name} cannot save the final model: {Refusals.Line(e)}"));
            return;
        }

        if (path is not null)
        {
            host.ModelSaved(_name, path);
        }
    }

    public void Tell(string message) => host.Tell(message);

    public void TellOfEnd(string message) => (host.RunEnded ?? Tell)(message);

    /// <summary>Ends the processes of the party's jobs.</summary>
    public ValueTask DisposeAsync() => Code.DisposeAsync();

    private static CodeSites? CodeSitesOf(ISupervisedJob? code, PartyDataset view) =>
        code switch
        {
            FunctionsJob { HasTable: true } job => new(IsStrict(view), job.Consent.IsToldOf) { Named = job.NamedSites },
            CodeRun { Terms.EnterTable: not null } => new(IsStrict(view), IsTold: _ => false),
            _ when view.Project is not null => new(IsStrict(view), IsTold: _ => false),
            _ => null,
        };

    /// <summary>A project's request promises the owner that changed sites wait for her, at every level.</summary>
    private static bool IsStrict(PartyDataset view) => !view.IsAudited || view.Project is not null;

    private JobConsent CreateConsent() => new(host, _name, new PartyProjects(host, datasets, party, offer => Places.Of(offer)));

    private void RequireGrants(JobOffer offer)
    {
        Consent.Projects.RequireToJoin(offer, Consent);
        Consent.Waits.RequireNoDenial(offer);
        if (Rows.TwinsOf(offer) is { } twins)
        {
            Consent.RequireGrants(offer, twins);
        }

        var code = OpenCode(offer);
        if (code?.IsQueued is { } isQueued && isQueued())
        {
            var queued = Holdup.Queued with { IsLifted = () => !isQueued() };
            throw new Node.NodeRefusedException($"{_name} waits for the cluster to run the job's code.") { Holdup = queued };
        }

        if (code is { Packages: { } packages } && !code.Permit.Holds())
        {
            packages.Require(_name, offer);
        }

        if (code is FunctionsJob functions)
        {
            functions.Consent.RequireToJoin();
            return;
        }

        var dataset = DatasetOf(offer);
        var training = code as CodeRun;
        var review = Rows.Of(offer);
        Func<ConsentPlace>? place = host.KeepsBook ? () => Places.Of(offer).Place : null;
        Consent.Require(offer, CreateView(dataset, offer), training?.Terms, dataset.LastWrite, place, OfRows);
        if (offer.Terms.HasWeights && dataset is LocalDataset { IsTable: true })
        {
            review?.RequireRead();
        }

        training?.RequireStarted(offer);

        Section? OfRows(bool needsApproval) => review?.SectionAtJoin(offer, needsApproval) ?? Rows.GuaranteeOf(offer, dataset);
    }

    /// <summary>The job's training code or site functions; null if it has neither.</summary>
    private ISupervisedJob? OpenCode(JobOffer offer)
    {
        if (offer.Declaration == ProjectDeclaration.Proposal)
        {
            return null;
        }

        var dataset = datasets.Find(offer.Dataset)!;
        return Code.Open(offer, () => Places.Open(dataset, offer, Places.CreateLog(dataset, offer)));
    }

    private NodeDataset DatasetOf(JobOffer offer) =>
        datasets.Find(offer.Dataset)?.With(Consent.Projects.Workspaces.ColumnsOf(offer)) ?? throw MissingDataset(offer.Dataset);

    private Node.NodeRefusedException MissingDataset(string? name)
    {
        if (name is null)
        {
            var unnamed = new Holdup("it has only named datasets; set dataset in the job");
            return unnamed.ToException(_name, "the job names no dataset; add --data");
        }

        var unknown = new Holdup($"it has no dataset '{name}'");
        return unknown.ToException(_name, $"the job uses the dataset '{name}'; add --dataset {name}=DATA");
    }

    /// <summary>The tasks that the owner allows by name, and those that need no consent or get it job by job.</summary>
    private List<string> AllowedTasks(JobOffer offer, PartyDataset view)
    {
        List<string> allowed = [.. host.Owner.Subjects, .. host.Allowed];
        var withOwnApproval = TaskRegistry.All.Where(task => task.HasOwnApproval(view));
        allowed.AddRange(withOwnApproval.Select(task => task.Name));
        if (offer.Declaration is { IsAllowedByDefault: true } or { NeedsApproval: true } || view.Project is not null)
        {
            allowed.Add(offer.Declaration.Task);
        }

        return allowed;
    }

    private PartyDataset CreateView(NodeDataset dataset, JobOffer offer) =>
        dataset.ViewFor(party, host.MinRows, host.KeepsBook) with
        {
            Gate = Consent.GateOf(offer),
            Filter = offer.Terms.Filter,
            MaySettle = SettleKey.IsIn(offer.Brief.Settings),
            HasPrivateJobs = Places.HasPrivateJobs,
            NameOfSite = Consent.NameOf,
            Plan = Consent.OfferIn(offer),
            IsAudited = host.Owner.LevelOf(offer.Dataset) == ProtectionLevel.Audited,
            Owner = new SiteOwner(_name)
            {
                Consents = Policy?.BySite,
                Book = host.KeepsBook ? () => Places.TrainerBook(offer) : null,
                Gate = Consent.GateOf(offer),
                Tell = line => host.Owner.Notifier?.Say(line),
            },
        };

    private sealed class JobGrant(JobOffer offer, JobConsent consent, ISupervisedJob? code, Action<JobOffer> beforeAnswer) : IJobGrant
    {
        public string? ObjectionToParties(RoundOrder order) => PartyProjects.ObjectionToParties(offer, consent, order);

        public OwnerBook? Charge(RoundOrder order, PartyAnswer answer)
        {
            beforeAnswer(offer);
            return consent.Projects.Release(offer, order, answer);
        }

        public void BeforeVector() => (code as CodeRun)?.Terms.EnterTable?.Invoke();
    }
}
