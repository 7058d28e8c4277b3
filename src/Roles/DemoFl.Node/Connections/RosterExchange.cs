using DemoFl.Consent;
using DemoFl.Identity;
using DemoFl.V1;
using DemoFl.Wire;
using Grpc.Core;

namespace DemoFl.Node.Connections;

/// <summary>A node's side of the roster on one stream: takes newer signed versions, and decides whether the server is trusted.</summary>
internal sealed class RosterExchange(NodeOptions options)
{
    /// <summary>The name by which every server calls itself.</summary>
    public const string AnyServer = "server";

    private readonly RosterTrust? _trust = options.Trust as RosterTrust;

    /// <summary>The version that the server knows this node to have. Another stream may have brought a newer one meanwhile.</summary>
    private SignedRoster? _known = (options.Trust as RosterTrust)?.Store?.Current;

    public ulong Version => (ulong)(_known?.Version ?? 0);

    /// <summary>A node's version, and whether its owner has yet to approve it; null without a signed roster.</summary>
    public static RosterStanding? StandingOf(ITrustPolicy trust) =>
        trust is RosterTrust { Store.Current: var newest, Approved: var approved }
            ? new RosterStanding { Version = (ulong)newest.Version, Waits = approved?.Current.Version < newest.Version }
            : null;

    /// <summary>The server's name in the roster, unless the owner's policy uses the name that the server gives itself.</summary>
    public static string NameOf(Credentials server, ITrustPolicy trust, OwnerPolicy? policy)
    {
        if (trust is not RosterTrust { Roster: var roster } || roster.Find(server.PublicKey.Span) is not { } listed)
        {
            return server.Name;
        }

        bool isOwnName = server.Name == AnyServer || (trust is RosterTrust { Store: null } && roster.Find(server.Name) is null);
        return isOwnName && policy?.Servers?.Contains(server.Name) == true ? server.Name : listed.Name;
    }

    /// <summary>The text for a server whose signed roster is older; otherwise empty.</summary>
    public string NewerThan(ulong version) => version > 0 && version < Version ? _known!.Text : "";

    /// <summary>Stores a version that the server relays.</summary>
    /// <exception cref="NodeRefusedException">It is older, forged or truncated. An honest server sends none such.</exception>
    /// <exception cref="RecordException">It cannot be stored, so a restart could undo it.</exception>
    public void Take(string text)
    {
        string? refusal = "This node has no signed roster.";
        var roster = _known?.ParseSuccessor(RosterMessages.Text(text), out refusal);
        if ((roster is null ? refusal : _known!.RefusalOf(roster)) is { } reason)
        {
            throw new NodeRefusedException($"{options.Name} refuses the server {options.Server}, which offers an invalid roster. {reason}");
        }

        try
        {
            _known = roster;
            _trust!.Store!.Offer(roster!);
        }
        catch (IdentityFileException e)
        {
            throw new RecordException(e.Message, e);
        }
    }

    /// <summary>
    /// A roster that lists servers decides; otherwise TLS has authenticated the server, and the key holds for this connection.
    /// </summary>
    /// <exception cref="NodeRefusedException">The roster does not know the server.</exception>
    /// <exception cref="RpcException">The server is removed or not approved yet; another one may take over.</exception>
    public void RequireTrusted(Credentials server)
    {
        if (_trust is not { Roster: var roster } || roster.Find(server.PublicKey.Span) is { IsServer: true })
        {
            return;
        }

        var signed = _trust.Store?.Current;
        bool isRemoved = signed?.Revokes(server.PublicKey.Span) == true;
        if (isRemoved || signed?.Content.Members.Find(server.PublicKey.Span) is { IsServer: true })
        {
            options.Servers?.Shun(options.Server);
            string reason = isRemoved ? $"{signed} has removed this server" : $"this server is new in {signed}, which is not approved here";
            throw new RpcException(new Status(StatusCode.Unavailable, reason));
        }

        if ((signed?.Content.Members ?? roster).Entries.Any(e => e.IsServer))
        {
            throw new NodeRefusedException(
                $"The server '{server.Name}' signs with a key that the roster does not list. Wrong server, or an old roster."
            );
        }
    }
}
