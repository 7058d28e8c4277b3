namespace DemoFl.Simulation;

/// <summary>
/// What an election by votes promises (DESIGN section 8). V1: the most-voted win, by one vote of each node that is there, given in this term. V2: a node votes
/// once a term, and in none that is over.
/// </summary>
internal sealed class VotePromises
{
    private readonly Dictionary<NodeId, CoordinatorInput.NodeArrived> _present = [];
    private readonly Dictionary<NodeId, NodeMessage.Voted> _votes = [];
    private readonly HashSet<NodeId> _outOfTheRunning = [];
    private readonly Dictionary<NodeHost, Term> _votedIn = [];
    private Term _term;

    /// <summary>A server that comes back has lost its streams, and the votes with them.</summary>
    public void OnStart()
    {
        _present.Clear();
        _votes.Clear();
    }

    public void AfterStep(CoordinatorInput input, IReadOnlyList<CoordinatorEffect> effects)
    {
        On(input);
        foreach (var effect in effects)
        {
            switch (effect)
            {
                case CoordinatorEffect.Send { Message: ServerMessage.ElectionOpened { ByVotes: true } m } send:
                    OnAsked(send.To, m);
                    break;
                case CoordinatorEffect.Send { Message: ServerMessage.SlotOffered m } when m.Leaders.Term == _term:
                    RequireMostVoted(m.Leaders);
                    break;
                case CoordinatorEffect.Broadcast { Message: ServerMessage.LeadersAnnounced m } when m.Leaders.Term == _term:
                    RequireMostVoted(m.Leaders);
                    break;
            }
        }
    }

    public void On(NodeHost node, NodeEffect effect)
    {
        if (effect is NodeEffect.Tell { Message: NodeMessage.Voted { Term: var term } })
        {
            Promise.Require(term > _votedIn.GetValueOrDefault(node), $"V2: {node.Resident.Name} votes in term {term} again");
            Promise.Require(node.Leaders is null || term > node.Leaders.Term, $"V2: {node.Resident.Name} votes in term {term}, whose leaders it knows");
            _votedIn[node] = term;
        }
    }

    public void Forget(NodeHost node) => _votedIn.Remove(node);

    private void On(CoordinatorInput input)
    {
        switch (input)
        {
            case CoordinatorInput.NodeArrived m:
                _present[m.Node] = m;
                _votes.Remove(m.Node);
                break;
            case CoordinatorInput.NodeDeparted m when _present.GetValueOrDefault(m.Node)?.Connection == m.Connection:
                _present.Remove(m.Node);
                _votes.Remove(m.Node);
                break;
            case CoordinatorInput.NodeSaid { Message: NodeMessage.Voted m } said when m.Term == _term && _present.ContainsKey(said.Node):
                _votes.TryAdd(said.Node, m);
                break;
            case CoordinatorInput.NodeSaid { Message: NodeMessage.LeaderRefused } said:
                _outOfTheRunning.Add(said.Node);
                break;
        }
    }

    private void OnAsked(NodeId node, ServerMessage.ElectionOpened opened)
    {
        if (opened.Term > _term)
        {
            _term = opened.Term;
            _votes.Clear();
            _outOfTheRunning.Clear();
        }

        if (opened.Barred)
        {
            _outOfTheRunning.Add(node);
        }
    }

    /// <summary>Nobody who could have the seat of a new holder has more votes than it.</summary>
    private void RequireMostVoted(LeaderSet leaders)
    {
        var losers = _votes.Keys.Where(n => !_outOfTheRunning.Contains(n) && leaders.Seats.All(s => s.Incarnation != _present[n].Incarnation)).ToArray();
        foreach (var holder in leaders.Seats.Where(s => s.Since == leaders.Term).Select(s => s.Holder))
        {
            int votes = VotesOf(holder);
            Promise.Require(votes > 0, $"V1: {holder} is seated in term {leaders.Term}, and nobody has voted for it");
            foreach (var loser in losers)
            {
                Promise.Require(
                    (votes, loser.Value).CompareTo((VotesOf(loser), holder.Value)) > 0,
                    $"V1: {holder} is seated in term {leaders.Term} with {votes} votes, and {loser} is not, with {VotesOf(loser)}");
            }
        }
    }

    private int VotesOf(NodeId candidate) => _votes.Values.Count(v => v.Candidates.Contains(candidate));
}
