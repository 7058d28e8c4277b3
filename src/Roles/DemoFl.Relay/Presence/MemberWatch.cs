using System.Collections.Concurrent;
using DemoFl.Coordinator.Reports;
using DemoFl.Coordinator.Sessions;
using DemoFl.Identity;
using DemoFl.V1;

namespace DemoFl.Relay.Presence;

/// <summary>
/// Compares a job's parties with the federation's members: the roster's sites, and any other site that is online. Thread-safe.
/// </summary>
/// <param name="settings">The server's settings, with its roster.</param>
/// <param name="job">The job.</param>
/// <param name="presence">The nodes that stand by.</param>
/// <param name="contacts">The names of the sites that have asked to join the run.</param>
internal sealed class MemberWatch(ServerSettings settings, Job job, NodePresence presence, IReadOnlyDictionary<NodeId, string> contacts)
{
    /// <summary>A job's wait for further members once it has enough. A node without a presence stream polls at least every 5 s.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    /// <summary>A resumed job's wait for its sites that are online. They may have to read a dataset, or start the job's code.</summary>
    public static readonly TimeSpan ReturnPatience = TimeSpan.FromMinutes(10);

    /// <summary>A roster changes without a signal.</summary>
    private static readonly TimeSpan RosterInterval = TimeSpan.FromSeconds(2);

    /// <summary>The sites that were seen to await approval, and have been in no round since. An approval ends the hold itself.</summary>
    private readonly ConcurrentDictionary<string, bool> _awaitedApproval = new();

    /// <summary>The sites that have been in one of the run's rounds in this turn.</summary>
    private readonly ConcurrentDictionary<string, bool> _parties = new();

    public SiteObstacles? Obstacles { get; init; }

    /// <summary>Whether the run had begun before this coordinator took it up.</summary>
    public bool IsResumed { get; init; }

    /// <summary>Whether it had committed a round.</summary>
    public bool HasCommitted { get; init; }

    /// <summary>Whether queued training waits for the sites that it had. A round without one of them could expose that site.</summary>
    public bool AwaitsReturn => IsResumed && job.Submission.Number > 0 && job.Definition.Task.HasModel && !NeedsAll;

    /// <summary>The members that the job waits for before it begins or resumes, including those that have joined.</summary>
    public string[] Expected
    {
        get
        {
            if (AwaitsReturn)
            {
                return Returning();
            }

            if (NeedsAll)
            {
                return [.. Members];
            }

            // Training that takes latecomers waits only for the sites that are about to join, which would be exposed otherwise.
            var members = TakesLatecomers ? presence.Online.Select(node => node.Name) : Members;
            if (!WaitsBriefly)
            {
                return [];
            }

            var refusals = Holds.Where(hold => hold.Value.Kind is HoldKind.Refused or HoldKind.Paused);
            return [.. members.Except(refusals.Select(hold => hold.Key))];
        }
    }

    /// <summary>Whether the job begins only once every member has joined.</summary>
    public bool NeedsAll => !HasCommitted && (job.Description.Demand == SiteDemand.All || NeedsRoster);

    /// <summary>Whether the job names no sites, and so takes those of the server's roster.</summary>
    public bool NeedsRoster => job.Description is { Demand: SiteDemand.Listed, Sites: [] } && settings.Trust is RosterTrust;

    /// <summary>Whether a party has left the run until its owner has decided on a finding.</summary>
    private bool AwaitsOwner =>
        Holds.Any(hold =>
            hold.Value.Kind == HoldKind.Approval && (_parties.ContainsKey(hold.Key) || job.Submission.PreviousSites.Contains(hold.Key))
        );

    /// <summary>Institutions and resumed jobs have a wait of their own.</summary>
    private bool WaitsBriefly =>
        !HasCommitted
        && (!TakesLatecomers || job.Rules.OnPartyLost is not null)
        && job is { Description.Sites: [], Rules.GatheringPatience: null };

    private bool TakesLatecomers => job.Definition is { Task.HasModel: true, TakesLatecomers: true };

    private Dictionary<string, JobHold> Holds
    {
        get
        {
            var holds = presence.HoldsOf(job.Submission.Number).DistinctBy(hold => hold.Name).ToDictionary();
            foreach (var (name, _) in holds.Where(hold => hold.Value.Kind == HoldKind.Approval))
            {
                _awaitedApproval[name] = true;
            }

            return holds;
        }
    }

    /// <summary>The roster's sites, and those that are online or have refused the job.</summary>
    public IEnumerable<string> Members
    {
        get
        {
            var roster = (settings.Trust as RosterTrust)?.Roster;
            var listed = roster?.Entries.Where(entry => entry.IsSite).Select(entry => entry.Name) ?? [];
            return settings.IsLocalRun ? [] : listed.Union(presence.Online.Select(node => node.Name)).Union(Holds.Keys);
        }
    }

