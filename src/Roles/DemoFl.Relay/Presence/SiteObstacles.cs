using System.Collections.Concurrent;
using DemoFl.Coordinator.Reports;
using DemoFl.Coordinator.Sessions;
using DemoFl.Relay.Hosting;
using DemoFl.V1;
using DemoFl.Wire;

namespace DemoFl.Relay.Presence;

/// <summary>Finds what keeps a site out of a run, for the job's log and result. Thread-safe.</summary>
internal sealed class SiteObstacles(uint job, CurrentRun current, SessionTable sessions)
{
    /// <summary>Strangers choose their own names.</summary>
    private const int MaxRejections = 4096;

    private readonly ConcurrentDictionary<string, string> _rejections = new();

    public static string Words(JobHold hold) => hold.Kind == HoldKind.Refused ? $"refused: {hold.Reason}" : hold.Reason;

    public void Rejected(string name, string reason)
    {
        if (_rejections.Count < MaxRejections)
        {
            _rejections[name] = $"a node of this name was refused: {reason}";
        }
    }

    /// <summary>Forgets the rejection of a site that has authenticated since.</summary>
    public void Authenticated(string name) => _rejections.TryRemove(name, out _);

    /// <summary>The reason that this run last rejected a node of this name, or null.</summary>
    public string? RejectionOf(string name) => _rejections.GetValueOrDefault(name);

    /// <summary>Whether the server keeps the site out of the run.</summary>
    public bool Bars(string name) => (current.ExclusionOf(name) ?? RejectionOf(name)) is not null;

    /// <summary>A clause without a full stop; null if the site is merely offline or slow.</summary>
    public string? Of(string name)
    {
        if (sessions.All.Any(session => session.HasData && session.Credentials.Name == name))
        {
            return RosterConflictOf(name);
        }

        var hold = current.Presence.HoldsOf(job).FirstOrDefault(held => held.Name == name).Hold;
        string? own = hold is null ? RejectionOf(name) ?? current.Presence.Versions.ReasonFor(name) : Words(hold);
        return (current.ExclusionOf(name) ?? own ?? current.Attendance?.RefusalOf(name))?.TrimEnd('.');
    }

    private string? RosterConflictOf(string name)
    {
        var doubts = OnlineNodes.RosterDoubts(sessions);
        var reasons = new List<string>();
        if (doubts.TryGetValue(name, out var own))
        {
            reasons.Add(RosterMessages.Words(own));
        }

        var doubters = doubts.Where(doubt => doubt.Value.Strangers.Contains(name)).OrderBy(doubt => doubt.Key, StringComparer.Ordinal);
        foreach (var group in doubters.GroupBy(doubt => doubt.Value.Waits, doubt => doubt.Key))
        {
            string approval = group.Key ? ", and a newer one awaits approval there" : "";
            reasons.Add($"the roster in force at {Participation.Listed([.. group])} does not list it{approval}");
        }

        return reasons.Count == 0 ? null : string.Join("; ", reasons);
    }
}
