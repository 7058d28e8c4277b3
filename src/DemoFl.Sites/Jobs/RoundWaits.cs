using System.Collections.Concurrent;
using DemoFl.Consent;
using DemoFl.Node;
using DemoFl.Node.Standby;

namespace DemoFl.Sites;

/// <summary>Follows the jobs that one party has left in a round, in order to ask its owner. Thread-safe.</summary>
/// <param name="requests">The party's requests.</param>
/// <param name="name">The party's name.</param>
/// <param name="howToReview">Tells the owner the command for a request.</param>
internal sealed class RoundWaits(NodeRequests requests, string name, Func<Verdict, string> howToReview)
{
    /// <summary>The section for which the party has last left each open job, by run.</summary>
    private readonly ConcurrentDictionary<string, (uint Job, Section Section)> _leftFor = new();

    /// <summary>The wait that replaces a refusal, if the job has just left a request in a round; otherwise null.</summary>
    public NodeRefusedException? Take(JobOffer job)
    {
        if (requests.TakeAwaited($"{job.Run}") is not { } verdict)
        {
            return null;
        }

        var section = verdict.Blocking!.Section;
        _leftFor[$"{job.Run}"] = (job.Brief.Number, section);
        var waiting = JobConsent.Waiting with { Told = JobConsent.Waiting.Told + section.Cause, IsLifted = verdict.IsOutdated };
        return waiting.ToException(name, $"job {job.Brief.Number} waits for approval; {howToReview(verdict)}");
    }

    /// <summary>Reports a denial at once. If the party joined again, the job would learn of it only after all other decisions.</summary>
    /// <exception cref="NodeRefusedException">The owner has denied the section for which the party has left the job.</exception>
    public void RequireNoDenial(JobOffer job)
    {
        // A job without fixed parties would go on without this one, so it gets the denial as the decline of a round.
        if (!job.Terms.HasFixedParties || !_leftFor.TryGetValue($"{job.Run}", out var left) || !left.Section.DenialEndsJob)
        {
            return;
        }

        if (new DecisionStore(left.Section.Place).FindReadable(left.Section.Ask.Id) is { IsRefusal: true } decision)
        {
            var denial = new Objection(left.Section, decision);
            var verdict = new Verdict([denial]);
            var refused = new Holdup(denial.WithNote("its owner has denied the job")) { IsFinal = true, IsLifted = verdict.IsOutdated };
            throw refused.ToException(name, $"its owner has denied job {job.Brief.Number}");
        }
    }

    /// <summary>Forgets the jobs that have ended, given by run and number.</summary>
    public void Forget(Func<string, uint, bool> hasEnded)
    {
        foreach (var ended in _leftFor.Where(left => hasEnded(left.Key, left.Value.Job)))
        {
            _leftFor.TryRemove(ended);
        }
    }
}