    /// <summary>Tells the coordinator of <see cref="Expected"/> and of queued sites, at each change until it is cancelled.</summary>
    public async Task ReportAsync(Func<CoordinatorInput, ValueTask> post, TimeProvider clock, CancellationToken cancellation)
    {
        var patience = AwaitsReturn ? ReturnPatience : Patience;
        string[] reported = [];
        string[] wereDeciding = [];
        bool wasQueued = false;
        bool wasUntimed = false;
        bool expectsSites = NeedsAll || WaitsBriefly || AwaitsReturn;
        while ((expectsSites || job.Description.Code is not null || job.Submission.Number > 0) && !cancellation.IsCancellationRequested)
        {
            var change = presence.Change;
            bool isQueued = Holds.Any(hold => hold.Value.Queued);
            string[] deciding = Deciding();
            if (!deciding.SequenceEqual(wereDeciding))
            {
                wereDeciding = deciding;
                await post(new CoordinatorInput.SitesDeciding(new ValueList<string>(deciding)));
            }

            if ((isQueued || AwaitsOwner) != wasUntimed)
            {
                wasUntimed = !wasUntimed;
                await post(new CoordinatorInput.SiteQueued(wasUntimed));
            }

            string[] expected = expectsSites ? Expected : [];
            if (!expected.SequenceEqual(reported) || (AwaitsReturn && isQueued != wasQueued))
            {
                reported = expected;
                bool isUntimed = NeedsAll || (AwaitsReturn && isQueued);
                await post(new CoordinatorInput.SitesExpected(new ValueList<string>(expected), isUntimed ? null : patience));
            }

            wasQueued = isQueued;
            await Task.WhenAny(change, Task.Delay(RosterInterval, clock, cancellation));
        }
    }

    /// <summary>Tells the coordinator of the named sites that are away, once <c>settle-after</c> has passed and at each change.</summary>
    public async Task ReportAwayAsync(Func<CoordinatorInput, ValueTask> post, TimeProvider clock, CancellationToken cancellation)
    {
        var due = (job.Submission.AwaitedSince ?? clock.GetUtcNow()) + job.Rules.SettleAfter;
        string[] reported = [];
        while (due is not null && !HasCommitted && !cancellation.IsCancellationRequested)
        {
            var change = presence.Change;
            string[] away = clock.GetUtcNow() >= due ? Away() : [];
            if (!away.SequenceEqual(reported))
            {
                reported = away;
                await post(new CoordinatorInput.SitesAway(new ValueList<string>(away)));
            }

            await Task.WhenAny(change, Task.Delay(RosterInterval, clock, cancellation));
        }
    }

    /// <summary>Describes a model's round. A job that samples its parties leaves out joined members on purpose.</summary>
    public Participation AttendanceOf(IEnumerable<NodeId> parties, SessionTable sessions)
    {
        // After a restart, a round can be committed before its parties have given their names again.
        var named = parties.Where(contacts.ContainsKey);
        if (job.Rules.Fraction >= 1)
        {
            return Describe(named, sampledFrom: []);
        }

        var joined = sessions.All.Select(session => session.Credentials.Name);
        return Describe(named, sampledFrom: [.. joined]);
    }

    /// <summary>Names a round's parties, and explains the absence of every other member.</summary>
    public Participation ParticipationOf(IEnumerable<NodeId> parties) => Describe(parties, sampledFrom: []);

    /// <summary>A site has come if it is online, has refused the job, or has asked to join it, whether or not it was admitted.</summary>
    private string[] Away()
    {
        var known = presence.Online.Select(node => node.Name).Concat(Holds.Keys).Concat(contacts.Values);
        return [.. job.Description.Sites.Except(known)];
    }

    /// <summary>The job's previous sites that are online, and are likely to join.</summary>
    private string[] Returning()
    {
        var sites = presence.Online.Select(node => node.Name);
        if (job.Description.Sites.Count > 0)
        {
            sites = sites.Intersect(job.Description.Sites);
        }

        if (job.Submission.PreviousSites.Count > 0)
        {
            sites = sites.Intersect(job.Submission.PreviousSites);
        }

        var heldUp = Holds.Where(hold => !IsAwaited(hold.Value.Kind)).Select(hold => hold.Key);
        return [.. sites.Except(heldUp).Where(name => Obstacles?.Bars(name) != true)];

        bool IsAwaited(HoldKind kind) => kind == HoldKind.Loading || (kind == HoldKind.Approval && job.Submission.AsksOwnersAgain);
    }

    /// <summary>The sites that wait for their owners, or are on their way to the run after a decision.</summary>
    private string[] Deciding()
    {
        var refusing = Holds.Where(hold => hold.Value.Kind is HoldKind.Refused or HoldKind.Paused).Select(hold => hold.Key);
        var willing = presence.Online.Select(node => node.Name).Except(refusing);
        return [.. willing.Where(_awaitedApproval.ContainsKey).Order(StringComparer.Ordinal)];
    }

    private Participation Describe(IEnumerable<NodeId> parties, HashSet<string> sampledFrom)
    {
        string[] asked = [.. parties.Select(party => contacts.GetValueOrDefault(party) ?? $"{party}").Order(StringComparer.Ordinal)];
        var holds = Holds;
        var named = job.Description.Sites;
        var online = presence.Online.Select(node => node.Name).Concat(contacts.Values).ToHashSet();
        var absent = Members.Union(online).Union(named).Except(asked).Order(StringComparer.Ordinal);
        Array.ForEach(asked, name => _awaitedApproval.TryRemove(name, out _));
        Array.ForEach(asked, name => _parties[name] = true);
        return new Participation(asked, [.. absent.Select(Explained)]);

        AbsentMember Explained(string name)
        {
            if (sampledFrom.Contains(name))
            {
                return new AbsentMember(name, "not sampled", IsIntended: true);
            }

            if (named.Count > 0 && !named.Contains(name))
            {
                return new AbsentMember(name, "not among the job's sites", IsIntended: true);
            }

            string reason = holds.GetValueOrDefault(name) switch
            {
                { } hold => SiteObstacles.Words(hold),
                null when Obstacles?.Of(name) is { } obstacle => obstacle,
                null when _awaitedApproval.ContainsKey(name) => "it still awaited its owner's approval when the job began",
                null => online.Contains(name) ? "online, but did not join or answer in time" : "offline",
            };
            return new AbsentMember(name, reason.TrimEnd('.'), IsIntended: job.Description.Demand == SiteDemand.Any);
        }
    }
}
