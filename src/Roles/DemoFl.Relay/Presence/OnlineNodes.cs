using DemoFl.Coordinator.Sessions;
using DemoFl.Relay.Hosting;
using DemoFl.Relay.Jobs;
using DemoFl.V1;
using DemoFl.Wire;

namespace DemoFl.Relay.Presence;

/// <summary>The operator's list of nodes: those that stand by or have refused an open job, and at a service those in the run.</summary>
internal static class OnlineNodes
{
    private const int MaxBytes = WireLimits.MaxMessageBytes / 2;

    /// <param name="current">The run and the queue.</param>
    /// <param name="shows">Whether the reader may see the job with this number.</param>
    public static List<OnlineNode> Of(CurrentRun current, Func<uint, bool> shows)
    {
        var sessions = current.Run is { } run && shows(run.Job) ? run.Sessions : null;
        var store = current.Jobs?.Store;
        var inRun = (sessions?.All ?? []).Select(session => session.Credentials.Name).ToHashSet();
        var withoutData = (sessions?.All ?? []).Where(session => !session.HasData);
        var spares = withoutData.Select(session => session.Credentials.Name).ToHashSet();
        var known = current.Presence.All;
        var doubts = RosterDoubts(sessions);
        var others = (store is null ? [.. doubts.Keys, .. spares] : inRun)
            .Except(known.Select(node => node.Name))
            .Select(name => new OnlineNode { Name = name });
        var nodes = new List<OnlineNode>();
        int bytes = 0;
        foreach (var node in known.Concat(others).OrderBy(node => node.Name, StringComparer.Ordinal))
        {
            var row = new OnlineNode
            {
                Name = node.Name,
                Datasets = { node.Datasets },
                Holds = { node.Holds.Where(hold => shows(hold.Job) && IsOpen(hold.Job)) },
                InRun = inRun.Contains(node.Name),
                Left = node.Left,
                Paused = node.Paused,
                WithoutData = node.WithoutData || spares.Contains(node.Name),
                Roster = doubts.GetValueOrDefault(node.Name) ?? node.Roster,
            };
            if (row is { Left: true, Holds.Count: 0 })
            {
                continue;
            }

            bytes += row.CalculateSize();
            if (bytes <= MaxBytes)
            {
                nodes.Add(row);
            }
        }

        return nodes;

        bool IsOpen(uint number) => store is null || (store.Find(number) is { } job && !JobStore.IsOver(job));
    }

    /// <summary>The names of all nodes that stand by or are in the run.</summary>
    public static HashSet<string> Names(CurrentRun current) =>
        [
            .. current.Presence.All.Where(node => !node.Left).Select(node => node.Name),
            .. (current.Run?.Sessions.All ?? []).Select(s => s.Credentials.Name),
        ];

    /// <summary>The reports of the nodes in a run whose rosters lack another node of that run, by name.</summary>
    public static Dictionary<string, RosterStanding> RosterDoubts(SessionTable? run)
    {
        var sessions = run?.All ?? [];
        var present = sessions.Select(session => session.Credentials.Name).ToHashSet();
        var doubts = new Dictionary<string, RosterStanding>();
        foreach (var session in sessions)
        {
            if (session.Roster is { } told && told.Strangers.Where(present.Contains).ToArray() is [_, ..] strangers)
            {
                doubts[session.Credentials.Name] = new RosterStanding
                {
                    Version = told.Version,
                    Waits = told.Waits,
                    Strangers = { strangers },
                };
            }
        }

        return doubts;
    }
}
