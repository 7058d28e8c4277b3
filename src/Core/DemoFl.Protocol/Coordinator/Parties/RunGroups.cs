using System.Collections.Immutable;

namespace DemoFl.Protocol;

/// <summary>The groups of a run under <see cref="PartyLossPolicy.Groups"/>, as its record has them. Immutable.</summary>
internal sealed class RunGroups(PartyRecord record)
{
    private readonly RecordedParty[][] _groups = record.HasGroups
        ? [.. record.Parties.GroupBy(party => party.Group, (_, group) => group.ToArray())]
        : [];

    /// <summary>Whether a sum can do without a group. With one group, every round needs all parties.</summary>
    public bool AreSeveral => _groups.Length > 1;

    /// <summary>Adds groups of these parties to a record. Its earlier groups stay as they are.</summary>
    public static PartyRecord Extend(PartyRecord record, IEnumerable<RecordedParty> parties, int k)
    {
        int first = 1 + record.Parties.Select(party => party.Group).DefaultIfEmpty().Max();
        var added = parties.ToDictionary(party => party.Node);
        var grouped = PartyGroups.Split(added.Keys, k).Select(member => added[member.Site] with { Group = first + member.Group });
        return record.Including(grouped) with { IsFixed = true };
    }

    /// <summary>The parties of the groups that lack a member now.</summary>
    public RecordedParty[] Incomplete(Func<NodeId, bool> isThere) =>
        [.. _groups.Where(group => !IsWhole(group, isThere)).SelectMany(group => group)];

    /// <summary>The absent parties if every group lacks one, or if the run waits for all groups; otherwise none.</summary>
    public ImmutableArray<NodeId> Missing(Func<NodeId, bool> isThere, bool awaitsAll)
    {
        if (!awaitsAll && Array.Exists(_groups, group => IsWhole(group, isThere)))
        {
            return [];
        }

        return [.. _groups.SelectMany(group => group).Select(party => party.Node).Where(party => !isThere(party))];
    }

    /// <summary>The group of each of these parties, as a request states it; none unless the run has several.</summary>
    public ValueList<int> Of(IEnumerable<NodeId> parties)
    {
        if (!AreSeveral)
        {
            return default;
        }

        var groupOf = record.Parties.ToDictionary(party => party.Node, party => party.Group);
        return new(parties.Select(party => groupOf[party]));
    }

    private static bool IsWhole(RecordedParty[] group, Func<NodeId, bool> isThere) => Array.TrueForAll(group, party => isThere(party.Node));
}
