namespace DemoFl.Simulation;

/// <summary>
/// Promise P12, over all jobs of a service. It follows the sets for which each site has answered, and never reads a node's verdict. With
/// a dishonest server, only the sites that demand fixed parties are judged.
/// </summary>
internal sealed class ServicePromises(bool isHonest, Tally tally)
{
    /// <summary>The sets with which each site has trained, and the highest k that it has recorded for each.</summary>
    private readonly Dictionary<(Site Site, ValueList<NodeId> Set), int> _joined = [];
    private readonly HashSet<(Site Site, ValueList<NodeId> Set)> _queried = [];

    public void OnAsked(ServiceJob job, Site site, ValueList<NodeId> set)
    {
        tally.Count("requests for changed sites");
        job.Requested.Add(set);
        RequireCause(job, site, set);
        Promise.Require(job.Requested.Count == 1 || !job.IsUndisturbed, $"P12: one job leaves {site.Name} requests for several sets");
    }

    public void On(ServiceJob job, NodeHost node, NodeEffect effect)
    {
        if (node.Resident.Site is not { } site)
        {
            return;
        }

        switch (effect)
        {
            case NodeEffect.RecordSites m:
                OnRecorded(job, site, m.Set.Sites);
                break;
            case NodeEffect.StoreParties when isHonest:
                _joined.TryAdd((site, job.Fixed), 0);
                break;
            case NodeEffect.PrepareUpdate m when job.Kind == JobKind.Query:
                tally.Count("answers to queries");
                _queried.Add((site, new ValueList<NodeId>(m.Spec.Participants)));
                break;
        }
    }

    public void OnSubmitted(ServiceJob job, NodeHost node, RoundOrder round)
    {
        var site = node.Resident.Site!;
        var set = job.Waits ? new ValueList<NodeId>(round.Participants) : job.Invited;
        if (!node.KeepsRecord || !IsJudged(site))
        {
            return;
        }

        Promise.Require(round.HasFixedParties || !site.DemandsFixedParties, $"P12: {site.Name} answers a request without fixed parties");
        Join(job, site, set);
        bool isRecorded = site.Entries.Exists(entry => entry.Kind is SiteSetKind.Fixed or SiteSetKind.Invited && entry.Sites == set);
        Promise.Require(isRecorded, $"P12: {site.Name} sends a vector before its set is recorded");
    }

    /// <summary>An owner who demands fixed parties relies on the other parties of the sum, which must have fixed the same set.</summary>
    public void OnReleased(ServiceJob job, NodeEffect.ReleaseSum release)
    {
        // On this path a leader's key leaves with its own vector, and opens nothing until every party has sent one.
        if (release.Spec.Path == ReleasePath.Immediate || job.Kind == JobKind.Query)
        {
            return;
        }

        Site[] summed = [.. job.Sites.Where(site => release.Parties.Any(term => term.Party == site.Id))];
        var relying = summed.Where(site => site.DemandsFixedParties);
        if (relying.FirstOrDefault(site => HasFixed(site, release.Spec)) is not { } owner)
        {
            return;
        }

        tally.Count("sums that rely on signed fixed parties");
        foreach (var site in summed)
        {
            Promise.Require(HasFixed(site, release.Spec), $"P12: {owner.Name} is summed with {site.Name}, which has not fixed the parties");
        }
    }

    public static void AtEnd(ServiceJob job, Outcome outcome)
    {
        bool ignoresRequest = job is { IsUndisturbed: true, Requested.Count: > 0 } && outcome.Succeeded;
        Promise.Require(!ignoresRequest, "P12: a job goes on without the sites that await an approval");
    }

    private static bool HasFixed(Site site, RoundOrder round)
    {
        var fixedSets = site.Entries.Where(set => set.Run == round.Run && set.Kind == SiteSetKind.Fixed);
        return fixedSets.Any(set => set.Sites.SequenceEqual(round.Participants))
            || site.Digests.GetValueOrDefault(round.Run)?.Digest == FixedParties.DigestOf(round.Participants);
    }

    private static bool AreClose(ValueList<NodeId> first, ValueList<NodeId> second, int k) =>
        first != second && first.Count + second.Count - (2 * first.Count(second.Contains)) < k;

    private bool IsJudged(Site site) => isHonest || site.DemandsFixedParties;

    private bool IsCloseToEarlier(ServiceJob job, Site site, ValueList<NodeId> set)
    {
        foreach (var (earlier, k) in _joined)
        {
            if (earlier.Site == site && AreClose(earlier.Set, set, Math.Max(k, job.KMin)))
            {
                return true;
            }
        }

        return _queried.Any(query => query.Site == site && AreClose(query.Set, set, job.KMin));
    }

    private void OnRecorded(ServiceJob job, Site site, ValueList<NodeId> set)
    {
        var ofJob = job.Waits ? job.Fixed : job.Invited;
        Promise.Require(set == ofJob || !isHonest, $"P12: {site.Name} records a set of {set.Count} sites that is not its job's");
        if (IsJudged(site))
        {
            Join(job, site, set);
            _joined[(site, set)] = Math.Max(_joined[(site, set)], job.KMin);
        }
    }

    /// <summary>Sums over this set and a close one that the site has joined before isolate fewer than k sites.</summary>
    private void Join(ServiceJob job, Site site, ValueList<NodeId> set)
    {
        if (!_joined.TryAdd((site, set), 0) || !IsCloseToEarlier(job, site, set))
        {
            return;
        }

        tally.Count("close pairs of sets judged");
        Promise.Require(site.Approved.Contains(set), $"P12: two jobs of {site.Name} isolate fewer than k sites without an approval");
    }

    /// <summary>A digest of release 6 may be of any set. Only honest services have such nodes.</summary>
    private void RequireCause(ServiceJob job, Site site, ValueList<NodeId> set)
    {
        bool isNew = !_joined.ContainsKey((site, set)) && !site.Approved.Contains(set);
        bool mayBeClose = IsCloseToEarlier(job, site, set) || (isHonest && site.Digests.Count > 0);
        Promise.Require(!IsJudged(site) || (isNew && mayBeClose), $"P12: {site.Name} asks about a set that is known or exposes nobody");
    }
}
