namespace DemoFl.Simulation;

/// <summary>The attacks of a dishonest server on groups. It tells all nodes the same.</summary>
internal enum GroupAttack
{
    None,

    /// <summary>From the second round on, it asks the leaders for the sum without one party.</summary>
    DropsOneParty,

    /// <summary>From the second round on, it states other groups.</summary>
    Regroups,

    /// <summary>It states groups of one party.</summary>
    StatesSmallGroups,

    /// <summary>It has announced that all parties are one group, and states several.</summary>
    AnnouncesOneGroup,
}

/// <summary>A job whose sums cover whole groups.</summary>
/// <param name="History">The jobs on these sites.</param>
/// <param name="Attack">The server's attack.</param>
internal sealed record GroupPlan(GroupHistory History, GroupAttack Attack)
{
    /// <summary>Whether a group must remain. Any party that is unreliable or lost may cost one, or be left out by the roll call.</summary>
    public static bool KeepsAGroup(Scenario scenario, int leftForGood)
    {
        int remaining = scenario.Nodes - scenario.LateJoiners - leftForGood;
        bool hasSpareGroups = scenario.Rules.OnPartyLost == PartyLossPolicy.Groups && remaining / scenario.Rules.KMin > leftForGood;
        return scenario.Diligent == scenario.Nodes && (leftForGood == 0 || hasSpareGroups);
    }

    /// <summary>Adds the announcement and the site's disk to the settings of one session.</summary>
    public NodeSettings Equip(NodeSettings settings, Resident resident, CoordinatorRules rules) =>
        settings with
        {
            HasFixedParties = rules.FixesParties,
            HasGroups = rules.OnPartyLost == PartyLossPolicy.Groups && Attack != GroupAttack.AnnouncesOneGroup,
            StoredParties = resident.StoredParties,
            Sites = History.RecordOf(resident.Id, rules),
        };

    /// <summary>The messages that the server sends in place of an honest one.</summary>
    public ServerMessage[] As(ServerMessage message, NodeId victim) =>
        (Attack, message) switch
        {
            (GroupAttack.DropsOneParty, ServerMessage.PartiesExpected { Round.Value: > 1, Absent.IsEmpty: true } m) =>
            [
                m with
                {
                    Absent = [victim],
                },
                new ServerMessage.ReleaseAsked(m.Round, Attempt.First),
            ],
            (GroupAttack.Regroups, ServerMessage.RoundOpened { Spec: { Round.Value: > 1, HasGroups: true } round }) =>
            [
                Restated(round, round.Groups.Skip(1).Append(round.Groups[0])),
            ],
            (GroupAttack.StatesSmallGroups, ServerMessage.RoundOpened { Spec: { HasGroups: true } round }) =>
            [
                Restated(round, Enumerable.Range(0, round.Groups.Count)),
            ],
            _ => [message],
        };

    public override string ToString() => $"in groups, attack {Attack}, owners agree: {History.OwnersAgree}";

    private static ServerMessage.RoundOpened Restated(RoundOrder round, IEnumerable<int> groups)
    {
        var restated = round with { Groups = new ValueList<int>(groups) };
        Promise.Require(restated.Groups == round.Groups || restated.Digest != round.Digest, "P15: the signature does not cover the groups");
        return new ServerMessage.RoundOpened(restated);
    }
}
