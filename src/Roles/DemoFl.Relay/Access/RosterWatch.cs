using DemoFl.Coordinator.Sessions;
using DemoFl.Identity;
using DemoFl.Relay.Audit;

namespace DemoFl.Relay.Access;

/// <summary>Relays an updated roster to a run's nodes, and closes the sessions of those that it no longer lists.</summary>
internal sealed class RosterWatch : IDisposable
{
    private static readonly TimeSpan Pace = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private readonly RosterTrust _trust;
    private readonly SessionTable _sessions;
    private readonly AuditLog _audit;
    private readonly TimeProvider _clock;
    private readonly Action<Session, string> _sendingAway;
    private readonly ITimer _looks;
    private Roster _known;

    /// <param name="trust">Supplies the current roster.</param>
    /// <param name="sessions">All node sessions.</param>
    /// <param name="audit">Records each unlisted node.</param>
    /// <param name="clock">Drives the polling timer.</param>
    /// <param name="sendingAway">Called with each evicted session and the reason.</param>
    public RosterWatch(
        RosterTrust trust,
        SessionTable sessions,
        AuditLog audit,
        TimeProvider clock,
        Action<Session, string>? sendingAway = null
    )
    {
        _trust = trust;
        _sessions = sessions;
        _audit = audit;
        _clock = clock;
        _known = trust.Roster;
        _sendingAway = sendingAway ?? ((_, _) => { });
        _looks = clock.CreateTimer(static watch => ((RosterWatch)watch!).Look(), this, Pace, Pace);
        trust.Store?.Changed += OnChanged;
    }

    public void Dispose()
    {
        _looks.Dispose();
        _trust.Store?.Changed -= OnChanged;
    }

    /// <summary>
    /// Applies the current roster to one session. A new session needs it, because the roster may have changed during its join.
    /// </summary>
    public void Check(Session session)
    {
        string name = session.Credentials.Name;
        var key = session.Credentials.PublicKey;
        var certificate = session.Credentials.Certificate;
        var decision = NodeRoles.RefusalOf(session, _trust) ?? _trust.Judge(new IdentityClaim(name, key, certificate), _clock.GetUtcNow());
        if (decision is TrustDecision.Refused refused)
        {
            _audit.Record(
                new AuditEvent(AuditKind.JoinRefused, session.From.Peer, session, "a newer roster", refused.Reason),
                session.From.Address
            );
            _sendingAway(session, refused.Reason);
            session.Close();
            return;
        }

        // A node refuses a server whose versions arrive out of order.
        lock (_gate)
        {
            if (ServerMembers.NewsFor(session, _trust.Store) is { } news)
            {
                session.Send(news);
            }
        }
    }

    private void OnChanged(SignedRoster roster) => Look();

    private void Look()
    {
        var roster = _trust.Roster;
        if (Interlocked.Exchange(ref _known, roster) != roster)
        {
            _sessions.All.ToList().ForEach(Check);
        }
    }
}
