namespace DemoFl.Protocol;

/// <summary>Narrows the candidates by the owners' lists of accepted leaders.</summary>
/// <param name="parties">The parties that the next round may select, in a fixed order.</param>
/// <param name="allowed">The nodes that are willing to lead, and that the job allows.</param>
/// <param name="canFill">Whether some nodes can fill every slot.</param>
internal sealed class LeaderLists(Member[] parties, Member[] allowed, Func<Member[], bool> canFill)
{
    /// <summary>Bounds the search: the best choice among conflicting lists is a maximum k-subset intersection, which is NP-hard.</summary>
    private const int MaxStarts = 16;

    /// <summary>
    /// The intersection of all lists, if it fills the slots. Otherwise the greedy intersection that suits the most owners, or null if no
    /// list can be met.
    /// </summary>
    /// <param name="needs">The next round's needs.</param>
    /// <param name="onlyNeeded">Whether to stop as soon as the round has enough parties.</param>
    public Member[]? Best(RoundNeeds needs, bool onlyNeeded)
    {
        var groups = ByPopularity(parties);
        Member[]? best = null;
        int mostSuited = 0;
        foreach (var start in groups.Take(MaxStarts))
        {
            Member[]? pool = null;
            int suited = parties.Count(party => !party.HasList);
            foreach (var owner in groups.Where(group => group != start).Prepend(start).SelectMany(group => group))
            {
                if (onlyNeeded && needs.IsMetBy(suited, parties.Length))
                {
                    return pool;
                }

                Member[] narrowed = [.. (pool ?? allowed).Where(owner.Accepts)];
                if (canFill(narrowed))
                {
                    pool = narrowed;
                    suited++;
                }
            }

            if (suited > mostSuited)
            {
                best = pool;
                mostSuited = suited;
            }
        }

        return best;
    }

    /// <summary>The list that a quorum of the sites share, if it fills the slots; or null. No single owner can narrow it further.</summary>
    public Member[]? SharedBy(int quorum, IReadOnlyList<Member> sites)
    {
        var groups = ByPopularity(sites);
        foreach (var proposer in groups.Take(MaxStarts).Select(group => group[0]))
        {
            // An owner always accepts its own node, so equal lists may differ in that entry.
            Member[] withProposer = [.. allowed.Where(proposer.Accepts)];
            Member[] asWritten = [.. withProposer.Where(m => m.IsIn(proposer.AcceptedLeaders))];
            if (IsShared(withProposer))
            {
                return withProposer;
            }

            if (IsShared(asWritten))
            {
                return asWritten;
            }
        }

        return null;

        bool IsShared(Member[] list) => canFill(list) && groups.Sum(group => Sharers(group, list)) >= quorum;
    }

    /// <summary>The owners of a group whose list differs from this one in no candidate but themselves.</summary>
    private int Sharers(Member[] group, Member[] list)
    {
        var differences = allowed.Where(m => m.IsIn(group[0].AcceptedLeaders)).Select(m => m.Node).ToHashSet();
        differences.SymmetricExceptWith(list.Select(m => m.Node));
        return group.Count(owner => differences.All(node => node == owner.Node));
    }

    /// <summary>The owners grouped by equal lists, the largest group first.</summary>
    private static Member[][] ByPopularity(IEnumerable<Member> owners)
    {
        var withLists = owners.Where(owner => owner.HasList);
        var groups = withLists.GroupBy(CanonicalList).Select(group => group.ToArray());
        return [.. groups.OrderByDescending(group => group.Length)];

        static string CanonicalList(Member owner) => string.Join(',', owner.AcceptedLeaders.Order(StringComparer.Ordinal));
    }
}
