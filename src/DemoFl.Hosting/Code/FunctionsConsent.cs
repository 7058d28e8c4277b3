using DemoFl.Analytics.Disclosure;
using DemoFl.Hosting.Nodes;
using DemoFl.JobCode;
using DemoFl.Learning;
using DemoFl.Node;
using DemoFl.Privacy;
using DemoFl.Protocol;

namespace DemoFl.Hosting.Code;

/// <summary>
/// Enforces the two approvals of a job of site functions: that of its code's version, and that of the job itself, which nothing else
/// replaces. Until both are given, the server hears only that the party waits or is denied, whatever its table holds. Thread-safe.
/// </summary>
internal sealed class FunctionsConsent(NodeHost host, JobConsent consent, FunctionsOffer job) : IFunctionsConsent
{
    private readonly Approvals _jobs = new ApprovalPlaces(host.Owner.State).OfJobs(job.Site);
    private readonly FunctionsReview _review = new(host, job);

    /// <summary>The id of the announcement with which the party has joined; null before that.</summary>
    private volatile string? _joined;

    public CodePermit Permit => field ??= new CodePermit(IsApproved, LogStart) { ReadNote = ReadNote };

    public string[] Disclosures => _jobs.Find(OwnerRequest.OfJob(JobRequests.Of(job.Offer)))?.Job!.Disclosures ?? [];

    private CodeStore Store => new(host.Owner.State, job.DataPath!);

    private OwnerRequest CodeApproval => CodeRequest.Of(job.Code!, job.Offer.Brief, job.Settings);

    public bool IsToldOf(string exposed) => Disclosures.Contains(DisclosureKeys.ChangedSites(job.Sites, [exposed]));

    /// <remarks>The owner gets both requests at once.</remarks>
    public void RequireToJoin()
    {
        var offer = job.Offer;

        // After a revocation the party still comes, because only its refusal of a round ends the job.
        if (host.Rehearsal is not null || _joined == JobRequests.IdOf(offer))
        {
            return;
        }

        var request = _jobs.Find(OwnerRequest.OfJob(JobRequests.Of(offer)))?.Job ?? _review.RequestOf(offer);
        var ofCode = job.Code is { } code ? HoldOf(() => consent.RequireCode(offer, Store, code, CodeApproval)) : null;
        var ofJob = HoldOf(() => consent.RequireJob(offer, request));
        NodeRefusedException[] holds = [.. new[] { ofCode, ofJob }.OfType<NodeRefusedException>()];
        if (holds is [])
        {
            _joined = JobRequests.IdOf(offer);
            return;
        }

        var first = Array.Find(holds, hold => hold.Holdup!.Kind == V1.HoldKind.Refused) ?? holds[0];
        throw new NodeRefusedException(string.Join('\n', holds.Select(hold => hold.Message)))
        {
            Holdup = first.Holdup! with { IsLifted = IsAnyLifted },
            OwnReason = first.OwnReason,
        };

        bool IsAnyLifted() => Array.Exists(holds, hold => hold.Holdup!.IsLifted?.Invoke() == true);
    }

    public void RequireSites(RoundOrder order)
    {
        string[] named = job.Sites;
        var strangers = QueryLevels.PartiesOf(order).Select(consent.NameOf).OfType<string>().Except(named);
        if (named is not [] && (order.Participants.Length != named.Length || strangers.Any()))
        {
            throw new NoAnswerException("the round's parties are not exactly the job's sites, which its owner has approved");
        }
    }

    private static NodeRefusedException? HoldOf(Action require)
    {
        try
        {
            require();
            return null;
        }
        catch (NodeRefusedException hold)
        {
            return hold;
        }
    }

    private bool IsApproved()
    {
        if (host.Rehearsal is not null)
        {
            return true;
        }

        bool isJobApproved = _jobs.StateOf(JobRequests.IdOf(job.Offer)) == RequestState.Approved;
        return isJobApproved && (job.Code is null || Store.Approves(CodeApproval));
    }

    private string ReadNote() => _jobs.NoteOf(OwnerRequest.OfJob(JobRequests.Of(job.Offer)));

    private void LogStart() => CodeAdmission.LogStart(host, job.Offer, job.Code!, job.DataPath!);
}
