namespace DemoFl.Relay.Jobs;

/// <summary>
/// Gives each site that is about to join a job its own <see cref="JobSchedule.Grace"/>. A job that has waited for long would otherwise be
/// set aside just as its sites arrive, and no later arrival would bring it back. Not thread-safe.
/// </summary>
internal sealed class SiteArrivals(TimeProvider clock)
{
    private readonly Dictionary<ArrivingSite, long> _since = [];

    /// <summary>Whether the grace of one of the arriving sites still lasts.</summary>
    public bool AreRecent => _since.Values.Any(began => clock.GetElapsedTime(began) < JobSchedule.Grace);

    /// <summary>Notes the sites that are arriving now, and forgets the others.</summary>
    public void See(ArrivingSite[] arrivals)
    {
        HashSet<string> sites = [.. arrivals.Select(arrival => arrival.Site)];
        foreach (var gone in _since.Keys.Where(earlier => !sites.Contains(earlier.Site)))
        {
            _since.Remove(gone);
        }

        foreach (var arrival in arrivals)
        {
            _since.TryAdd(arrival, clock.GetTimestamp());
        }
    }
}

/// <summary>A site on its way into a job. Its grace begins anew when it first connects.</summary>
internal readonly record struct ArrivingSite(string Site, bool IsConnected);
