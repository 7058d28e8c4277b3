using DemoFl.Analytics;
using DemoFl.Consent;
using DemoFl.JobCode;
using DemoFl.Learning;
using DemoFl.Node;
using DemoFl.Node.Standby;
using DemoFl.Node.Trainers;
using DemoFl.Storage;
using Microsoft.Extensions.Logging;

namespace DemoFl.Sites;

/// <summary>Checks an announced job of training code against the node's datasets and policy, and makes its <see cref="CodeRun"/>.</summary>
internal sealed class TrainingAdmission(SiteSettings host, JobConsent consent, ILoggerFactory logging)
{
    private const string OnlyForCode = "its dataset is only for jobs that bring their code; set code in the job";

    /// <summary>Null if neither the job nor its dataset is for code.</summary>
    /// <exception cref="NodeRefusedException">Only one of them is, or the policy rules the code out.</exception>
    public JobMaker? Admit(JobOffer offer, Func<OwnerTableSource?> sitePlace)
    {
        string spec = host.Data.Specs[offer.Dataset ?? DataSettings.Unnamed];
        if (offer.Terms.CodeSha256 is "")
        {
            return DataSettings.CodePathOf(spec) is null ? null : throw CodeAdmission.Refusal(host.Name, OnlyForCode);
        }

        bool asksForTable = TrainingTable.IsIn(offer);
        string? data = asksForTable ? host.Data.PathForCode(spec) : DataSettings.CodePathOf(spec);
        var runtime = CodeAdmission.InRuntime(host, offer).Code;
        if (data is null || runtime.Python is null || host.Count > 1)
        {
            string python = runtime.Setting("python", "--code-python");
            string offered = asksForTable ? "a table, without --count" : "the data as code:PATH";
            string remedy = $"the job brings its own code; to review and run it, set {python} and offer {offered}";
            throw Holdup.NoCode.ToException(host.Name, remedy);
        }

        if (asksForTable && !Datasets.IsTable(spec))
        {
            throw CodeAdmission.Refusal(host.Name, CodeAdmission.NoTable);
        }

        CodeAdmission.RequireEnforceable(host, offer, data, asksForTable);
        return _ => Make(offer, data, sitePlace);
    }

    private CodeRun Make(JobOffer offer, string data, Func<OwnerTableSource?> sitePlace)
    {
        var code = CodeAdmission.ArchiveOf(host.Name, offer);
        try
        {
            var kept = consent.Projects.Workspaces.ColumnsOf(offer);
            var workspace = consent.Projects.Workspaces.ForCode(offer, data);
            var table = TrainingTable.IsIn(offer) ? new TrainingTable(host, offer, sitePlace) { Kept = kept } : null;
            var settings = CodeAdmission.InRuntime(host, offer).CodeFor(host.Owner, data, showsData: table is null);
            var terms = TermsOf(offer, code, data, table, settings);
            var site = new CodeSite(settings, data, terms.Folder.FullName)
            {
                Threads = host.Data.Threads,
                Table = table is null ? null : table.Read,
                EarlierState = StateOfStart(offer, terms.Folder),
                Workspace = workspace,
            };
            return new CodeRun(offer, terms, site, run => PermitOf(run, workspace), logging.CreateLogger<ExternalTrainer>(), host.Clock);
        }
        catch (Exception e) when (Refusals.IsExpected(e))
        {
            throw CodeAdmission.CannotUnpack(host.Name, e);
        }
    }

    private TrainingTerms TermsOf(JobOffer offer, CodeArchive code, string data, TrainingTable? table, CodeSettings runtime)
    {
        var request = CodeRequest.Of(code, offer.Brief, runtime);
        request = table?.AddTo(request) ?? request;
        if (offer.HasTwoSites)
        {
            request = request with { Summary = TwoSites.AddTo(request.Summary!) };
        }

        var store = new CodeStore(host.Owner.State, data);
        string ofTable = table is null ? "" : $"-{Ask.IdOf(offer.Terms.Plan)}";

        // The state may hold rows that another account could read.
        string ofService = runtime.Service is { } service ? $"-{service.Id}" : "";

        // The state may hold copies from a workspace, so only that project's jobs continue it.
        string ofProject = consent.Projects.Of(offer) is { Terms.Scope.HasWorkspace: true } project ? $".{project.Id}" : "";
        var folder = new CodeJobFolder(store, host.Name, offer.Run, code.Hash + ofService + ofProject, ofTable);
        return new TrainingTerms(host.Name, code, store, request, folder)
        {
            CompareTable = table is null ? null : table.Log.CompareAgain,
            EnterTable = table is null ? null : table.Log.Enter,
        };
    }

    private CodePermit PermitOf(CodeRun run, CodeWorkspace? workspace)
    {
        var terms = run.Terms;
        var code = new Section(terms.Store.Place, terms.Request);
        return new CodePermit(IsApproved, LogStart) { Workspace = workspace };

        bool IsApproved() => !IsStopped() && Gate.Silent.Covers(code) && consent.Allows(run.Offer);

        bool IsStopped() => host.Controls?.HoldupOf(run.Offer.Run) is not null;

        void LogStart() => CodeAdmission.LogStart(host, run.Offer, terms.Code, terms.Store.Data);
    }

    /// <summary>Under the policy's <c>columns</c> there is none, because an earlier job may have stored a withheld column in it.</summary>
    private string? StateOfStart(JobOffer offer, CodeJobFolder folder)
    {
        string model = offer.Terms.StartSha256;
        string? state = folder.StateOf(model);
        if (state is null || host.Owner.Policy?.Columns is null)
        {
            return state;
        }

        const string Text =
            "Under the policy's columns, code gets no earlier job's state. Any local tensors start from their initial values.";
        DiagnosticSink.Report(TrainerCodes.LocalTensorsReset.Of(model, Text).ForOwner());
        return null;
    }
}
