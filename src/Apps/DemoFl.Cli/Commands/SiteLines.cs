using DemoFl.V1;
using DemoFl.Wire;

namespace DemoFl.Cli.Commands;

/// <summary>The lines of <c>demofl status</c> about the connected nodes and the rest of the roster.</summary>
internal static class SiteLines
{
    public static IEnumerable<string> Of(FederationStatus status)
    {
        if (status.Servers.FirstOrDefault(server => server is { Coordinates: true, Self: false }) is { } coordinator)
        {
            string address = status.CoordinatorUrl.Length > 0 ? status.CoordinatorUrl : "its address";
            yield return $"listed by the coordinator, {coordinator.Name}; add {address} to --server";
        }

        var nodes = status.Nodes.ToLookup(node => node.Name);
        var members = status.Members.ToLookup(member => member.Name);
        var unlisted = status.Members.Where(member => !nodes.Contains(member.Name));
        var others = unlisted.Select(member => new OnlineNode { Name = member.Name, Left = !member.Online });
        foreach (var node in status.Nodes.Concat(others).OrderBy(node => node.Name, StringComparer.Ordinal))
        {
            var member = members[node.Name].FirstOrDefault();
            yield return $"{node.Name}: {string.Join("; ", FactsOf(node, member, status.RosterVersion))}";
            var holds = node.Holds.Select(hold => $"has not joined {(hold.Job == 0 ? "the job" : $"job {hold.Job}")}: {hold.Reason}");
            string[] reasons = [RosterMessages.Words(node.Roster), .. holds, .. member?.Reasons ?? []];
            foreach (string reason in reasons.Where(reason => reason.Length > 0))
            {
                yield return $"  {reason}";
            }
        }
    }

    private static IEnumerable<string> FactsOf(OnlineNode node, MemberStatus? member, ulong rosterVersion)
    {
        yield return node switch
        {
            { InRun: true, Paused: false } => "in the run",
            _ when member is { Removed: true } => "removed",
            { Left: true } => "offline",
            { Paused: true } => "paused by its owner",
            _ => "online",
        };
        if (node.WithoutData || member is { WithoutData: true })
        {
            yield return "a spare without data";
        }

        if (member is { Online: false, LastSeenUnixMs: var seen })
        {
            bool isKnown = seen > 0 && seen <= DateTimeOffset.MaxValue.ToUnixTimeMilliseconds();
            yield return isKnown
                ? $"last seen {DateTimeOffset.FromUnixTimeMilliseconds(seen):u}"
                : "not seen by this server since it started";
        }

        if (node.Datasets.Count > 0)
        {
            yield return $"datasets {string.Join(", ", node.Datasets)}";
        }

        if (node.Roster is { Version: > 0 and var version } && version != rosterVersion)
        {
            yield return $"roster version {version}";
        }

        if (member is { Version.Length: > 0 })
        {
            yield return $"version {member.Version}";
        }
    }
}
