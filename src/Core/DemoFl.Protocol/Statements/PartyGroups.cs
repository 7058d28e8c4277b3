namespace DemoFl.Protocol;

/// <summary>
/// The rules of sums over whole groups (promise P15; batch partitioning in So et al., "Securing Secure Aggregation", 2021). The parties of
/// a group are in exactly the same sums, so no linear combination of sums separates them.
/// </summary>
internal static class PartyGroups
{
    /// <summary>Splits sites into as many groups of k to 2k - 1 as they fill, in the order of their ids. Fewer than k give one.</summary>
    public static IEnumerable<(NodeId Site, int Group)> Split(IReadOnlyCollection<NodeId> sites, int k)
    {
        long groups = Math.Max(1, sites.Count / k);
        var ordered = sites.OrderBy(site => site.Value);
        return ordered.Select((site, index) => (site, (int)(index * groups / sites.Count)));
    }

    /// <summary>The group of one of a request's parties, sorted by id. Fixed parties without groups are one group.</summary>
    public static NodeId[] GroupOf(this RoundOrder round, NodeId party)
    {
        if (!round.HasGroups)
        {
            return [.. round.Participants];
        }

        int group = round.Groups[round.Participants.IndexOf(party)];
        return [.. round.Participants.Where((_, index) => round.Groups[index] == group)];
    }

    /// <summary>The fewest parties that the run's sums can set apart by this request; 0 if its groups do not fit its parties.</summary>
    public static int FewestSummed(this RoundOrder round)
    {
        if (!round.HasGroups)
        {
            return round.KMin;
        }

        bool hasGroupForEach = round.Groups.Count == round.Participants.Length;
        return hasGroupForEach ? Math.Min(round.KMin, round.Groups.CountBy(group => group).Min(group => group.Value)) : 0;
    }

    /// <summary>The contributions of the groups that lack none; all of them if the request has no groups.</summary>
    public static PartySet WholeGroupsOf(this RoundOrder round, PartySet set)
    {
        if (!round.HasGroups)
        {
            return set;
        }

        var present = set.Contributions.Select(contribution => contribution.Party).ToHashSet();
        var groups = round.Participants.Zip(round.Groups).GroupBy(member => member.Second, member => member.First);
        var whole = groups.Where(group => group.All(present.Contains)).SelectMany(group => group).ToHashSet();
        return new PartySet(set.Contributions.Where(contribution => whole.Contains(contribution.Party)));
    }
}
