using DemoFl.Analytics.Disclosure;
using DemoFl.Consent;
using DemoFl.Node;
using DemoFl.Node.Standby;

namespace DemoFl.Sites;

/// <summary>Keeps one party out of a job while a finding of one of its rounds is undecided or denied. Thread-safe.</summary>
/// <param name="requests">The party's requests.</param>
/// <param name="name">The party's name.</param>
/// <param name="howToReview">Tells the owner the command for a request.</param>
internal sealed class RoundWaits(NodeRequests requests, string name, Func<Verdict, string> howToReview)
{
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
}
