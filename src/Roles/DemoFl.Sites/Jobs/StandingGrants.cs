using DemoFl.Node.Standby;
using DemoFl.Privacy;
using DemoFl.Rounds;

namespace DemoFl.Sites;

/// <summary>
/// The jobs that an owner has allowed in advance, by her node's options and her policy, so that they need no approval of their own. No
/// such grant waives a finding. Thread-safe.
/// </summary>
internal sealed class StandingGrants(SiteSettings host)
{
    /// <summary>The run of the first queued job that the party has trained or evaluated for; null before that.</summary>
    private volatile string? _firstTraining;

    public bool Cover(JobOffer job)
    {
        // A data service cannot be compared with its state at an earlier answer. Site functions have a request of their own.
        bool trainsWithCode = job.Terms.CodeSha256 is not "" && !job.Declaration.CallsFunctions();
        var service = trainsWithCode ? host.Data.ServiceNamed(job.Dataset) : null;
        if (job.Project is not "")
        {
            return service is not { AsksForEachJob: true };
        }

        if (host.RequiresApproval || service is not null)
        {
            return false;
        }

        bool isNamed = host.Owner.Subjects.Union(host.Allowed).Contains(job.Declaration.Task);
        if (job.Declaration.NeedsApproval)
        {
            return isNamed && (!host.KeepsBook || host.Owner.LevelOf(job.Dataset) == ProtectionLevel.Audited);
        }

        // Allowing training by name only lifts the refusal after a job with an epsilon.
        return !job.Declaration.IsAllowedByDefault || AllowsTraining(job) || (isNamed && !job.Declaration.TrainsWeights);
    }

    /// <summary>Notes an answer, which can use up the grant for one job.</summary>
    public void Use(JobOffer job)
    {
        if (job is { Declaration.IsAllowedByDefault: true, Brief.Number: > 0 })
        {
            _firstTraining ??= $"{job.Run}";
        }
    }

    /// <summary>Starting a node that does not stay is consent to one job, but others get their turn while that one is set aside.</summary>
    private bool AllowsTraining(JobOffer job)
    {
        bool isFirst = _firstTraining is not { } first || first == $"{job.Run}";
        return !host.KeepsBook || host.TrainsUnasked || (!host.Stays && isFirst);
    }
}
