using System.Collections.Concurrent;
using DemoFl.Analytics.Disclosure;
using DemoFl.Consent;
using DemoFl.Learning;
using DemoFl.Node;
using DemoFl.Node.Standby;

namespace DemoFl.Sites;

/// <summary>Holds one party's jobs to its owner's decisions on the findings for which they have waited. Thread-safe.</summary>
/// <param name="requests">The party's requests.</param>
/// <param name="name">The party's name.</param>
/// <param name="howToReview">Tells the owner the command for a request.</param>
internal sealed class RoundWaits(NodeRequests requests, string name, Func<Verdict, string> howToReview)
{
    /// <summary>The approved findings under which each open job has answered, by run.</summary>
    private readonly ConcurrentDictionary<string, Approvals> _approved = new();

    /// <summary>The wait that replaces a refusal, if the job has just left a request in a round; otherwise null.</summary>
    public NodeRefusedException? Take(JobOffer job)
    {
        if (requests.TakeAwaited($"{job.Run}") is not { } verdict)
        {
            return null;
        }

        string told = JobConsent.Waiting.Told + verdict.Blocking!.Section.Cause;
        var waiting = JobConsent.Waiting with { Told = told, IsLifted = verdict.IsOutdated };
        return waiting.ToException(name, $"job {job.Brief.Number} waits for approval; {howToReview(verdict)}");
    }

    /// <summary>Reports a denial at once. If the party joined again, the job would learn of it only after all other decisions.</summary>
    /// <exception cref="NodeRefusedException">The owner has denied the job's sites.</exception>
    public void RequireNoDenial(JobOffer job)
    {
        // A job without fixed parties would go on without this one, so it gets the denial as the decline of a round.
        var findings = job.Terms.HasFixedParties ? requests.FindingsOf($"{job.Run}") : [];
        if (Array.Find(findings, finding => finding.Decision.IsRefusal && SiteRequests.IsOfTraining(finding.Ask)) is not { } denied)
        {
            return;
        }

        var denial = new Objection(new Section(denied.Place, denied.Ask), denied.Decision);
        var verdict = new Verdict([denial]);
        var refused = new Holdup(denial.WithNote("its owner has denied the job")) { IsFinal = true, IsLifted = verdict.IsOutdated };
        throw refused.ToException(name, $"its owner has denied job {job.Brief.Number}");
    }

    /// <summary>Changed sites and rows are judged only once, so their approval is checked here, before each answer.</summary>
    /// <exception cref="NoAnswerException">The owner has revoked or denied a finding under which the job has answered.</exception>
    public void RequireStillApproved(JobOffer job)
    {
        if (job.Brief.Number == 0)
        {
            return;
        }

        string run = $"{job.Run}";
        var earlier = _approved.GetValueOrDefault(run)?.Findings ?? [];
        var listed = requests.FindingsOf(run);

        // The sites are asked about before any answer, so an open request for them was revoked, perhaps while the node was down.
        foreach (var finding in earlier.Concat(listed.Where(finding => SiteRequests.IsOfTraining(finding.Ask))))
        {
            if (finding.ReadAgain() is { State: not RequestState.Approved } now)
            {
                throw new NoAnswerException(DenialNote.AddTo(JobConsent.Withdrawn, now.Note ?? ""));
            }
        }

        var approved = listed.Where(finding => finding.State == RequestState.Approved);
        _approved[run] = new Approvals(job.Brief.Number, [.. earlier.UnionBy(approved, finding => finding.Digest)]);
    }

    /// <summary>Forgets the jobs that have ended, given by run and number.</summary>
    public void Forget(Func<string, uint, bool> hasEnded)
    {
        foreach (var ended in _approved.Where(open => hasEnded(open.Key, open.Value.Job)))
        {
            _approved.TryRemove(ended);
        }
    }

    private sealed record Approvals(uint Job, FiledSection[] Findings);
}
