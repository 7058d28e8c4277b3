using System.Collections.Concurrent;
using DemoFl.Identity;
using DemoFl.Relay.Hosting;
using DemoFl.V1;
using DemoFl.Wire;

namespace DemoFl.Relay.Presence;

/// <summary>Remembers this server's last contact with each node of its roster, so that absent ones can be listed. Thread-safe.</summary>
internal sealed class RosterAttendance : IDisposable
{
    private const int MaxBytes = WireLimits.MaxMessageBytes / 4;
    private const int MaxDoubters = 5;
    private static readonly TimeSpan Pace = TimeSpan.FromSeconds(5);

    private readonly ConcurrentDictionary<string, long> _lastSeen = new();
    private readonly ConcurrentDictionary<string, string> _versions = new();
    private readonly ConcurrentDictionary<string, string> _refusals = new();
    private readonly RosterTrust _trust;
    private readonly CurrentRun _current;
    private readonly TimeProvider _clock;
    private readonly ITimer _looks;

    public RosterAttendance(RosterTrust trust, CurrentRun current, TimeProvider clock)
    {
        _trust = trust;
        _current = current;
        _clock = clock;
        _looks = clock.CreateTimer(_ => Look(), null, Pace, Pace);
    }

    /// <summary>Whether no node of this name can join until the roster changes.</summary>
    public bool Excludes(string name) => _trust.Authority is null && !IsListed(name);

    public bool IsSpare(string name) => _trust.Roster.Find(name) is { IsSpare: true };

    /// <summary>The reason that the roster has no site of this name, or null.</summary>
    public string? ObjectionToSite(string name)
    {
        if (Excludes(name))
        {
            return "not in the roster; check the job's sites";
        }

        return IsSpare(name) ? "a spare without data; take it out of the job's sites" : null;
    }

    /// <summary>The last refusal of this name since its node was seen, or null.</summary>
    public string? RefusalOf(string name) =>
        _refusals.TryGetValue(name, out string? refusal) ? $"a node of this name was refused: {refusal}" : null;

    /// <summary>Notes a report of an admitted node.</summary>
    public void Reported(string name, NodeReport report)
    {
        if (IsListed(name))
        {
            _versions[name] = report.Version;
            See(name);
        }
    }

    /// <summary>Notes a refusal. Other names than the roster's are ignored, so that strangers cannot fill the memory.</summary>
    public void Refused(string name, string reason)
    {
        if (IsListed(name))
        {
            _refusals[name] = reason;
        }
    }

    /// <summary>The roster's nodes by name. A follower lists none, because nodes stay connected only to the coordinator.</summary>
    public List<MemberStatus> List()
    {
        var members = new List<MemberStatus>();
        if (_current is { Servers: not null, Admission: null })
        {
            return members;
        }

        var online = Look();
        var doubts =
            from doubter in OnlineNodes.RosterDoubts(_current.Run?.Sessions)
            from stranger in doubter.Value.Strangers
            select (Stranger: stranger, Doubter: doubter.Key);
        var doubters = doubts.ToLookup(doubt => doubt.Stranger, doubt => doubt.Doubter);
        int bytes = 0;
        foreach (string name in _trust.Roster.Entries.Where(e => !e.IsServer).Select(e => e.Name).Order(StringComparer.Ordinal))
        {
            string? removal = _current.Removed?.ReasonFor(name);
            var member = new MemberStatus
            {
                Name = name,
                WithoutData = IsSpare(name),
                Online = online.Contains(name),
                Removed = removal is not null,
                LastSeenUnixMs = _lastSeen.GetValueOrDefault(name),
                Version = _versions.GetValueOrDefault(name, ""),
                Reasons = { doubters[name].Take(MaxDoubters).Select(doubter => $"the roster in force at {doubter} does not list it") },
            };
            if ((removal ?? RefusalOf(name)) is { } refusal)
            {
                member.Reasons.Add(refusal);
            }

            bytes += member.CalculateSize();
            if (bytes <= MaxBytes)
            {
                members.Add(member);
            }
        }

        return members;
    }

    public void Dispose() => _looks.Dispose();

    private bool IsListed(string name) => _trust.Roster.Find(name) is { IsServer: false };

    private HashSet<string> Look()
    {
        var online = OnlineNodes.Names(_current);
        foreach (string name in online.Where(IsListed))
        {
            See(name);
        }

        return online;
    }

    private void See(string name)
    {
        _lastSeen[name] = _clock.GetUtcNow().ToUnixTimeMilliseconds();
        _refusals.TryRemove(name, out _);
    }
}
