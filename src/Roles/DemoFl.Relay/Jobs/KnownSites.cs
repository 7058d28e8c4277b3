using DemoFl.Relay.Presence;
using DemoFl.V1;

namespace DemoFl.Relay.Jobs;

/// <summary>The nodes that are online: those that stand by, and those that have only joined a run lately. Not thread-safe.</summary>
internal sealed class KnownSites(NodePresence presence, TimeProvider clock)
{
    private static readonly TimeSpan Memory = TimeSpan.FromMinutes(10);

    private readonly Dictionary<string, long> _seen = [];

    /// <summary>Nodes that report their presence, so that their absence is known, too.</summary>
    private readonly HashSet<string> _reporting = [];
    private long _arrivals;

    /// <summary>The number of nodes at the last look, and the timestamp of the first look with that number.</summary>
    private int _count;
    private long _countedSince = clock.GetTimestamp();

    public IEnumerable<string> Names => presence.Online.Select(node => node.Name).Union(_seen.Keys.Except(_reporting));

    public SiteCensus Census =>
        new(Version: _arrivals + presence.Openings, Count: Names.Count())
        {
            Staying = presence.Staying,
            HasSettled = clock.GetElapsedTime(_countedSince) >= JobSchedule.Grace,
        };

    /// <summary>The reasons that nodes give for not having joined a job, by name.</summary>
    public Dictionary<string, JobHold> HoldsOf(uint job) => presence.HoldsOf(job).DistinctBy(hold => hold.Name).ToDictionary();

    /// <summary>Notes the nodes that have contacted a run.</summary>
    public void See(IEnumerable<string> names)
    {
        _reporting.IntersectWith(_seen.Keys);
        _reporting.UnionWith(presence.Online.Select(node => node.Name));
        foreach (string name in names)
        {
            // This counts as an arrival even for a node that is online, because it may have been too slow for an earlier turn.
            _arrivals += _seen.ContainsKey(name) ? 0 : 1;
            _seen[name] = clock.GetTimestamp();
        }

        foreach (var (name, _) in _seen.Where(s => clock.GetElapsedTime(s.Value) > Memory))
        {
            _seen.Remove(name);
        }

        int count = Names.Count();
        if (count != _count)
        {
            _count = count;
            _countedSince = clock.GetTimestamp();
        }
    }
}
