namespace DemoFl.Protocol;

/// <summary>
/// Among institutions: the most-voted win, once everybody who was told of the election has voted or the time is up (DESIGN section 8). Nobody waits for the
/// <paramref name="silent"/>: a leader lost for its silence is to be replaced soon.
/// </summary>
internal sealed class VotedElection(Vacancies vacant, IReadOnlySet<NodeId> silent) : LeaderElection(vacant)
{
    private readonly ServerMessage.ElectionOpened _opening = vacant.Opening with { ByVotes = true };
    private readonly VoteTally _votes = new(vacant.Count);
    private readonly HashSet<NodeId> _standingSpares = [];

    public override void Open(Membership members, List<CoordinatorEffect> effects)
    {
        // Only as many spares stand as can be seated. They take turns, so that a faulty one does not block every election.
        NodeId[] spares = [.. members.Everyone.Where(m => Vacant.IsSpare(m) && Vacant.AreOpenTo(m)).Select(m => m.Node)];
        int first = (int)(Vacant.Term.Value % (ulong)Math.Max(1, spares.Length));
        _standingSpares.UnionWith(spares[first..].Concat(spares[..first]).Take(Vacant.ForSpares));
        foreach (var member in members.Everyone)
        {
            Welcome(member, effects);
        }
    }

    /// <summary>A vote has room for few: one that cannot be seated must not take the place of one that can.</summary>
    public override void Welcome(Member member, List<CoordinatorEffect> effects)
    {
        _votes.Await(member);
        bool stands = Vacant.AreOpenTo(member) && (!Vacant.IsSpare(member) || _standingSpares.Contains(member.Node));
        effects.Add(new CoordinatorEffect.Send(member.Node, _opening with { Barred = !stands }));
    }

    public override void OnSaid(Member member, NodeMessage message)
    {
        if (message is NodeMessage.Voted m && m.Term == _opening.Term)
        {
            _votes.Add(member, m.Candidates);
        }
    }

    public override void Withdraw(NodeId node) => _votes.Forget(node);

    protected override IEnumerable<Member> Ranking(bool timeUp) => timeUp || _votes.IsCompleteBut(silent) ? _votes.MostVoted() : [];
}
