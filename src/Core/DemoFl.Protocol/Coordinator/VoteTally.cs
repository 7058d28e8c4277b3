using System.Collections.Immutable;

namespace DemoFl.Protocol;

/// <summary>The votes of one election: one of each member that is asked and still there, for up to <paramref name="seats"/> candidates.</summary>
internal sealed class VoteTally(int seats)
{
    private readonly HashSet<NodeId> _awaited = [];
    private readonly List<(Member Voter, ImmutableArray<NodeId> Candidates)> _votes = [];

    /// <summary>Whether everybody has voted but some of these.</summary>
    public bool IsCompleteBut(IReadOnlySet<NodeId> missing) => _awaited.IsSubsetOf(missing);

    public void Await(Member voter) => _awaited.Add(voter.Node);

    public void Add(Member voter, ImmutableArray<NodeId> candidates)
    {
        if (_awaited.Remove(voter.Node))
        {
            _votes.Add((voter, [.. candidates.Distinct().Take(seats)]));
        }
    }

    /// <summary>Who leaves takes its vote along; if it comes back in time, it is asked again.</summary>
    public void Forget(NodeId voter)
    {
        _awaited.Remove(voter);
        _votes.RemoveAll(v => v.Voter.Node == voter);
    }

    /// <summary>
    /// Everybody who got a vote, the most-voted first, ties by the lower id. Only who has voted itself: others may have heard a node that the coordinator
    /// does not hear any more.
    /// </summary>
    public IEnumerable<Member> MostVoted()
    {
        var votes = _votes.SelectMany(v => v.Candidates).CountBy(c => c).ToDictionary();
        return _votes.Select(v => v.Voter).Where(m => votes.ContainsKey(m.Node)).OrderByDescending(m => votes[m.Node]).ThenBy(m => m.Node.Value);
    }
}
