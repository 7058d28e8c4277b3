using DemoFl.Analytics.Plans;
using DemoFl.Identity;
using DemoFl.Jobs;
using DemoFl.Learning;
using DemoFl.Node;
using DemoFl.Node.Standby;
using DemoFl.Privacy;
using DemoFl.Protocol;
using DemoFl.V1;

namespace DemoFl.Hosting.Nodes;

/// <summary>
/// Decides whether one party joins a job with a study plan, and asks its owner if need be. The server hears only that the party waits
/// or is denied, whatever its table holds.
/// </summary>
internal sealed class PlanApprovals(NodeHost host, string name, Action<string> tell)
{
    private static readonly Holdup Waiting = new("it waits for its owner's approval", HoldKind.Approval);

    private Review? _review;

    /// <summary>The job's plan; null if it has none.</summary>
    /// <exception cref="NodeRefusedException">The plan is invalid, or has tasks that the owner rules out.</exception>
    public PlanOffer? OfferIn(JobOffer job)
    {
        if (job.Declaration.Protection != Protection.Approved)
        {
            return null;
        }

        var plan = StudyPlan.Find(job.Terms.Plan) ?? throw Refusal("the plan is invalid, or of a later release; upgrade the node");
        string[] allowed = [.. host.Owner.Subjects.Union(host.Allowed)];
        string? other = allowed.Contains(StudyPlan.Name) ? null : plan.Tasks.Except(allowed).FirstOrDefault();

        // Without a disclosure log there is no place for an approval, and a policy's list of tasks is also a limit.
        if (other is not null && (!host.KeepsBook || host.Owner.Subjects.Count > 0))
        {
            throw Refusal($"its owner has allowed neither '{other}' nor '{StudyPlan.Name}'");
        }

        bool asksFreely = other is null && host.Owner.LevelOf(job.Dataset) == ProtectionLevel.Audited && !host.RequiresApproval;
        return new PlanOffer(plan, name)
        {
            NeedsApproval = host.KeepsBook && !asksFreely,
            IsListed = IsListed,
            Tell = tell,
        };
    }

    /// <summary>Returns whether the owner has approved the plan, or false if it needs no approval.</summary>
    /// <param name="job">The job.</param>
    /// <param name="view">The party's view of the job's dataset, with its plan.</param>
    /// <param name="lastWrite">The time at which the dataset last changed.</param>
    /// <exception cref="NodeRefusedException">The plan is refused or denied, or waits for the owner.</exception>
    /// <exception cref="UnreadTableException">The plan must first be evaluated on the table.</exception>
    public bool Require(JobOffer job, PartyDataset view, Func<DateTime?> lastWrite)
    {
        var offer = view.Plan!;
        if (offer.Objection(job.Terms.KMin, host.MinRows) is { } objection)
        {
            throw Refusal(objection);
        }

        try
        {
            if (offer.NeedsApproval)
            {
                RequireApproval(job, offer, view.LoggedSource(), lastWrite);
            }

            return offer.NeedsApproval;
        }
        catch (NoAnswerException e)
        {
            throw Refusal(e.Message);
        }
        catch (Exception e) when (Refusals.IsExpected(e))
        {
            throw Unfiled(e);
        }
    }

    private void RequireApproval(JobOffer job, PlanOffer offer, OwnerTableSource source, Func<DateTime?> lastWrite)
    {
        var written = lastWrite();
        if (_review is not { } review || (review.Job, review.Written) != (job.Digest, written))
        {
            throw new UnreadTableException(null, job.Terms) { Work = Evaluate };
        }

        var (requests, request) = (source.Requests, review.Request);
        var state = requests.Submit(request);
        if (state != RequestState.Approved)
        {
            var (holdup, reason) =
                state == RequestState.Denied
                    ? (new Holdup("its owner has denied the plan"), $"its owner has denied the plan {request.Id}")
                    : (
                        Waiting,
                        $"the plan waits for approval; review it with `demofl approve {request.Id} --show --state {host.Owner.State}`"
                    );
            throw (holdup with { IsLifted = () => lastWrite() != written || HasChanged(requests, request, state) }).ToException(
                name,
                reason
            );
        }

        void Evaluate(CancellationToken cancellation)
        {
            try
            {
                _review = new Review(job.Digest, written, new PlanReview(offer, source, cancellation).ToRequest());
            }
            catch (Exception e) when (Refusals.IsExpected(e))
            {
                throw Unfiled(e);
            }
        }
    }

    private static bool HasChanged(OwnerRequests requests, OwnerRequest request, RequestState state)
    {
        try
        {
            return requests.Find(request)?.State != state;
        }
        catch (Exception e) when (Refusals.IsExpected(e))
        {
            return true;
        }
    }

    private bool IsListed(string site, NodeId party) =>
        host.Trust is not RosterTrust trust
        || (trust.Roster.Find(site) is { } entry ? Hash256.Of(entry.PublicKey.Span) == party.Value : trust.Authority is not null);

    private NodeRefusedException Refusal(string reason) => new Holdup(reason).ToException(name, reason);

    private NodeRefusedException Unfiled(Exception cause) =>
        (Waiting with { MayPass = true }).ToException(name, $"it cannot ask for the plan's approval: {Refusals.Line(cause).TrimEnd('.')}");

    /// <summary>The request for one announcement and one version of the dataset.</summary>
    private sealed record Review(Hash256 Job, DateTime? Written, OwnerRequest Request);
}
