using DemoFl.Consent;
using DemoFl.Learning;
using DemoFl.Node;
using DemoFl.Node.Standby;
using DemoFl.Privacy;
using DemoFl.Protocol;
using DemoFl.V1;

namespace DemoFl.Hosting.Nodes;

/// <summary>
/// The requests that arose while a job ran, for a job that waits for owners. The node then leaves the run instead of declining the round,
/// and comes back once its owner has decided. To the server that is an absent party, so other jobs go on. Thread-safe.
/// </summary>
internal sealed class PendingDecisions(string node)
{
    private const int MaxPending = 16;

    private readonly Lock _gate = new();
    private readonly List<(RunId Run, PendingDecision Decision)> _pending = [];

    /// <summary>Takes a job's requests; null if the job fails instead of waiting.</summary>
    public Action<PendingDecision>? Of(JobOffer offer) => offer.WaitsForOwners ? decision => Add(offer.Run, decision) : null;

    /// <summary>Forgets a job's requests, and returns the wait for those that are still undecided; null if there are none.</summary>
    public NodeRefusedException? Take(JobOffer offer)
    {
        PendingDecision[] open;
        lock (_gate)
        {
            open = [.. _pending.Where(entry => entry.Run == offer.Run).Select(entry => entry.Decision)];
            _pending.RemoveAll(entry => entry.Run == offer.Run);
        }

        if (open is [])
        {
            return null;
        }

        string told = $"it waits for its owner's approval: {open[0].Reason}";
        var holdup = new Holdup(told, HoldKind.Approval) { IsLifted = () => open.All(IsSettled) || open.Any(IsDenied) };
        return holdup.ToException(
            node,
            $"job {offer.Brief.Number} waits for approval; review it with `demofl approve {open[0].Request.Id} --show`"
        );
    }

    private static bool IsSettled(PendingDecision decision) =>
        decision.IsOutdated() || JobConsent.HasChanged(decision.Approvals, decision.Request, RequestState.Pending);

    private static bool IsDenied(PendingDecision decision) =>
        !JobConsent.HasChanged(decision.Approvals, decision.Request, RequestState.Denied);

    private void Add(RunId run, PendingDecision decision)
    {
        lock (_gate)
        {
            _pending.Add((run, decision));
            _pending.RemoveRange(0, Math.Max(0, _pending.Count - MaxPending));
        }
    }
}
