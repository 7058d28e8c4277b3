namespace DemoFl.Relay.Jobs;

/// <summary>
/// Gives each site that is about to join a job its own <see cref="JobSchedule.Grace"/>. A job that has waited for long would otherwise be
/// set aside just as its sites arrive, and no later arrival would bring it back. Not thread-safe.
/// </summary>
internal sealed class SiteArrivals(TimeProvider clock)
{
    private Dictionary<ArrivingSite, long> _since = [];

    /// <summary>Whether the grace of one of the arriving sites still lasts.</summary>
    public bool AreRecent => _since.Values.Any(began => clock.GetElapsedTime(began) < JobSchedule.Grace);

    /// <summary>Notes the sites that are arriving now, and forgets the others.</summary>
    public void See(IEnumerable<ArrivingSite> arrivals)
    {
        long now = clock.GetTimestamp();
        _since = arrivals.ToDictionary(arrival => arrival, arrival => _since.GetValueOrDefault(arrival, now));
    }
}

/// <summary>A site on its way into a job. Its grace begins anew once it has connected.</summary>
internal readonly record struct ArrivingSite(string Site, bool IsConnected);
