namespace DemoFl.Simulation;

/// <summary>A node as it outlives its processes: its name, the process that hosts it, its habit, and its present session, if any.</summary>
internal sealed class Resident(int index, Scenario scenario)
{
    public string Name { get; } = scenario.Job?.Sites.ElementAtOrDefault(index)?.Name ?? NameOf(index);

    public NodeId Id { get; } =
        scenario.Job?.Sites.ElementAtOrDefault(index)?.Id ?? new(Randomness.For(scenario.Seed, NameOf(index)).Next256());

    /// <summary>The site behind it in a service's job; otherwise, and for a spare, null.</summary>
    public Site? Site => scenario.Job?.Sites.ElementAtOrDefault(index);

    public int Index => index;

    public bool HasData => index < scenario.Nodes;

    public int Process => HasData ? index / scenario.NodesPerProcess : scenario.Processes + index - scenario.Nodes;

    public bool CanLead => (!HasData || index % scenario.NodesPerProcess == 0) && !scenario.Leadership.Unwilling.Contains(index);

    public Habit Habit => HasData ? scenario.Habits[index] : Habit.Diligent;

    public ValueList<string> AcceptedLeaders { get; } = scenario.Leadership.Lists.ElementAtOrDefault(index);

    /// <summary>In league with an evil server.</summary>
    public bool IsCorrupt { get; } = scenario.Evil?.Corrupt.Contains(index) ?? false;

    public NodeHost? Life { get; set; }

    /// <summary>The digest of the fixed parties on its disk, or null.</summary>
    public Hash256? StoredParties { get; set; }

    public bool LeftForGood { get; set; }

    /// <summary>The length of its newest training, which it reports when it joins.</summary>
    public TimeSpan LastTraining { get; set; }

    /// <summary>The end of the outage that keeps it from the server.</summary>
    public TimeSpan PartitionedUntil { get; set; }

    public NodePolicy Policy => Habit == Habit.Strict
        ? new NodePolicy(MinKMin: scenario.Rules.KMin + 1, AllowPlain: false)
        : new NodePolicy(MinLeaders: Math.Min(2, scenario.Rules.Leaders), AllowPlain: scenario.Rules.Layout == Layout.Plain);

    public bool Accepts(string leader) => AcceptedLeaders.Count == 0 || leader == Name || AcceptedLeaders.Contains(leader);

    public static string NameOf(int index) => $"node-{index:00}";
}
