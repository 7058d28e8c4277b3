namespace DemoFl.Simulation;

/// <summary>
/// An owner never sends to a leader that it has excluded (P10). An honest coordinator seats only willing nodes that the job allows, never
/// only spares, and selects no node without data (L5). <see cref="Federation"/> checks that the job finishes.
/// </summary>
internal sealed class CandidatePromises(Federation federation)
{
    public void OnSealed(NodeHost sender, NodeId receiver, PeerFrame.Sealed frame)
    {
        if (frame.ToHolder && frame.Context.Kind is SealedKind.Announcement or SealedKind.VectorPiece or SealedKind.Seed)
        {
            string leader = federation.Population.NameOf(receiver);
            Promise.Require(
                sender.Resident.Accepts(leader),
                $"P10: {sender.Resident.Name} seals a {frame.Context.Kind} to {leader}, which its owner has excluded"
            );
        }
    }

    public void On(CoordinatorEffect effect)
    {
        switch (effect)
        {
            case CoordinatorEffect.Seat seated:
                OnSeated([.. seated.Leaders.Seats.Select(seat => federation.Population.Find(seat.Holder)!)]);
                break;
            case CoordinatorEffect.Report { Event: CoordinatorEvent.RoundStarted started }:
                bool haveData = started.Spec.Participants.All(party => federation.Population.Find(party)!.HasData);
                Promise.Require(haveData, "L5: a node without data is selected as a party");
                break;
            case CoordinatorEffect.Report { Event: CoordinatorEvent.WaitingForCandidates { Reason: not null } }:
                federation.Tally.Count("waits for acceptable leaders");
                break;
            case CoordinatorEffect.Report { Event: CoordinatorEvent.Replaced m } when !federation.Population.Find(m.Holder)!.HasData:
                federation.Tally.Count("replacements without data");
                break;
        }
    }

    private void OnSeated(Resident[] leaders)
    {
        var named = federation.Scenario.Rules.Candidates;
        Promise.Require(named.Count > 0 || leaders.Any(leader => leader.HasData), "L5: spares hold every slot");
        foreach (var leader in leaders)
        {
            Promise.Require(leader.CanLead, $"L5: {leader.Name} is seated against its will");
            Promise.Require(named.Count == 0 || named.Contains(leader.Name), $"L5: {leader.Name} is seated, and the job does not name it");
        }
    }
}
