namespace DemoFl.Protocol;

/// <summary>Which parties of a round have uploaded, which never will, and, after a slot was filled anew, which the leaders can unmask again.</summary>
/// <param name="participants">The round's parties.</param>
/// <param name="groups">Their groups; none if each party counts on its own.</param>
internal sealed class UploadWatch(IReadOnlyList<NodeId> participants, ValueList<int> groups = default)
{
    private readonly Dictionary<NodeId, Group> _participants = GroupsOf(participants, groups);
    private readonly Dictionary<NodeId, Hash256> _uploaded = [];
    private readonly Dictionary<NodeId, (OutCause Cause, string Why)> _absent = [];
    private HashSet<NodeId>? _resealed;
    private int _lost;
    private int _declined;

    public int Count => _uploaded.Count;

    /// <summary>The parties of the groups whose members have all uploaded.</summary>
    public int InWholeGroups { get; private set; }

    /// <summary>The parties of the groups whose members have all uploaded or still may.</summary>
    public int Possible => _participants.Count - _lost;

    /// <summary>The parties of the groups in which nobody has declined.</summary>
    public int Willing => _participants.Count - _declined;

    public int ResealedCount => _resealed?.Count ?? 0;

    /// <summary>Nobody is waited for any more. Asked after every upload, so the counts answer while they can.</summary>
    public bool IsComplete => _uploaded.Count + _absent.Count >= _participants.Count
        && _participants.Keys.All(p => _absent.ContainsKey(p) || (_uploaded.ContainsKey(p) && (_resealed?.Contains(p) ?? true)));

    /// <summary>Of those that have uploaded, everyone who is still there has resealed.</summary>
    public bool IsResealed => _resealed is not { } resealed
        || (resealed.Count + _absent.Count >= _uploaded.Count && _uploaded.Keys.All(p => _absent.ContainsKey(p) || resealed.Contains(p)));

    /// <summary>B_0.</summary>
    public PartySet Uploaded() => new(_uploaded.Select(u => new Contribution(u.Key, u.Value)));

    public bool Add(NodeId party, Hash256 nonceHash)
    {
        if (!_participants.TryGetValue(party, out var group) || !_uploaded.TryAdd(party, nonceHash))
        {
            return false;
        }

        group.Uploaded++;
        InWholeGroups += group.Uploaded == group.Size ? group.Size : 0;
        if (_absent.ContainsKey(party))
        {
            group.Lost--;
            _lost -= group.Lost == 0 ? group.Size : 0;
        }

        return true;
    }

    /// <summary>The party will do nothing more. If it has uploaded, its vector and what its leaders hold count all the same.</summary>
    public bool Leave(NodeId party, OutCause cause, string why)
    {
        if (!_participants.TryGetValue(party, out var group) || !_absent.TryAdd(party, (cause, why)))
        {
            return false;
        }

        if (!_uploaded.ContainsKey(party))
        {
            _lost += group.Lost == 0 ? group.Size : 0;
            group.Lost++;
            _declined += cause == OutCause.Declined && !group.HasDeclined ? group.Size : 0;
            group.HasDeclined |= cause == OutCause.Declined;
        }

        return true;
    }

    /// <summary>What a node does in the round, and why it sits out if it does.</summary>
    public (NodePart Part, OutCause? Cause, string? Why) PartOf(NodeId node) =>
        !_participants.ContainsKey(node) ? (NodePart.Idle, null, null)
        : _uploaded.ContainsKey(node) ? (NodePart.In, null, null)
        : _absent.TryGetValue(node, out var absence) ? (NodePart.Out, absence.Cause, absence.Why)
        : (NodePart.Training, null, null);

    public bool HasUploaded(NodeId party) => _uploaded.ContainsKey(party);

    /// <summary>A slot has a new holder: everybody has to reseal.</summary>
    public void AwaitResealing() => _resealed = [];

    public void Resealed(NodeId party) => _resealed?.Add(party);

    private static Dictionary<NodeId, Group> GroupsOf(IReadOnlyList<NodeId> parties, ValueList<int> groups)
    {
        Dictionary<NodeId, Group> groupOf = [];
        foreach (var members in parties.Index().GroupBy(party => groups.Count > 0 ? groups[party.Index] : party.Index, party => party.Item))
        {
            var group = new Group(members.Count());
            foreach (var party in members)
            {
                groupOf[party] = group;
            }
        }

        return groupOf;
    }

    private sealed class Group(int size)
    {
        public int Size => size;

        public int Uploaded { get; set; }

        /// <summary>The members that are absent, and have not uploaded.</summary>
        public int Lost { get; set; }

        public bool HasDeclined { get; set; }
    }
}
