using System.Security.Cryptography;
using System.Text;
using DemoFl.Coordinator.Sessions;
using DemoFl.Identity;
using DemoFl.Relay.Audit;
using DemoFl.V1;
using DemoFl.Wire;
using Microsoft.Extensions.Logging;

namespace DemoFl.Relay.Access;

/// <summary>The nodes and people that a server admits, across all its runs. Thread-safe.</summary>
internal sealed class ServerMembers : IDisposable
{
    private static readonly TimeSpan Pace = TimeSpan.FromSeconds(1);

    private readonly ChangeSignal _change = new();
    private readonly RosterStore? _store;
    private readonly AuditLog _audit;
    private readonly ILogger _logger;
    private readonly ITimer? _refreshes;
    private volatile Person[] _people = [];

    public ServerMembers(ServerSettings settings, AuditLog audit, TimeProvider clock, ILogger<ServerMembers> logger)
    {
        Nodes = new RemovedNodes(settings.Trust);
        _store = settings.Rosters;
        _audit = audit;
        _logger = logger;
        if (_store is not null)
        {
            ListPeople(_store.Current);
            _store.Changed += Adopt;
            _refreshes = clock.CreateTimer(_ => _store.Refresh(), null, Pace, Pace);
        }
    }

    /// <summary>The trust policy without the nodes that an operator has removed.</summary>
    public RemovedNodes Nodes { get; }

    /// <inheritdoc cref="Presence.NodeExpiries"/>
    public Presence.NodeExpiries Expiries { get; } = new();

    /// <summary>Completes at the next version of the signed roster.</summary>
    public Task Change => _change.Next;

    /// <summary>The version of the signed roster; 0 without one.</summary>
    public ulong Version => (ulong)(_store?.Current.Version ?? 0);

    /// <summary>The names and roles of the signed roster's people.</summary>
    public IEnumerable<AccessToken> People => _people.Select(person => new AccessToken { Name = person.Entry.Name, Role = person.Role });

    /// <summary>The frame that brings a node up to date, or null. The caller must send it.</summary>
    public static ServerFrame? NewsFor(Session session, RosterStore? store) =>
        store?.Current is { } roster && session.AdvanceRoster((ulong)roster.Version) ? new ServerFrame { Roster = roster.Text } : null;

    /// <summary>Takes a roster from a node or another server. Its sender gets no answer, and offers it again later.</summary>
    public void Hear(string text)
    {
        try
        {
            _store?.Offer(RosterMessages.Text(text));
        }
        catch (IdentityFileException e)
        {
            string problem = $"A newer roster cannot be stored, so the earlier one stays in force: {e.Message}";
            _logger.ReportAgain(ServerCodes.RosterNotStored.Of(problem));
        }
    }

    /// <summary>The listed person with this token and the signal of their removal, or null.</summary>
    public (string Name, AccessRole Role, CancellationToken Removed)? FindPerson(string token)
    {
        byte[] hash = Encoding.ASCII.GetBytes(JoinTokens.HashOf(token));
        var found = Array.Find(_people, p => CryptographicOperations.FixedTimeEquals(Encoding.ASCII.GetBytes(p.Entry.TokenHash), hash));
        return found is null ? null : (found.Entry.Name, found.Role, found.Removal.Token);
    }

    public void Dispose()
    {
        _refreshes?.Dispose();
        _store?.Changed -= Adopt;
    }

    private void Adopt(SignedRoster roster)
    {
        ListPeople(roster);
        _audit.RecordAction(new AuditedAction("organiser", "publish-roster", roster.ToString()));
        Log.RosterAdopted(_logger, roster.Version);
        _change.Raise();
    }

    private void ListPeople(SignedRoster roster)
    {
        var before = _people;
        _people = [.. roster.Content.People.Select(entry => Known(entry) ?? new Person(entry, new()))];
        foreach (var removed in before.Except(_people))
        {
            // The callbacks abort open calls on the thread pool, not under the store's lock.
            _ = removed.Removal.CancelAsync();
        }

        // A person who stays keeps the signal that their open calls watch.
        Person? Known(RosterPerson entry) => Array.Find(before, person => person.Entry == entry);
    }

    private sealed record Person(RosterPerson Entry, CancellationTokenSource Removal)
    {
        public AccessRole Role => Enum.Parse<AccessRole>($"{Entry.Role}");
    }
}
