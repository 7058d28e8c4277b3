using DemoFl.Coordinator;
using DemoFl.Protocol;
using DemoFl.Wire;
using static DemoFl.Jobs.JobSetting;

namespace DemoFl.Jobs;

/// <summary>The job keys by which leaders are chosen, watched and replaced.</summary>
internal static class LeaderKeys
{
    public static readonly JobSetting<bool> Sofl = Choice(
        "mode",
        "demofl",
        "protocol variant, which sets the defaults of other keys; sofl: leaders are appointed, they compute the intersection "
            + "themselves, and tenure is 3",
        [("demofl", false), ("sofl", true)]
    );
    public static readonly JobSetting<ElectionMode> Election = Choice(
        "election",
        "first",
        "leader election; first: self-recommendation after a random wait (DemoFL); appointed: drawn by the server (SOFL)",
        [("appointed", ElectionMode.Appointed), ("first", ElectionMode.First)]
    );
    public static readonly JobSetting<bool> LeadersIntersect = Choice(
        "intersect",
        "coordinator",
        "where the intersection (the parties whose masks every leader holds) is computed: at the coordinator (DemoFL) or among "
            + "the leaders (SOFL)",
        [("coordinator", false), ("leaders", true)]
    );
    public static readonly JobSetting<int> Tenure = Integer(
        JobKeyNames.Tenure,
        10,
        0,
        JobValues.MaxRounds,
        "rounds after which the longest-serving leader is replaced; 0 for never; unless it is set, queries and trees also wait a minute",
        shapes: false
    );
    public static readonly JobSetting<LossPolicy> OnLeaderLost = Choice(
        "on-leader-lost",
        "reseal",
        "response to a leader failure; reseal: another node takes the slot and the round resumes, at most once per round; abort: "
            + "the round is aborted",
        [("abort", LossPolicy.Abort), ("reseal", LossPolicy.Reseal)],
        shapes: false
    );
    public static readonly JobSetting<TimeSpan> Heartbeat = Duration(
        "heartbeat",
        "500ms",
        TimeSpan.FromMilliseconds(50),
        TimeSpan.FromMinutes(1),
        "interval between heartbeats to each leader; a local run takes 8s"
    );
    public static readonly JobSetting<int> MissedBeats = Integer(
        "missed-beats",
        3,
        1,
        100,
        "consecutive missed heartbeats after which a leader is considered lost",
        shapes: false
    );

    public static readonly JobSetting<string> Candidates = QueryKey.Text(
        "candidates",
        "NAME[,NAME...]",
        "the only nodes that may lead, by name or id (none: any party, and nodes without data are spares)",
        ','
    ) with
    {
        Shapes = false,
        Parse = ReadCandidates,
    };

    public static readonly KeyGroup Group = new(
        "Leaders",
        "concepts/how-it-works.md",
        [Sofl, Election, LeadersIntersect, Tenure, OnLeaderLost, Heartbeat, MissedBeats, Candidates]
    )
    {
        Variants = [JobVariant.Of(Sofl.Key, "sofl", "election=appointed intersect=leaders tenure=3")],
        Rules =
        [
            new(["mode", "intersect", "layout"], "mode sofl and intersect leaders require layout masked or rotating", Objection),
            new(["candidates", "leaders", "layout"], "candidates names at least as many nodes as there are leaders", TooFewCandidates),
        ],
    };

    private static (string Value, string Canonical)? ReadCandidates(string text)
    {
        string[] names = text.Split(',', StringSplitOptions.TrimEntries);
        string canonical = string.Join(',', names);
        return names.Where(AcceptedLeaders.IsNameOrId).Distinct().Count() == names.Length ? (canonical, canonical) : null;
    }

    private static string? TooFewCandidates(JobValues v)
    {
        int count = v.Candidates.Length;
        if (count == 0)
        {
            return null;
        }

        if (!v.Task.HasServer || !v.Delivery.HasLeaders)
        {
            return "candidates is set, and this layout has no leaders. Leave candidates out.";
        }

        return count < v.Leaders ? $"leaders is {v.Leaders}, and candidates names only {count}. Name more, or lower leaders." : null;
    }

    private static string? Objection(JobValues v)
    {
        if (v.Delivery.HasLeaders)
        {
            return null;
        }

        if (v.Sofl)
        {
            return "mode is sofl, and layout plain has no leaders. Set layout to masked or rotating, or leave mode out.";
        }

        if (v.LeadersIntersect)
        {
            return "intersect is leaders, and layout plain has none. Set layout to masked or rotating, or intersect to coordinator.";
        }

        return null;
    }
}
