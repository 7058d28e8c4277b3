namespace DemoFl.Protocol;

/// <summary>Reports the parties that a round ended without. Keeps their names, which the membership forgets when they leave.</summary>
internal sealed class Attendance(Membership members, bool needsKeys, IReadOnlyList<string> sites)
{
    public const string GroupIncomplete = "another party of its group was missing, and a sum covers only whole groups";

    private readonly Dictionary<NodeId, string> _names = [];
    private NodeId[] _withoutGroup = [];
    private NodeId[] _disconnected = [];
    private Member[] _unkeyed = [];

    /// <summary>Named sites that have not taken part since this coordinator started, so that their ids are unknown.</summary>
    private string[] _unseen = [];

    /// <inheritdoc cref="RunParties.DoesWithout"/>
    public Func<string, bool> IsLeftOut { get; init; } = _ => false;

    public void Open(RoundOrder spec, IReadOnlyList<RecordedParty> inIncompleteGroups)
    {
        foreach (var party in inIncompleteGroups)
        {
            _names.TryAdd(party.Node, party.Name);
        }

        var connectedMates = inIncompleteGroups.Select(party => party.Node).Where(party => members.Find(party) is not null);
        _withoutGroup = [.. connectedMates.Where(party => !needsKeys || members.IsKeyed(party))];
        _disconnected =
        [
            .. _names.Keys.Where(party => members.Find(party) is null).Except(spec.Participants).OrderBy(party => party.Value),
        ];
        _unkeyed =
            needsKeys && members.KeyedPartyCount < members.PartyCount
                ? [.. members.Everyone.Where(m => m.HasData && !members.IsKeyed(m.Node))]
                : [];
        foreach (var member in spec.Participants.Select(members.Find).OfType<Member>())
        {
            _names[member.Node] = member.Name;
        }

        _unseen = [];
        if (sites.Count > 0)
        {
            var connected = members.Everyone.Select(m => m.Name);
            _unseen = [.. sites.Except(_names.Values).Except(connected).Where(site => !IsLeftOut(site))];
        }
    }

    public void Close(CoordinatorRound ended, List<CoordinatorEffect> effects)
    {
        foreach (var party in ended.Spec.Participants)
        {
            // A failed call is its driver's error, and no dropout.
            if (
                ended.AbsenceOf(party) is var (cause, why)
                && (cause != OutCause.Declined || ended.DeclineOf(party).Cause != DeclineCause.CallFailed)
            )
            {
                Report(party, cause, why);
            }
        }

        foreach (var party in _disconnected)
        {
            Report(party, OutCause.Left, "left");
        }

        foreach (var party in _withoutGroup)
        {
            Report(party, OutCause.GroupIncomplete, GroupIncomplete);
        }

        foreach (string site in _unseen)
        {
            effects.Add(new CoordinatorEffect.Report(new CoordinatorEvent.Dropped(ended.Spec.Round, default, site, OutCause.Left, "left")));
        }

        foreach (var member in _unkeyed)
        {
            // A newcomer that has agreed on its keys in the meantime has merely joined late, unless the job names it.
            bool isLateNewcomer = !_names.ContainsKey(member.Node) && members.IsKeyed(member.Node);
            if (isLateNewcomer && !sites.Contains(member.Name))
            {
                continue;
            }

            _names[member.Node] = member.Name;
            Report(member.Node, OutCause.Unkeyed, "it had no keys with the leaders");
        }

        void Report(NodeId party, OutCause cause, string why)
        {
            string name = _names.GetValueOrDefault(party) ?? party.ToString();

            // A site leaves to wait for its owner. An aborted round of fixed parties has no sum, and the run then waits for the site.
            bool isRepeated = ended is { AbortReason: not null, Spec.HasFixedParties: true } && ended.Spec.Participants.Contains(party);
            if (isRepeated && (cause is OutCause.Left or OutCause.GroupIncomplete))
            {
                return;
            }

            if (ended.IsTooSmall(party) || (IsLeftOut(name) && !ended.Spec.Participants.Contains(party)))
            {
                return;
            }

            var dropped = new CoordinatorEvent.Dropped(ended.Spec.Round, party, name, cause, why);
            if (cause == OutCause.Declined)
            {
                dropped = dropped with { DeclineCause = ended.DeclineOf(party).Cause };
            }

            effects.Add(new CoordinatorEffect.Report(dropped));
        }
    }
}
