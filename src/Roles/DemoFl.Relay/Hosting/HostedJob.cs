using DemoFl.Coordinator;
using DemoFl.Coordinator.Storage;
using DemoFl.Identity;

namespace DemoFl.Relay.Hosting;

/// <summary>Completes a job with the facts that only its server has: its trust, its roster and the run's progress.</summary>
internal static class HostedJob
{
    public static Job Of(Job job, ServerSettings settings, RunProgress progress)
    {
        var rules = job.Rules with
        {
            OnPartyLost = PartyLossChoice.Of(job, progress, settings.IsLocalRun),
            Care = TenureChoice.Of(job),
            Sites = job.Description.Sites,
            NeedsEverySite = job.Description.Demand is SiteDemand.Listed or SiteDemand.All,
            SharesTestRows = settings.SharesTestTable && job is { HeldOut: not null, Description.StartHash: not null },
            InvitedSites = IdsOf(job.Description.Sites, settings.Trust),
            AuthenticatesNodes = settings.Trust.VouchesForKeys,
            RosterCandidates = new(settings.Rosters?.Current.Content.Candidates ?? []),
        };

        // The launcher of a local run has started every party, with the job's code as its trainer.
        var launched = job.Description with { HasFixedMembers = true, Code = null, Runtime = "" };
        var hosted = job with { Rules = rules };
        return settings.IsLocalRun ? hosted.ForLocalRun() with { Description = launched } : hosted;
    }

    /// <summary>Sets the pauses after aborted rounds, unless a queue has chosen them.</summary>
    public static Job WithBackoff(Job job, ServerSettings settings)
    {
        var fallback = settings.IsLocalRun ? RunBackoff.Local : RunBackoff.SingleRun;
        return job with { Rules = job.Rules with { Backoff = job.Rules.Backoff ?? fallback } };
    }

    /// <summary>The ids of those sites whose keys are in the roster, or were pinned at their first use.</summary>
    private static ValueList<NodeId> IdsOf(IReadOnlyList<string> sites, ITrustPolicy trust)
    {
        var known = (trust as RosterTrust)?.Roster ?? (trust as FirstUseTrust)?.Pins;
        var entries = sites.Select(site => known?.Find(site)).OfType<RosterEntry>();
        return new ValueList<NodeId>(entries.Select(entry => new NodeId(Hash256.Of(entry.PublicKey.Span))));
    }
}
