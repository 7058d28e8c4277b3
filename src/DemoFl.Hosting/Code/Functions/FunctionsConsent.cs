using DemoFl.Hosting.Nodes;
using DemoFl.Learning;
using DemoFl.Node;
using DemoFl.Privacy;
using DemoFl.Protocol;

namespace DemoFl.Hosting.Code;

/// <summary>
/// Enforces the two approvals of a job of site functions: that of its code's version, and that of the job itself, which nothing else
/// replaces. Until both are given, the server hears only that the party waits or is denied, whatever its table holds. Thread-safe.
/// </summary>
internal sealed class FunctionsConsent(NodeHost host, FunctionsOffer job)
{
    private const string Withdrawn = "its owner has withdrawn the approval of the job or its code";

    private readonly Approvals _jobs = new ApprovalPlaces(host.Owner.State).OfJobs(job.Site);
    private readonly FunctionsReview _review = new(host, job);

    /// <summary>The id of the announcement with which the party has joined; null before that.</summary>
    private volatile string? _joined;

    /// <summary>Whether the party has joined, and no longer has the approvals.</summary>
    public bool IsWithdrawn => _joined is not null && !IsApproved();

    private CodeStore Store => new(host.Owner.State, job.DataPath!);

    private OwnerRequest CodeApproval => CodeRequest.Of(job.Code!, job.Offer.Brief, job.Settings.Sandbox);

    /// <summary>Returns if the party may join. The owner gets both requests at once.</summary>
    /// <exception cref="NodeRefusedException">A request is denied, or waits for the owner.</exception>
    /// <exception cref="UnreadTableException">The request must first be compared with the table.</exception>
    public void Require(JobConsent consent)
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
            Holdup = first.Holdup! with { IsLifted = () => Array.Exists(holds, hold => hold.Holdup!.IsLifted?.Invoke() == true) },
            OwnReason = first.OwnReason,
        };
    }

    /// <exception cref="NoAnswerException">An approval is withdrawn, or cannot be read.</exception>
    public void RequireApproved()
    {
        if (!IsApproved())
        {
            throw new NoAnswerException(DenialNote.AddTo(Withdrawn, _jobs.NoteOf(OwnerRequest.OfJob(JobRequests.Of(job.Offer)))));
        }
    }

    /// <summary>Holds the server to the sites that the owner was shown, as far as the node's roster knows their keys.</summary>
    /// <exception cref="NoAnswerException">The round has another, or lacks one.</exception>
    public void RequireSites(RoundOrder order)
    {
        string[] named = job.Sites;
        var roster = new JobConsent(host, job.Site);
        var strangers = QueryLevels.PartiesOf(order).Select(roster.NameOf).OfType<string>().Except(named);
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
        try
        {
            return host.Rehearsal is not null || (_jobs.StateOf(JobRequests.IdOf(job.Offer)) == RequestState.Approved && IsCodeApproved());
        }
        catch (Exception e) when (Refusals.IsExpected(e))
        {
            return false;
        }
    }

    private bool IsCodeApproved() =>
        job.Code is null
        || (
            Store.Approvals.Find(CodeApproval) is { State: RequestState.Approved } stored
            && stored.Terms == job.Code.Hash
            && stored.Covers(CodeApproval)
        );
}
