using System.Collections.Immutable;

namespace DemoFl.Simulation;

/// <summary>The versions of a cluster's server list. Version 0 lists the founders.</summary>
internal sealed class ConsensusOperators
{
    /// <summary>The fewest members that survive the loss of one.</summary>
    private const int MinMembers = 3;
    private const int Spares = 2;

    private readonly SplitMix64 _randomness;
    private readonly List<MembershipTarget> _versions = [];

    /// <param name="seed">The scenario's seed.</param>
    /// <param name="members">The number of founders.</param>
    /// <param name="changes">Whether the membership changes, which takes at least three founders and some spare servers.</param>
    public ConsensusOperators(ulong seed, int members, bool changes)
    {
        _randomness = Randomness.For(seed, "consensus operators");
        Changes = changes;
        int founders = changes ? Math.Clamp(members, MinMembers, 5) : members;
        int servers = founders + (changes ? Spares : 0);
        Nodes = [.. Enumerable.Range(0, servers).Select(i => new NodeId(Hash256.Of([(byte)i])))];
        Founders = Nodes[..founders];
        _versions.Add(new MembershipTarget(0, new(Founders), default));
    }

    public bool Changes { get; }

    /// <summary>The founders, then the spare servers.</summary>
    public ImmutableArray<NodeId> Nodes { get; }

    public ImmutableArray<NodeId> Founders { get; }

    public MembershipTarget Newest => _versions[^1];

    /// <summary>The number of members that may have lost their data at once, so that every configuration keeps a majority.</summary>
    public int MostLost => ((Changes ? MinMembers : Founders.Length) - 1) / 2;

    public ConsensusRules RulesOf(NodeId self, ConsensusLimits limits)
    {
        var rules = new ConsensusRules(self, Nodes, ConsensusScenario.ElectionTimeout, ConsensusScenario.Heartbeat, limits);
        return Changes ? rules.FoundedBy(Founders) : rules;
    }

    /// <summary>Publishes a version with any three or more of these servers.</summary>
    public void Publish(IReadOnlyList<NodeId> available)
    {
        var members = _randomness.Draw(available, MinMembers + _randomness.Below(available.Count - MinMembers + 1));
        _versions.Add(new MembershipTarget((ulong)_versions.Count, new(members), default));
    }

    /// <summary>The list in some server's file: often the newest, and otherwise any.</summary>
    public MembershipTarget AnyVersion() => _randomness.OneIn(2) ? Newest : _randomness.Pick(_versions);

    /// <summary>R10: a committed configuration differs from the previous one by at most one voter, and never has an older target.</summary>
    public void RequireSuccessor(Configuration? before, Configuration next)
    {
        var changed = before?.Voters.ToHashSet() ?? [.. Founders];
        changed.SymmetricExceptWith(next.Voters);
        Promise.Require(changed.Count <= 1, $"R10: configuration {next.Number} changes {changed.Count} voters");
        Promise.Require(next.Target.Version >= (before?.Target.Version ?? 0), $"R10: configuration {next.Number} returns to an older list");
    }
}
