namespace DemoFl.Protocol;

/// <summary>Reports the parties that a round ended without. Keeps their names, which the membership forgets when they leave.</summary>
internal sealed class Attendance(Membership members)
{
    private readonly Dictionary<NodeId, string> _names = [];
    private NodeId[] _disconnected = [];

    public void Open(RoundOrder spec)
    {
        _disconnected =
        [
            .. _names.Keys.Where(party => members.Find(party) is null).Except(spec.Participants).OrderBy(party => party.Value),
        ];
        foreach (var member in spec.Participants.Select(members.Find).OfType<Member>())
        {
            _names[member.Node] = member.Name;
        }
    }

    public void Close(CoordinatorRound ended, List<CoordinatorEffect> effects)
    {
        foreach (var party in ended.Spec.Participants)
        {
            if (ended.AbsenceOf(party) is var (cause, why))
            {
                Report(party, cause, why);
            }
        }

        foreach (var party in _disconnected)
        {
            Report(party, OutCause.Left, "left");
        }

        void Report(NodeId party, OutCause cause, string why) =>
            effects.Add(
                new CoordinatorEffect.Report(
                    new CoordinatorEvent.Dropped(ended.Spec.Round, party, _names.GetValueOrDefault(party) ?? party.ToString(), cause, why)
                )
            );
    }
}
