namespace DemoFl.Protocol;

/// <summary>
/// The roll call within one round. A party that has not fixed its set holds its answer back and reports that it is ready. Once all are,
/// the set is stored and the answers may leave. An upload counts as ready, because a party may have stored the set already.
/// </summary>
internal sealed class RoundRollCall(RoundOrder spec, RunParties parties)
{
    private readonly HashSet<NodeId> _awaited = parties.NeedsRollCall ? [.. spec.Participants] : [];
    private readonly HashSet<NodeId> _holding = [];
    private bool _isClosed = !parties.NeedsRollCall;
    private bool _lacksParty;

    /// <summary>Whether every party has replied or left, and not all are ready.</summary>
    public bool HasFailed => !_isClosed && _lacksParty && _awaited.Count == 0;

    /// <summary>Whether the set is fixed.</summary>
    public bool IsClosed => _isClosed;

    /// <summary>The parties that are ready, and hold their answers back.</summary>
    public IReadOnlySet<NodeId> Holding => _holding;

    public void OnReady(NodeId party, List<CoordinatorEffect> effects)
    {
        _holding.Add(party);
        OnAnswered(party, effects);
    }

    public void OnUploaded(NodeId party, List<CoordinatorEffect> effects)
    {
        _holding.Remove(party);
        OnAnswered(party, effects);
    }

    public void OnAbsent(NodeId party)
    {
        _lacksParty = true;
        _awaited.Remove(party);
        _holding.Remove(party);
    }

    private void OnAnswered(NodeId party, List<CoordinatorEffect> effects)
    {
        _awaited.Remove(party);
        if (!_isClosed && !_lacksParty && _awaited.Count == 0)
        {
            _isClosed = true;
            parties.Fix(spec.Participants, effects);
        }

        if (_isClosed)
        {
            effects.AddRange(_holding.Select(ready => new CoordinatorEffect.Send(ready, new ServerMessage.PartiesFixed(spec.Round))));
            _holding.Clear();
        }
    }
}
