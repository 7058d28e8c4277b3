namespace DemoFl.Relay.Pages;

/// <summary>The console's node table: connected and recently departed nodes, with their state at the coordinator.</summary>
internal sealed class NodesView(Ledger<NodeId, NodeRow> rows)
{
    /// <summary>Maximum number of departed nodes shown.</summary>
    public const int MaxGone = 64;

    /// <summary>
    /// Maximum number of never-admitted nodes shown. Anyone who reaches the server could otherwise flood the page with names.
    /// </summary>
    public const int MaxStrangers = 16;

    private readonly Dictionary<string, string> _names = [];
    private readonly Dictionary<NodeId, long> _connections = [];
    private readonly Queue<NodeId> _gone = new();
    private readonly Dictionary<NodeId, (RejectionCause Cause, string Why)> _sentAway = [];
    private int _strangers;

    /// <summary>Incremented when a row is evicted, which incremental updates do not convey.</summary>
    public int Forgotten { get; private set; }

    /// <summary>The name and short id of a current or former node.</summary>
    public string Name(string shortId) => _names.TryGetValue(shortId, out string? name) ? $"{name} ({shortId})" : shortId;

    /// <summary>Applies an input; returns true if a node joined or left.</summary>
    public bool On(CoordinatorInput input)
    {
        switch (input)
        {
            case CoordinatorInput.NodeArrived m:
                _connections[m.Node] = m.Connection;
                _names[m.Node.ToString()] = m.Name;
                var known = rows.Find(m.Node) ?? new NodeRow(m.Node.Value.ToString(), m.Name, Present: true);
                if (_sentAway.Remove(m.Node))
                {
                    known = known with { Why = null, Cause = null };
                }

                rows.Put(m.Node, known with { Present = true, WithoutData = !m.HasData });
                return true;
            case CoordinatorInput.NodeDeparted m when _connections.GetValueOrDefault(m.Node) == m.Connection && _connections.Remove(m.Node):
                rows.Change(m.Node, r => r with { Present = false });
                Forget(m.Node);
                return true;
            default:
                return false;
        }
    }

    /// <summary>Records a rejection or eviction. Only the first <see cref="MaxStrangers"/> never-admitted nodes are shown.</summary>
    public void SendAway(NodeId node, string name, RejectionCause cause, string why)
    {
        if (rows.Find(node) is null)
        {
            if (_strangers == MaxStrangers)
            {
                return;
            }

            _strangers++;
            _names[node.ToString()] = name;
            rows.Put(node, new NodeRow(node.Value.ToString(), name, Present: false));
        }

        // A removed node is rejected when it retries; keep the more informative reason for its removal.
        if (cause != RejectionCause.Refused || !_sentAway.ContainsKey(node))
        {
            _sentAway[node] = (cause, why);
        }
    }

    /// <summary>Refreshes the nodes' states. Between rounds, each keeps its state from the last round.</summary>
    public void Look(Func<NodeId, NodeStanding> nodes, bool isRoundOpen)
    {
        rows.ChangeAll(
            (id, row) =>
            {
                var node = nodes(id);
                var part = isRoundOpen ? node.Part : row.Part;
                string? cause = isRoundOpen ? node.Cause?.ToString() : row.Cause;
                string? why = isRoundOpen ? node.Why : row.Why;
                if (!row.Present && _sentAway.TryGetValue(id, out var away))
                {
                    cause = away.Cause.ToString();
                    why = away.Why;
                }

                return row with
                {
                    Keyed = node.Keyed,
                    Slot = node.Slot?.Index,
                    Part = part,
                    Cause = cause,
                    Why = why,
                    Awaited = node.Awaited,
                    Silent = node.Silent,
                };
            }
        );
    }

    private void Forget(NodeId departed)
    {
        _gone.Enqueue(departed);
        while (_gone.Count > MaxGone)
        {
            var oldest = _gone.Dequeue();
            if (!_connections.ContainsKey(oldest) && !_gone.Contains(oldest))
            {
                rows.Remove(oldest);
                _sentAway.Remove(oldest);
                _names.Remove(oldest.ToString());
                Forgotten++;
            }
        }
    }
}
