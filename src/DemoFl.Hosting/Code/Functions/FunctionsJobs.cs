using System.Globalization;
using DemoFl.Functions;
using DemoFl.Hosting.Nodes;
using DemoFl.Jobs;
using DemoFl.Learning;
using DemoFl.Node;
using DemoFl.Node.Standby;
using DemoFl.Storage;

namespace DemoFl.Hosting.Code;

/// <summary>The open jobs of site functions at one party. A job keeps its process while others have their turns. Thread-safe.</summary>
internal sealed class FunctionsJobs(NodeHost host, DatasetCatalog datasets, int party) : IAsyncDisposable
{
    /// <summary>Bounds the processes and tables that a server can make a party hold.</summary>
    private const int MaxOpen = 8;

    private readonly Lock _gate = new();
    private readonly string _name = host.NameOf(party);

    /// <summary>Least recently announced first.</summary>
    private readonly List<(FunctionsOffer Terms, FunctionsJob Job)> _open = [];
    private readonly List<Task> _closing = [];

    /// <summary>The announced job, of which this call reads and starts nothing.</summary>
    /// <param name="offer">The announcement.</param>
    /// <param name="sitePlace">See <see cref="JobData.SitePlace"/>.</param>
    /// <exception cref="NodeRefusedException">The job does not fit the dataset, or the policy rules it out.</exception>
    public FunctionsJob Open(JobOffer offer, Func<OwnerTableSource?> sitePlace)
    {
        using var scope = _gate.EnterScope();
        var request = FunctionsRequest.Find(offer.Terms.Plan)
            ?? throw Refusal("the job is invalid, or of a later release; upgrade the node");
        RequireAcceptable(offer, request);
        var open = _open.Find(known => IsSame(known.Terms.Offer));
        _open.Remove(open);

        // The announcement replaces any other of its run or number.
        _open.FindAll(known => known.Terms.Offer.Run == offer.Run || known.Terms.Offer.Brief.Number == offer.Brief.Number).ForEach(Close);
        if (open.Job is null)
        {
            var terms = TermsOf(offer, request, sitePlace);
            _open.SkipLast(MaxOpen - 1).ToList().ForEach(Close);
            open = (terms, new FunctionsJob(host, terms, Task.WhenAll(_closing)));
        }

        open.Terms.Offer = offer;
        _open.Add(open);
        return open.Job;

        bool IsSame(JobOffer other) => other.Brief.Number == offer.Brief.Number && FunctionsOffer.IdOf(other) == FunctionsOffer.IdOf(offer);
    }

    /// <summary>Ends the processes of the jobs that have ended, given by run id and job number, and deletes their summed results.</summary>
    public void Close(Func<string, uint, bool> hasEnded)
    {
        using var scope = _gate.EnterScope();
        _open.FindAll(open => hasEnded($"{open.Terms.Offer.Run}", open.Terms.Offer.Brief.Number)).ForEach(Close);
        string results = FunctionsOffer.ResultsOf(host.Owner.State, _name);
        try
        {
            foreach (string folder in Directory.Exists(results) ? Directory.GetDirectories(results) : [])
            {
                if (Path.GetFileName(folder).Split('-') is [var run, var job, _] && NumberIn(job) is { } number && hasEnded(run, number))
                {
                    CodeSite.Remove(folder);
                }
            }
        }
        catch (Exception e) when (Refusals.IsExpected(e))
        {
            // The server's next notice repeats this.
        }

        static uint? NumberIn(string text) => uint.TryParse(text, CultureInfo.InvariantCulture, out uint number) ? number : null;
    }

    /// <summary>Ends all processes. The results stay, because the jobs may go on after a restart.</summary>
    public ValueTask DisposeAsync()
    {
        using var scope = _gate.EnterScope();
        _open.ToList().ForEach(Close);
        return new ValueTask(Task.WhenAll(_closing));
    }

    private void Close((FunctionsOffer Terms, FunctionsJob Job) open)
    {
        _open.Remove(open);
        _closing.RemoveAll(closing => closing.IsCompleted);
        _closing.Add(open.Job.DisposeAsync().AsTask());
    }

    /// <summary>No refusal here depends on the rows, because the owner has not approved anything yet.</summary>
    private void RequireAcceptable(JobOffer offer, FunctionsRequest request)
    {
        if (offer.Terms is not { HasFixedParties: true, Delivery.HasLeaders: true, Noise: null })
        {
            throw Refusal("site functions need exact secure sums over a fixed set of parties, and the server has announced others");
        }

        string spec = SpecOf(offer);
        bool hasCode = offer.Terms.CodeSha256 is not "";
        if (!hasCode && host.OwnFunctions is null)
        {
            throw Refusal("the job has no code, and this party has no functions of its own; set code in the job");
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
            throw Refusal(CodeRuns.NoTable);
        }

        if (request.Schema is null && hasCode && Datasets.IsTable(spec))
        {
            throw Refusal("its owner offers this dataset as a table, and the job has no schema; set schema");
        }

        if (request.Released is not [] && host.Owner.Policy?.BySite == false)
        {
            throw Refusal("its owner's policy releases no figures of its own site (by-site), and the job has released functions");
        }

        CodeRuns.RequireEnforceable(host, offer, hasCode ? host.Data.PathForCode(spec) : null, handsOverTable: request.Schema is not null);
    }

    private FunctionsOffer TermsOf(JobOffer offer, FunctionsRequest request, Func<OwnerTableSource?> sitePlace)
    {
        var code = CodeOf(offer);
        string? path = code is null ? null : host.Data.PathForCode(SpecOf(offer));
        var settings = path is null ? host.Data.Code : host.Data.CodeFor(host.Owner, path, showsData: request.Schema is null);
        var data = new SiteData
        {
            Handover = HandoverOf(request),
            Source = () => datasets.Find(offer.Dataset)!.ViewFor(party, host.MinRows, host.KeepsBook).LoggedSource(),
            LastWrite = () => datasets.Find(offer.Dataset)!.LastWrite(),
            Offered = request.Schema is null ? path : null,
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

        var code = CodeRuns.ArchiveOf(_name, offer);
        bool isR = code.Entry == CodeArchive.RFunctions;
        if ((isR ? host.Data.Code.Rscript : host.Data.Code.Python) is null)
        {
            string told = $"its owner has not opted in to code in {(isR ? "R" : "Python")}";
            throw new Holdup(told).ToException(_name, $"{told}; to review and run it, set {(isR ? "--code-rscript" : "--code-python")}");
        }

        return code;
    }

    private string SpecOf(JobOffer offer) => host.Data.Specs[offer.Dataset ?? DataSettings.Unnamed];

    private NodeRefusedException Refusal(string reason) => new Holdup(reason).ToException(_name, reason);
}
