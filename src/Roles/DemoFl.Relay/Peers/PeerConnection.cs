using System.Net;
using DemoFl.Protocol;
using DemoFl.Relay.Audit;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;

namespace DemoFl.Relay.Peers;

/// <summary>
/// One connection as its port's gate sees it: who is there, what it has done, whether a session has joined on it. A feature of the connection,
/// so that the calls on it find it. What is wrong with it is reported once. Thread-safe.
/// </summary>
/// <param name="connection">The connection, below TLS.</param>
/// <param name="port">What it came to.</param>
/// <param name="audit">Where to report.</param>
/// <param name="limits">What it may do.</param>
/// <param name="members">Connections by the node that joined on them first.</param>
/// <param name="joined">Called once, when the first session joins or the connection ends.</param>
internal sealed class PeerConnection(
    ConnectionContext connection, PortKind port, AuditLog audit, HostLimits limits, AddressQuota members, Action joined)
{
    private readonly Lazy<bool?> _isOfOwnUser = new(() =>
        connection is { LocalEndPoint: IPEndPoint server, RemoteEndPoint: IPEndPoint client } ? SocketUsers.AreSame(server, client) : null
    );

    private string? _node;
    private int _hasJoined;
    private int _hasReported;
    private int _isClosing;
    private int _openCalls;
    private int _answeredCalls;
    private int _abandonedCalls;
    private long _unjoinedBytes;

    public PortKind Port => port;

    /// <summary>By what limits count.</summary>
    public string Address { get; } = AddressQuota.AddressOf(connection.RemoteEndPoint);

    /// <summary>Address and port, in gRPC's notation.</summary>
    public string Peer { get; } = PeerName.Of(connection.RemoteEndPoint);

    /// <summary>
    /// What a node's proof on this connection binds itself to: the hash of the certificate that the server showed on it, or zero in plaintext. Set
    /// before the TLS handshake.
    /// </summary>
    public Hash256 Binding { get; set; }

    /// <summary>Whether the other end is a process of the server's own user; null if this system does not say.</summary>
    public bool? IsOfOwnUser => _isOfOwnUser.Value;

    public bool IsJoined => Volatile.Read(ref _hasJoined) != 0;

    /// <summary>Whether it sent anything yet that was taken.</summary>
    public bool HasSent => Interlocked.Read(ref _unjoinedBytes) > 0;

    /// <summary>A session was proven or named on it: from now on it is a member's, and counts as its first one's.</summary>
    /// <param name="node">Whose; null for an institution's, and for a connection that ends.</param>
    public void Join(string? node = null)
    {
        if (Interlocked.Exchange(ref _hasJoined, 1) != 0)
        {
            return;
        }

        joined();
        if (node is null)
        {
            return;
        }

        bool isFull;
        lock (members)
        {
            isFull = members.Take(node) is not null;
            _node = isFull ? null : node;
        }

        if (isFull)
        {
            End(AuditKind.LimitReached, $"more than {limits.MaxConnectionsPerNode} connections of one node");
        }
    }

    /// <summary>The connection has ended.</summary>
    public void Close()
    {
        Join();
        lock (members)
        {
            if (_node is not null)
            {
                members.Return(_node);
                _node = null;
            }
        }
    }

    public void CallBegan() => Interlocked.Increment(ref _openCalls);

    /// <param name="abandoned">Given up by the caller.</param>
    public void CallEnded(bool abandoned)
    {
        Interlocked.Decrement(ref _openCalls);
        Interlocked.Increment(ref abandoned ? ref _abandonedCalls : ref _answeredCalls);
        if (Port == PortKind.Pages)
        {
            // There is no session to wait for, and who watches the pages may stay: the limit is each request's.
            Interlocked.Exchange(ref _unjoinedBytes, 0);
        }

        if (abandoned && !IsJoined && Volatile.Read(ref _abandonedCalls) > limits.MaxUnjoinedAbandonedCalls)
        {
            End(AuditKind.LimitReached, $"more than {limits.MaxUnjoinedAbandonedCalls} calls opened and abandoned before a session");
        }
    }

    /// <summary>Bytes came in before the first session, or of a page's request.</summary>
    public void Received(long bytes)
    {
        if (Interlocked.Add(ref _unjoinedBytes, bytes) > limits.MaxUnjoinedBytes && !IsJoined)
        {
            string what = Port == PortKind.Pages ? "in one request" : "before a session";
            End(AuditKind.LimitReached, $"more than {limits.MaxUnjoinedBytes} bytes sent {what}");
        }
    }

    /// <summary>
    /// The time for a first session has passed. One that asked and was answered is told to close, which lets an open call finish, and is closed when
    /// the next deadline finds it still there.
    /// </summary>
    public void JoinDeadlinePassed()
    {
        // A page's call that is open still has its own deadlines, or watches.
        if (IsJoined || (Port == PortKind.Pages && Volatile.Read(ref _answeredCalls) + Volatile.Read(ref _openCalls) > 0))
        {
            return;
        }

        bool wasAnswered = Volatile.Read(ref _answeredCalls) > 0;
        if (wasAnswered && Interlocked.Exchange(ref _isClosing, 1) == 0)
        {
            connection.Features.Get<IConnectionLifetimeNotificationFeature>()?.RequestClose();
            return;
        }

        if (wasAnswered && Volatile.Read(ref _openCalls) == 0)
        {
            End(AuditKind.SlowReader, $"responses not read {limits.ClosePatience.TotalSeconds:0.###} s after the connection was told to close");
            return;
        }

        string missing = Port == PortKind.Pages ? "request" : "session";
        End(AuditKind.DeadlineExpired, $"no {missing} within {limits.JoinDeadline.TotalSeconds:0.###} s");
    }

    /// <summary>Says what is wrong with the connection, unless something has been said already.</summary>
    public void Report(AuditKind kind, string reason, bool isExpected = false)
    {
        if (Interlocked.Exchange(ref _hasReported, 1) == 0)
        {
            audit.Record(new AuditEvent(kind, Peer, null, "connection", reason) { IsExpected = isExpected }, Address);
        }
    }

    private void End(AuditKind kind, string reason)
    {
        Report(kind, reason);
        connection.Abort(new ConnectionAbortedException(reason));
    }
}
