using DemoFl.Analytics;
using DemoFl.JobCode;
using DemoFl.Jobs;
using DemoFl.Learning;
using DemoFl.Node;
using DemoFl.Node.Standby;
using DemoFl.Rounds.Functions;
using DemoFl.Storage;

namespace DemoFl.Sites;

/// <summary>Checks an announced job of site functions against a party's datasets and policy, and makes its <see cref="FunctionsJob"/>.</summary>
internal sealed class FunctionsAdmission(SiteSettings host, JobConsent consent, DatasetCatalog datasets, int party)
{
    private readonly string _name = host.NameOf(party);

    /// <param name="offer">The announcement.</param>
    /// <param name="sitePlace">See <see cref="JobData.SitePlace"/>.</param>
    /// <exception cref="NodeRefusedException">The job does not fit the dataset, or the policy rules it out.</exception>
    public JobMaker Admit(JobOffer offer, Func<OwnerTableSource?> sitePlace)
    {
        var request = FunctionsRequest.Find(offer.Terms.Plan) ?? throw Refusal("the job is invalid");
        RequireAcceptable(offer, request);
        return idle =>
        {
            var terms = TermsOf(offer, request, sitePlace);
            return new FunctionsJob(terms, new FunctionsConsent(host, consent, terms), idle);
        };
    }

    /// <summary>No refusal here depends on the rows, because the owner has not approved anything yet.</summary>
    private void RequireAcceptable(JobOffer offer, FunctionsRequest request)
    {
        if (offer.Terms is not { HasFixedParties: true, HasGroups: false, Delivery.HasLeaders: true, Noise: null })
        {
            throw Refusal("site functions need exact secure sums over a fixed set of parties, and the server has announced others");
        }

        string spec = SpecOf(offer);
        bool hasCode = offer.Terms.CodeSha256 is not "";
        if (!hasCode && host.OwnFunctions is null)
        {
            throw Refusal("the job has no code, and this party has no functions of its own; set code in the job");
        }

        if (!hasCode && !ArgumentRules.Match(request.Rules, host.OwnMarks ?? [], isInProject: offer.Project is not ""))
        {
            throw Refusal(ArgumentRules.Mismatch);
        }

        if (hasCode && host.Data.PathForCode(spec) is null)
        {
            const string Remedy =
                "the job brings site functions; to review and run them, name an interpreter with --code-python or "
                + "--code-rscript, and offer a table or code:PATH";
            throw Holdup.NoCode.ToException(_name, Remedy);
        }

        if (request.Schema is not null && !Datasets.IsTable(spec))
        {
            throw Refusal(CodeAdmission.NoTable);
        }

        if (request.Schema is null && hasCode && Datasets.IsTable(spec))
        {
            throw Refusal("its owner offers this dataset as a table, and the job has no schema; set schema");
        }

        if (request.Released is not [] && host.Owner.Policy?.BySite == false)
        {
            throw Refusal("its owner's policy releases no figures of its own site (by-site), and the job has released functions");
        }

        CodeAdmission.RequireEnforceable(
            host,
            offer,
            hasCode ? host.Data.PathForCode(spec) : null,
            handsOverTable: request.Schema is not null
        );
    }

    private FunctionsOffer TermsOf(JobOffer offer, FunctionsRequest request, Func<OwnerTableSource?> sitePlace)
    {
        var code = CodeOf(offer);
        string? path = code is null ? null : host.Data.PathForCode(SpecOf(offer));
        var settings = path is null ? host.Data.Code : RuntimeOf(offer).CodeFor(host.Owner, path, showsData: request.Schema is null);
        var kept = consent.Projects.Workspaces.ColumnsOf(offer);
        var workspace = consent.Projects.Workspaces.ForCode(offer, path);
        var gate = consent.GateWithoutProject(offer);
        PartyDataset View() => datasets.Find(offer.Dataset)!.With(kept).ViewFor(party, host.MinRows, host.KeepsBook);
        var data = new SiteData
        {
            Handover = HandoverOf(request),
            Source = () => (View() with { Gate = gate }).LoggedSource(),
            LastWrite = () => datasets.Find(offer.Dataset)!.LastWrite(),
            DatasetDigest = workspace is null ? null : workspace.Workspace.Digest,
            Offered = request.Schema is null && settings.Service is null ? path : null,
            Service = settings.Service,
            Hidden = settings.Hidden,
        };
        return new FunctionsOffer(offer, request, host.Owner.State, _name)
        {
            Code = code,
            DataPath = path,
            Settings = settings,
            Data = data,
            MinRows = Math.Max(request.MinRows, host.MinRows),
            SitePlace = sitePlace,
            Threads = host.Data.Threads,
            KeepsBook = host.KeepsBook,
            OwnFunctions = host.OwnFunctions,
            Rehearsal = host.Rehearsal,
            Workspace = workspace,
        };
    }

    private TableHandover? HandoverOf(FunctionsRequest request)
    {
        try
        {
            return request.Schema is null ? null : new TableHandover(request);
        }
        catch (Exception e) when (Refusals.IsExpected(e))
        {
            throw new Holdup("it cannot read the job's schema or cohort").ToException(_name, Refusals.Line(e).TrimEnd('.'));
        }
    }

    private CodeArchive? CodeOf(JobOffer offer)
    {
        if (offer.Terms.CodeSha256 is "")
        {
            return null;
        }

        var code = CodeAdmission.ArchiveOf(_name, offer);
        bool isR = code.Entry == CodeArchive.RFunctions;
        var runtime = RuntimeOf(offer).Code;
        if ((isR ? runtime.Rscript : runtime.Python) is null)
        {
            string setting = isR ? runtime.Setting("rscript", "--code-rscript") : runtime.Setting("python", "--code-python");
            string told = $"its owner has not opted in to code in {(isR ? "R" : "Python")}";
            throw new Holdup(told).ToException(_name, $"{told}; to review and run it, set {setting}");
        }

        return code;
    }

    private DataSettings RuntimeOf(JobOffer offer) => CodeAdmission.InRuntime(host, offer);

    private string SpecOf(JobOffer offer) => host.Data.Specs[offer.Dataset ?? DataSettings.Unnamed];

    private NodeRefusedException Refusal(string reason) => CodeAdmission.Refusal(_name, reason);
}
