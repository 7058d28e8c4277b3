using System.Collections.Concurrent;

namespace DemoFl.Coordinator.Sessions;

/// <summary>Who is connected. A node that joins again replaces its earlier session. Thread-safe.</summary>
internal sealed class SessionTable
{
    /// <summary>The metadata entry that carries a session's token.</summary>
    public const string TokenHeader = "demofl-session";

    private readonly ConcurrentDictionary<NodeId, Session> _byNode = new();
    private readonly ConcurrentDictionary<string, Session> _byToken = new();

    /// <summary>Nobody is waited for any more.</summary>
    public bool IsOver { get; private set; }

    public IEnumerable<Session> All => _byNode.Values;

    /// <summary>What waits in the fullest mailbox, of either kind.</summary>
    public (int Short, int Bulk) DeepestMailbox => All.Select(s => s.Mailbox?.Depth ?? default).Aggregate(
        (Short: 0, Bulk: 0), (most, depth) => (Math.Max(most.Short, depth.Short), Math.Max(most.Bulk, depth.Bulk)));

    public Session? Find(NodeId node) => _byNode.GetValueOrDefault(node);

    public void Add(Session session)
    {
        _byToken[session.Token] = session;
        _byNode.AddOrUpdate(session.Node, session, (_, earlier) =>
        {
            _byToken.TryRemove(new KeyValuePair<string, Session>(earlier.Token, earlier));
            earlier.Close();
            return session;
        });
        if (IsOver)
        {
            session.Close();
        }
    }

    /// <summary>Lets everyone go who is here, and whoever still comes: there is nothing to wait for.</summary>
    public void End()
    {
        IsOver = true;
        foreach (var session in All)
        {
            session.Close();
        }
    }

    /// <summary>False when the node has joined again in the meantime.</summary>
    public bool Remove(Session session)
    {
        _byToken.TryRemove(new KeyValuePair<string, Session>(session.Token, session));
        return _byNode.TryRemove(new KeyValuePair<NodeId, Session>(session.Node, session));
    }

    /// <summary>The session of a token, or null.</summary>
    public Session? Find(string token) => _byToken.GetValueOrDefault(token);

    /// <summary>Whether it has not ended yet.</summary>
    public bool Has(Session session) => _byToken.ContainsKey(session.Token);
}
