using DemoFl.Relay.Audit;
using DemoFl.Coordinator.Sessions;
using DemoFl.Node.Connections;
using Grpc.Core;

namespace DemoFl.Relay.Peers;

/// <summary>Who is behind a call, as far as the call has shown, and why the server ended it if it did. Belongs to the call.</summary>
internal sealed class CallOrigin(PeerConnection connection, AddressQuota unjoinedCalls)
{
    /// <summary>Under which a call's state holds it.</summary>
    public static readonly object Key = new();

    private int _holdsQuota;
    private OpenCalls? _calls;

    /// <summary>Who the caller proved to be; admitted or not.</summary>
    public Session? Session { get; private set; }

    /// <summary>Why the server ended the call, where the status cannot tell; null when it did not.</summary>
    public (AuditKind Kind, string Reason)? Ending { get; private set; }

    /// <inheritdoc cref="AuditEvent.IsExpected"/>
    public bool IsRefusalExpected { get; set; }

    public PeerConnection Connection => connection;

    public static CallOrigin Of(ServerCallContext context) => (CallOrigin)context.UserState[Key];

    /// <summary>The session for which a call was let in.</summary>
    /// <exception cref="RpcException">Unauthenticated: it has ended since.</exception>
    public static Session SessionOf(ServerCallContext context, SessionTable sessions) => Of(context).Session is { } session && sessions.Has(session)
        ? session
        : throw new RpcException(new Status(StatusCode.Unauthenticated, "The session of this call has ended; join on the control stream again."));

    /// <summary>Null when the call may go on, else which limit forbids it.</summary>
    public string? Begin()
    {
        if (connection.IsJoined)
        {
            return null;
        }

        string? full = unjoinedCalls.Take(connection.Address);
        _holdsQuota = full is null ? 1 : 0;
        return full;
    }

    /// <summary>The caller has proven who it is.</summary>
    public void Prove(Session session) => Session = session;

    /// <summary>The call belongs to a session.</summary>
    public void Admit(Session session)
    {
        Session = session;
        connection.Join(session.Node.Value.ToString());
        End();
    }

    /// <summary>Counts the call among its caller's; false when these are as many as may be.</summary>
    public bool Join(OpenCalls calls, int most)
    {
        _calls = calls.TryBegin(most) ? calls : null;
        return _calls is not null;
    }

    /// <summary>The call is a member's.</summary>
    public void Admit()
    {
        connection.Join();
        End();
    }

    /// <summary>Says why the server ends the call; the first word counts.</summary>
    public void Explain(AuditKind kind, string reason) => Ending ??= (kind, reason);

    /// <summary>Explains a failed join. Nodes try every server and every job, so the refusals of the others are expected.</summary>
    public void ExplainJoin(RpcException refusal)
    {
        IsRefusalExpected = Ending is null && (CallFailure.HasNoRun(refusal) || CallFailure.IsNotASite(refusal));
        Explain(AuditKind.JoinRefused, refusal.Status.Detail);
    }

    /// <summary>The call is over: gives back what it holds.</summary>
    public void Close()
    {
        End();
        _calls?.End();
    }

    /// <summary>The caller is a stranger no more, or gone.</summary>
    private void End()
    {
        if (Interlocked.Exchange(ref _holdsQuota, 0) != 0)
        {
            unjoinedCalls.Return(connection.Address);
        }
    }
}
