namespace DemoFl.Protocol;

/// <summary>The parties that a leader waits for before it signs early. Linear in their number over a whole round.</summary>
internal sealed class ExpectedParties(IEnumerable<NodeId> parties, MaskHoldings holdings)
{
    private readonly NodeId[] _parties = [.. parties];
    private readonly List<Contribution> _held = [];

    /// <summary>Their contributions, once the leader can unmask all of them; null until then.</summary>
    public PartySet? TryComplete()
    {
        while (_held.Count < _parties.Length && holdings.ContributionOf(_parties[_held.Count]) is { } next)
        {
            _held.Add(next);
        }

        return _held.Count == _parties.Length ? new PartySet(_held) : null;
    }
}
