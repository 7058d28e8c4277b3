namespace DemoFl.Protocol;

/// <summary>
/// Tells the parties of a run without fixed parties which sites it has: those that the job names, and those that have joined. A round's
/// request would not do, because a sample or a dropout would then look like another job's set.
/// </summary>
internal sealed class SiteInvitations(CoordinatorRules rules, Membership members, PartyRecord? stored)
{
    private readonly HashSet<NodeId> _invited = [.. rules.InvitedSites, .. (stored?.Parties ?? default).Select(party => party.Node)];
    private readonly HashSet<NodeId> _told = [];

    public void OnArrived(Member member)
    {
        _told.Remove(member.Node);
        if (member.HasData && _invited.Add(member.Node))
        {
            _told.Clear();
        }
    }

    /// <summary>Sends the list to the round's parties that lack its present version.</summary>
    public void Before(RoundOrder round, List<CoordinatorEffect> effects)
    {
        bool mayVary = rules.OnPartyLost == PartyLossPolicy.Continue || rules.Groups > 0;
        if (!mayVary || _invited.Count > ServerMessage.SitesInvited.MaxSites)
        {
            return;
        }

        var invitation = new ServerMessage.SitesInvited(new ValueList<NodeId>(_invited.OrderBy(site => site.Value)));
        foreach (var party in round.Participants)
        {
            if (members.Find(party) is not null && _told.Add(party))
            {
                effects.Add(new CoordinatorEffect.Send(party, invitation));
            }
        }
    }
}
