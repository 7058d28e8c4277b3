using System.Collections.Immutable;

namespace DemoFl.Protocol;

/// <summary>
/// The outages that parties have reported, and whose end they will report. A round that cannot reach k_min without these parties would
/// only spend the others' updates, so it does not open. A node of an earlier release reports nothing, and counts as able.
/// </summary>
internal sealed class PartyOutages(BackoffRules? rules)
{
    /// <summary>A party that has missed so many rounds in a row for another reason is not expected in the next one.</summary>
    private const int LastingMisses = 2;

    private readonly Dictionary<NodeId, string> _reasons = [];
    private Dictionary<NodeId, int> _misses = [];

    public bool IsEmpty => _reasons.Count == 0;

    public void Step(CoordinatorInput input)
    {
        switch (input)
        {
            case CoordinatorInput.NodeSaid { Message: NodeMessage.Availability { Outage: { } reason } } said
                when rules is { WaitsForOutages: true } && rules.KindOf(reason) == DeclineKind.Outage:
                _reasons[said.Node] = reason;
                break;
            case CoordinatorInput.NodeSaid { Message: NodeMessage.Availability } said:
                _reasons.Remove(said.Node);
                break;
            case CoordinatorInput.NodeArrived arrived:
                _reasons.Remove(arrived.Node);
                _misses.Remove(arrived.Node);
                break;
        }
    }

    /// <summary>Notes the parties that a round lacked for another reason than an outage.</summary>
    public void Conclude(CoordinatorRound round) =>
        _misses = (rules is { WaitsForOutages: true } ? round.Spec.Participants : [])
            .Where(party =>
                round.AbsenceOf(party) is (OutCause.Declined or OutCause.Late, var why) && rules!.KindOf(why) != DeclineKind.Outage
            )
            .ToDictionary(party => party, party => _misses.GetValueOrDefault(party) + 1);

    /// <summary>The parties for which the next round waits; none if it can do without them, or would fail with them too.</summary>
    /// <param name="isCandidate">Whether the round may select a node.</param>
    /// <param name="spare">The number of these nodes that the round can do without.</param>
    /// <param name="last">The last round.</param>
    public ImmutableArray<CoordinatorEvent.Refused> Awaited(Func<NodeId, bool> isCandidate, int spare, Round last)
    {
        var down = _reasons.Where(outage => isCandidate(outage.Key)).OrderBy(outage => outage.Key.Value).ToArray();
        int[] misses = [.. _misses.Where(miss => isCandidate(miss.Key) && !_reasons.ContainsKey(miss.Key)).Select(miss => miss.Value)];
        return misses.Length <= spare && down.Length + misses.Count(count => count >= LastingMisses) > spare
            ? [.. down.Select(outage => new CoordinatorEvent.Refused(last, outage.Key, outage.Value))]
            : [];
    }
}
