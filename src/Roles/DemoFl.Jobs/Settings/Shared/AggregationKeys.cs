using DemoFl.Consent;
using DemoFl.Protocol;
using static DemoFl.Jobs.JobSetting;

namespace DemoFl.Jobs;

/// <summary>The job keys of secure aggregation.</summary>
internal static class AggregationKeys
{
    private const int UsualKMin = 3;

    public static readonly JobSetting<Layout> Mode = Choice(
        "layout",
        "masked",
        "aggregation mode; masked and rotating: secure aggregation, with masked updates sent to the server or to a leader "
            + "respectively; plain: no privacy; ledger: every party sees all noisy gradients and recomputes each step; coopetitive: "
            + "trees by three-party computation, whose sums are never revealed",
        AllLayouts()
    );
    public static readonly JobSetting<int> KMin = Integer(
        "k-min",
        UsualKMin,
        1,
        65_536,
        "minimum number of parties in a sum before it may be revealed; all of them by default in queries other than histogram"
    );
    public static readonly JobSetting<bool> AllowsTwo = Flag(
        TwoSites.Key,
        false,
        "allow sums over two sites, each of which then learns the other's totals; every owner's policy must set it too. Two parties "
            + "have two leaders by default"
    );

    public static readonly JobSetting<int> Leaders = Integer(
        "leaders",
        3,
        1,
        15,
        "number of leaders (N_l); use 5 if collusion is a concern"
    );
    public static readonly JobSetting<bool> HybridKeys = Flag(
        "hybrid-keys",
        false,
        "has no effect: all nodes use post-quantum hybrid key agreement (ECDH and ML-KEM)",
        shapes: false
    );

    public static readonly KeyGroup Group = new(
        "Secure aggregation",
        "concepts/threat-model.md",
        [Mode, KMin, AllowsTwo, PartyLossKey.Setting, Leaders, HybridKeys]
    )
    {
        Variants = [JobVariant.Of(TwoSites.Key, "true", "parties=2 k-min=2") with { Label = TwoSites.Key }],
        Derive = v => [.. Defaults(v)],
        Rules =
        [
            new(
                ["k-min", "parties", "fraction"],
                "k-min is at most parties, and at most the ceil(parties x fraction) selected per round",
                TooFew
            ),
            new(["parties", "fraction"], $"a round selects at most {RoundSpec.MaxParticipants} parties", TooMany),
            PartyLossKey.Rule,
            new(
                ["leaders", "parties", "processes", "layout"],
                "there are no more leaders than processes that host a party, except in a plain run or with candidates",
                TooManyLeaders
            ),
        ],
    };

    /// <summary>The number of parties in a round.</summary>
    public static int Selected(this JobValues v) => SampleSize.Of(v.Parties, v.Fraction);

    /// <summary>The nodes' lowest k-min in a local run, whose user owns all data and consents by writing the job.</summary>
    public static int LocalFloor(this JobValues v, int floor) => v.Get(AllowsTwo) ? TwoSites.Lowered(floor) : floor;

    /// <summary>The aggregation modes and the layouts that tasks add, by name.</summary>
    private static (string Name, Layout Value)[] AllLayouts()
    {
        var modes = Delivery.Names.Select(mode => (Name: mode.Key, mode.Value));
        var ofTasks = TaskRegistry.All.SelectMany(task => task.Layouts);
        return [.. modes.Concat(ofTasks).OrderBy(layout => layout.Name, StringComparer.Ordinal)];
    }

    private static IEnumerable<(string Key, string Text)> Defaults(JobValues v)
    {
        if (v is { Task.NeedsEveryParty: true, Parties: > 0 })
        {
            int fewest = v.Task.FewestParties(v);
            yield return (KMin.Key, $"{(v.SettleAfter() is null ? fewest : Math.Min(fewest, UsualKMin))}");
        }

        if (v.Get(AllowsTwo) && v.Parties == TwoSites.Count && v.Candidates.Length <= TwoSites.Count)
        {
            yield return (Leaders.Key, $"{TwoSites.Count}");
        }
    }

    /// <summary>Whether a job of two parties fails by the defaults that <see cref="AllowsTwo"/> would change.</summary>
    private static bool LacksConsentToTwo(JobValues v)
    {
        bool failsByK = v.KMin > v.Parties && !v.IsGiven(KMin.Key);
        bool failsByLeaders = v.Candidates is [] && v.Delivery.Leaders(v.Leaders) > v.Parties && !v.IsGiven(Leaders.Key);
        return v.Parties == TwoSites.Count && (failsByK || failsByLeaders);
    }

    private static string? TooFew(JobValues v)
    {
        if (!v.Task.HasServer)
        {
            return null;
        }

        if (LacksConsentToTwo(v))
        {
            return $"The job has two sites, so each would learn the other's totals. To accept that, {TwoSites.Remedy}.";
        }

        if (v.KMin > v.Parties)
        {
            return $"k-min is {v.KMin}, more than the {v.Parties} parties. Lower it, or raise parties.";
        }

        if (v.KMin > v.Selected())
        {
            return $"k-min is {v.KMin}, but fraction {v.Fraction} of {v.Parties} parties selects only {v.Selected()}. "
                + "Lower k-min, or raise fraction.";
        }

        return null;
    }

    private static string? TooMany(JobValues v) =>
        v.Selected() > RoundSpec.MaxParticipants
            ? $"fraction {v.Fraction} of {v.Parties} parties selects {v.Selected()}, more than {RoundSpec.MaxParticipants} a round. "
                + "Lower fraction."
            : null;

    private static string? TooManyLeaders(JobValues v)
    {
        if (LacksConsentToTwo(v) || v.Candidates is not [])
        {
            return null;
        }

        int processes = Math.Min(v.Parties, v.Processes);
        return v.Delivery.Leaders(v.Leaders) > processes
            ? $"leaders is {v.Leaders}; one process holds at most one slot, and there are {processes}. "
                + "Lower leaders, raise processes, or name candidates without data."
            : null;
    }
}
