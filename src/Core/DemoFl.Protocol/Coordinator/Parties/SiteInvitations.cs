namespace DemoFl.Protocol;

/// <summary>
/// Tells the parties of a run whose rounds can differ which sites it has: those of its groups, or else those that the job names and those
/// that have joined. A round's request would not do, because a sample or a dropout would then look like another job's set.
/// </summary>
internal sealed class SiteInvitations(CoordinatorRules rules, Membership members, PartyRecord? stored)
{
    private readonly HashSet<NodeId> _invited = [.. rules.InvitedSites, .. (stored?.Parties ?? default).Select(party => party.Node)];
    private readonly HashSet<NodeId> _told = [];
    private ServerMessage.SitesInvited? _last;

    public void OnArrived(Member member)
    {
        _told.Remove(member.Node);
        if (member.HasData)
        {
            _invited.Add(member.Node);
        }
    }

    /// <summary>Sends the list to the round's parties that lack its present version.</summary>
    public void Before(RoundOrder round, PartyRecord record, List<CoordinatorEffect> effects)
    {
        bool mayVary = round.HasGroups || rules.OnPartyLost == PartyLossPolicy.Continue || rules.Groups > 0;
        NodeId[] sites = round.HasGroups ? [.. record.Parties.Select(party => party.Node)] : [.. _invited];
        if (!mayVary || sites.Length > ServerMessage.SitesInvited.MaxSites)
        {
            return;
        }

        var invitation = new ServerMessage.SitesInvited(new ValueList<NodeId>(sites.OrderBy(site => site.Value)));
        if (round.HasGroups)
        {
            invitation = invitation with { Groups = new RunGroups(record).Of(invitation.Sites) };
        }

        if (invitation != _last)
        {
            _last = invitation;
            _told.Clear();
        }

        foreach (var party in round.Participants)
        {
            if (members.Find(party) is not null && _told.Add(party))
            {
                effects.Add(new CoordinatorEffect.Send(party, invitation));
            }
        }
    }
}
