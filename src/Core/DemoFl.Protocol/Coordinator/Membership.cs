namespace DemoFl.Protocol;

/// <summary>A node that is connected now, as its <see cref="CoordinatorInput.NodeArrived"/> describes it.</summary>
internal sealed record Member(NodeId Node, string Name, Incarnation Incarnation, bool CanLead, long Connection)
{
    /// <summary>The node's id as lists spell it.</summary>
    public string Id { get; } = Node.Value.ToString();

    public required bool HasData { get; init; }

    public required bool IsSgdOnly { get; init; }

    public required IReadOnlySet<string> AcceptedLeaders { get; init; }

    /// <summary>Whether its owner limits the leaders. A node without data has nothing to protect, and no say.</summary>
    public bool HasList => HasData && AcceptedLeaders.Count > 0;

    public static Member Of(CoordinatorInput.NodeArrived arrival) =>
        new(arrival.Node, arrival.Name, arrival.Incarnation, arrival.CanLead, arrival.Connection)
        {
            HasData = arrival.HasData,
            IsSgdOnly = arrival.IsSgdOnly,
            AcceptedLeaders = arrival.AcceptedLeaders.ToHashSet(),
        };

    public bool IsIn(IReadOnlySet<string> list) => list.Contains(Name) || list.Contains(Id);

    public bool Accepts(Member leader) => !HasList || leader.Node == Node || leader.IsIn(AcceptedLeaders);
}

/// <summary>Who is connected, and who among them has keys with every leader of the current term.</summary>
internal sealed class Membership
{
    private readonly Dictionary<NodeId, Member> _members = [];
    private readonly Dictionary<NodeId, Member> _willing = [];
    private readonly HashSet<NodeId> _keyed = [];
    private readonly HashSet<NodeId> _withoutData = [];

    public int Count => _members.Count;

    public int KeyedCount => _keyed.Count;

    /// <summary>The nodes with data. Only they count towards the job's parties and k_min.</summary>
    public int PartyCount => Count - _withoutData.Count;

    public int KeyedPartyCount => KeyedCount - _withoutData.Count(_keyed.Contains);

    public IEnumerable<Member> Unsorted => _members.Values;

    /// <summary>The nodes that are willing to lead, unsorted. Of the parties that share a process, only one is.</summary>
    public IEnumerable<Member> Willing => _willing.Values;

    /// <summary>Sorted by name, so that a seeded draw depends on who is there and not on who came first.</summary>
    public IReadOnlyList<Member> Everyone => Sorted(_members.Values);

    public IReadOnlyList<Member> Keyed => Sorted(_keyed.Select(id => _members[id]));

    /// <summary>The nodes that cannot take part in L-BFGS.</summary>
    public IReadOnlyList<Member> WithoutGradients => Sorted(_members.Values.Where(m => m.IsSgdOnly && m.HasData));

    public Member? Find(NodeId node) => _members.GetValueOrDefault(node);

    public bool IsKeyed(NodeId node) => _keyed.Contains(node);

    public void Arrive(Member member)
    {
        _keyed.Remove(member.Node);
        _withoutData.Remove(member.Node);
        _willing.Remove(member.Node);
        _members[member.Node] = member;
        if (member.CanLead)
        {
            _willing[member.Node] = member;
        }

        if (!member.HasData)
        {
            _withoutData.Add(member.Node);
        }
    }

    /// <summary>False when a newer life or connection has already taken the departed one's place.</summary>
    public bool Depart(NodeId node, Incarnation incarnation, long connection)
    {
        if (_members.GetValueOrDefault(node) is not { } member || member.Incarnation != incarnation || member.Connection != connection)
        {
            return false;
        }

        _keyed.Remove(node);
        _withoutData.Remove(node);
        _willing.Remove(node);
        return _members.Remove(node);
    }

    public bool MarkKeyed(NodeId node) => _members.ContainsKey(node) && _keyed.Add(node);

    public void ForgetKeys() => _keyed.Clear();

    public void ForgetKeysOf(NodeId node) => _keyed.Remove(node);

    private static Member[] Sorted(IEnumerable<Member> members) =>
        [.. members.OrderBy(m => m.Name, StringComparer.Ordinal).ThenBy(m => m.Node.Value)];
}
