namespace DemoFl.Protocol;

/// <summary>Which parties of a round have uploaded, which never will, and, after a slot was filled anew, which the leaders can unmask again.</summary>
internal sealed class UploadWatch(IEnumerable<NodeId> participants)
{
    private readonly HashSet<NodeId> _participants = [.. participants];
    private readonly Dictionary<NodeId, Hash256> _uploaded = [];
    private readonly Dictionary<NodeId, (OutCause Cause, string Why)> _absent = [];
    private HashSet<NodeId>? _resealed;
    private int _lost;
    private int _declined;

    public int Count => _uploaded.Count;

    /// <summary>The parties that have uploaded or still may.</summary>
    public int Possible => _participants.Count - _lost;

    /// <summary>The parties that have not declined.</summary>
    public int Willing => _participants.Count - _declined;

    public int ResealedCount => _resealed?.Count ?? 0;

    /// <summary>Nobody is waited for any more. Asked after every upload, so the counts answer while they can.</summary>
    public bool IsComplete => _uploaded.Count + _absent.Count >= _participants.Count
        && _participants.All(p => _absent.ContainsKey(p) || (_uploaded.ContainsKey(p) && (_resealed?.Contains(p) ?? true)));

    /// <summary>Of those that have uploaded, everyone who is still there has resealed.</summary>
    public bool IsResealed => _resealed is not { } resealed
        || (resealed.Count + _absent.Count >= _uploaded.Count && _uploaded.Keys.All(p => _absent.ContainsKey(p) || resealed.Contains(p)));

    /// <summary>B_0.</summary>
    public PartySet Uploaded() => new(_uploaded.Select(u => new Contribution(u.Key, u.Value)));

    public bool Add(NodeId party, Hash256 nonceHash)
    {
        bool isNew = _participants.Contains(party) && _uploaded.TryAdd(party, nonceHash);
        _lost -= isNew && _absent.ContainsKey(party) ? 1 : 0;
        return isNew;
    }

    /// <summary>The party will do nothing more. If it has uploaded, its vector and what its leaders hold count all the same.</summary>
    public bool Leave(NodeId party, OutCause cause, string why)
    {
        bool isNew = _participants.Contains(party) && _absent.TryAdd(party, (cause, why));
        _lost += isNew && !_uploaded.ContainsKey(party) ? 1 : 0;
        _declined += isNew && cause == OutCause.Declined && !_uploaded.ContainsKey(party) ? 1 : 0;
        return isNew;
    }

    /// <summary>What a node does in the round, and why it sits out if it does.</summary>
    public (NodePart Part, OutCause? Cause, string? Why) PartOf(NodeId node) =>
        !_participants.Contains(node) ? (NodePart.Idle, null, null)
        : _uploaded.ContainsKey(node) ? (NodePart.In, null, null)
        : _absent.TryGetValue(node, out var absence) ? (NodePart.Out, absence.Cause, absence.Why)
        : (NodePart.Training, null, null);

    public bool HasUploaded(NodeId party) => _uploaded.ContainsKey(party);

    /// <summary>A slot has a new holder: everybody has to reseal.</summary>
    public void AwaitResealing() => _resealed = [];

    public void Resealed(NodeId party) => _resealed?.Add(party);
}
