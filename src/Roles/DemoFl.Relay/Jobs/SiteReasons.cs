using DemoFl.Relay.Hosting;
using DemoFl.Relay.Presence;
using DemoFl.V1;

namespace DemoFl.Relay.Jobs;

/// <summary>The reasons that sites are not in a job, at one moment. It needs no run, so it also serves a job between its turns.</summary>
internal sealed class SiteReasons(QueuedJob record, KnownSites sites, CurrentRun current)
{
    private readonly HashSet<string> _online = [.. sites.Names];
    private readonly Dictionary<string, JobHold> _holds = sites.HoldsOf(record.Number);

    /// <summary>The sites that are online, or that left after refusing the job.</summary>
    public IEnumerable<string> InContact => _online.Union(_holds.Keys);

    public bool Refuses(string name) => _holds.GetValueOrDefault(name)?.Kind == HoldKind.Refused;

    /// <summary>Describes a site that is not connected to the job's run.</summary>
    public JobWait Of(string name)
    {
        if (current.Removed?.ReasonFor(name) is { } removal)
        {
            return new JobWait(name, JobWait.Refused, removal);
        }

        if (current.Attendance?.ObjectionToSite(name) is { } objection)
        {
            bool wasRemoved = record.Sites.Contains(name) && current.Attendance.Excludes(name);
            return new JobWait(name, JobWait.Roster, wasRemoved ? "removed from the roster" : objection);
        }

        if (_holds.TryGetValue(name, out var hold))
        {
            return new JobWait(name, CauseOf(hold), SiteObstacles.Words(hold)) { IsFinal = hold.IsFinal };
        }

        string? refusal = current.Presence.Versions.ReasonFor(name) ?? current.Attendance?.RefusalOf(name);
        return _online.Contains(name)
            ? new JobWait(name, JobWait.NotJoined, "not joined")
            : new JobWait(name, JobWait.Offline, refusal ?? "offline");
    }

    /// <summary>Brings the account of a job between its turns up to date: a site may have returned, approved it, or been removed.</summary>
    public WaitAccount Refresh(WaitAccount wait) =>
        wait with
        {
            Sites = Array.ConvertAll(wait.Sites, Refresh),
            IsRefused = wait.IsRefused && wait.Sites.All(site => Refuses(site.Site)),
        };

    private JobWait Refresh(JobWait site)
    {
        if (site.IsFromRun)
        {
            return site;
        }

        var now = Of(site.Site);
        return now.Cause == JobWait.NotJoined ? now with { Reason = "online, and can join at the job's next turn" } : now;
    }

    private static string CauseOf(JobHold hold) =>
        hold.Kind switch
        {
            HoldKind.Approval => JobWait.Approval,
            HoldKind.Loading => hold.Queued ? JobWait.Queued : JobWait.Loading,
            HoldKind.Paused => JobWait.Paused,
            _ => JobWait.Refused,
        };
}
