namespace DemoFl.Protocol;

/// <summary>DemoFL, section 4: the first recommendations win.</summary>
internal sealed class FirstElection(Vacancies vacant) : LeaderElection(vacant)
{
    private readonly ServerMessage.ElectionOpened _opening = vacant.Opening;
    private readonly List<Member> _candidates = [];

    public override void Open(Membership members, List<CoordinatorEffect> effects) => effects.Add(new CoordinatorEffect.Broadcast(_opening));

    public override void Welcome(Member member, List<CoordinatorEffect> effects) => effects.Add(new CoordinatorEffect.Send(member.Node, _opening));

    public override void OnSaid(Member member, NodeMessage message)
    {
        if (message is NodeMessage.Recommendation m && m.Term == _opening.Term && !_candidates.Contains(member))
        {
            _candidates.Add(member);
        }
    }

    public override void Withdraw(NodeId node) => _candidates.RemoveAll(c => c.Node == node);

    protected override IEnumerable<Member> Ranking(bool timeUp) => _candidates;
}
