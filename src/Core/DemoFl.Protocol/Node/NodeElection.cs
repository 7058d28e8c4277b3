namespace DemoFl.Protocol;

/// <summary>
/// A node's part in elections: it recommends itself after a random wait and, where leaders are elected by votes (DESIGN section 8), votes for those that it
/// has heard first. It has heard itself when it speaks up.
/// </summary>
internal sealed class NodeElection(NodeId self, SplitMix64 randomness)
{
    /// <summary>For the window's last recommendations to arrive; as much is left for the votes until the coordinator stops waiting.</summary>
    public static readonly TimeSpan HearingGrace = LeaderTerm.RecommendationGrace / 2;

    private readonly List<(NodeId Candidate, Term Term)> _heard = [];
    private ServerMessage.ElectionOpened? _open;
    private TimeSpan? _standsAt;
    private TimeSpan? _votesAt;

    public TimeSpan? Deadline => new[] { _standsAt, _votesAt }.Min();

    /// <summary>The coordinator opens an election, in which this node <paramref name="stands"/> or does not.</summary>
    public void Open(ServerMessage.ElectionOpened opened, bool stands, TimeSpan now, List<NodeEffect> effects)
    {
        int windowMs = (int)opened.Window.TotalMilliseconds;
        _open = opened;
        _standsAt = stands ? now + TimeSpan.FromMilliseconds(windowMs == 0 ? 0 : randomness.Below(windowMs)) : null;
        _votesAt = opened.ByVotes ? now + opened.Window + HearingGrace : null;
        VoteIfReady(now, effects);
    }

    public void Tick(TimeSpan now, List<NodeEffect> effects)
    {
        if (_standsAt <= now)
        {
            _standsAt = null;
            Stand(_open!, effects);
        }

        VoteIfReady(now, effects);
    }

    /// <summary>Another node's word, which may be ahead of this one's control stream.</summary>
    public void OnRecommended(NodeId peer, Term term, TimeSpan now, List<NodeEffect> effects)
    {
        Hear(peer, term);
        VoteIfReady(now, effects);
    }

    /// <summary>The leaders of the term are known.</summary>
    public void End() => (_standsAt, _votesAt) = (null, null);

    private void Stand(ServerMessage.ElectionOpened election, List<NodeEffect> effects)
    {
        if (election.ByVotes)
        {
            Hear(self, election.Term);
            effects.Add(new NodeEffect.RecommendToPeers(election.Term));
        }
        else
        {
            effects.Add(new NodeEffect.Tell(new NodeMessage.Recommendation(election.Term)));
        }
    }

    /// <summary>The latest term of each node is kept: whoever stands again has given up what it stood for before.</summary>
    private void Hear(NodeId candidate, Term term)
    {
        if (_heard.Exists(h => h.Candidate == candidate && h.Term >= term))
        {
            return;
        }

        _heard.RemoveAll(h => h.Candidate == candidate);
        if (_heard.Count < ConsensusRules.MaxMembers)
        {
            _heard.Add((candidate, term));
        }
    }

    private void VoteIfReady(TimeSpan now, List<NodeEffect> effects)
    {
        if (_votesAt is not { } latest)
        {
            return;
        }

        var (term, seats) = (_open!.Term, _open.Seats);
        var candidates = _heard.Where(h => h.Term == term).Take(seats).Select(h => h.Candidate).ToArray();
        if (candidates.Length == seats || latest <= now)
        {
            _votesAt = null;
            effects.Add(new NodeEffect.Tell(new NodeMessage.Voted(term, [.. candidates])));
        }
    }
}
