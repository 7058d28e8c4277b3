using System.Collections.Immutable;

namespace DemoFl.Protocol;

/// <summary>
/// The outages that parties have reported, and whose end they will report. A round that cannot reach k_min without these parties would
/// only spend the others' updates, so it does not open.
/// </summary>
internal sealed class PartyOutages(BackoffRules? rules)
{
    /// <summary>A party that has missed so many rounds in a row for another reason is not expected in the next one.</summary>
    private const int LastingMisses = 2;

    private readonly Dictionary<NodeId, Decline> _outages = [];
    private Dictionary<NodeId, int> _misses = [];

    public bool IsEmpty => _outages.Count == 0;

    public void Step(CoordinatorInput input)
    {
        switch (input)
        {
            case CoordinatorInput.NodeSaid { Message: NodeMessage.Availability { Outage: { } reason, Cause: var cause } } said
                when rules is { WaitsForOutages: true } && rules.Classify(new Decline(cause, reason)) == DeclineKind.Outage:
                _outages[said.Node] = new Decline(cause, reason);
                break;
            case CoordinatorInput.NodeSaid { Message: NodeMessage.Availability } said:
                _outages.Remove(said.Node);
                break;
            case CoordinatorInput.NodeArrived arrived:
                _outages.Remove(arrived.Node);
                _misses.Remove(arrived.Node);
                break;
        }
    }

    /// <summary>Notes the parties that a round lacked for another reason than an outage.</summary>
    public void Conclude(CoordinatorRound round)
    {
        var watched = rules is { WaitsForOutages: true } ? round.Spec.Participants : [];
        var missing = watched.Where(party => HasMissed(round, party));
        _misses = missing.ToDictionary(party => party, party => _misses.GetValueOrDefault(party) + 1);
    }

    /// <summary>The parties for which the next round waits; none if it can do without them, or would fail with them too.</summary>
    /// <param name="isCandidate">Whether the round may select a node.</param>
    /// <param name="spare">The number of these nodes that the round can do without.</param>
    /// <param name="last">The last round.</param>
    public ImmutableArray<CoordinatorEvent.Refused> Awaited(Func<NodeId, bool> isCandidate, int spare, Round last)
    {
        var down = _outages.Where(outage => isCandidate(outage.Key)).OrderBy(outage => outage.Key.Value).ToArray();
        var otherMisses = _misses.Where(miss => isCandidate(miss.Key) && !_outages.ContainsKey(miss.Key)).ToArray();
        int lastingMisses = otherMisses.Count(miss => miss.Value >= LastingMisses);
        bool wouldFailAnyway = otherMisses.Length > spare;
        bool canDoWithout = down.Length + lastingMisses <= spare;
        if (wouldFailAnyway || canDoWithout)
        {
            return [];
        }

        return [.. down.Select(outage => outage.Value.ToEvent(last, outage.Key))];
    }

    private bool HasMissed(CoordinatorRound round, NodeId party) =>
        round.AbsenceOf(party)?.Cause switch
        {
            OutCause.Late => true,
            OutCause.Declined => rules!.Classify(round.DeclineOf(party)) != DeclineKind.Outage,
            _ => false,
        };
}
