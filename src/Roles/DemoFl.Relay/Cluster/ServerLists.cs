using DemoFl.Identity;
using DemoFl.Institution;
using DemoFl.V1;
using DemoFl.Wire;
using Google.Protobuf;

namespace DemoFl.Relay.Cluster;

/// <summary>Converts server lists to and from their message.</summary>
internal static class ServerLists
{
    public static ServerList ToWire(this PeerList list) =>
        new()
        {
            Name = list.Run,
            Version = list.Version,
            Servers =
            {
                list.Members.Select(m => new ListedServer
                {
                    Name = m.Name,
                    Address = m.Address.OriginalString,
                    PublicKey = Field.Of(m.PublicKey),
                }),
            },
        };

    /// <summary>Names and addresses may repeat, because a configuration lists a server beside its replacement.</summary>
    /// <exception cref="WireFormatException">Malformed, or beyond a limit.</exception>
    public static PeerList FromWire(ServerList list) =>
        new(list.Name, Field.List(list.Servers, "servers", ConsensusRules.MaxMembers, FromWire)) { Version = list.Version };

    /// <inheritdoc cref="FromWire(ServerList)"/>
    public static PeerList Parse(ReadOnlySpan<byte> list)
    {
        try
        {
            return FromWire(ServerList.Parser.ParseFrom(list));
        }
        catch (InvalidProtocolBufferException e)
        {
            throw new WireFormatException($"A server list is malformed: {e.Message}");
        }
    }

    /// <summary>The voters and the wanted servers of a configuration.</summary>
    /// <exception cref="WireFormatException">Its content is malformed.</exception>
    public static Peer[] ServersOf(Configuration configuration) =>
        [.. Parse([.. configuration.Target.Content]).Members.Where(m => configuration.All.Contains(m.Id))];

    private static Peer FromWire(ListedServer server)
    {
        bool hasValidIdentity = NodeName.IsValid(server.Name) && IdentityPublicKey.IsValid(server.PublicKey.Span);
        if (hasValidIdentity && Uri.TryCreate(server.Address, UriKind.Absolute, out var address) && address.Scheme == Uri.UriSchemeHttps)
        {
            return new Peer(server.Name, address, server.PublicKey.Memory);
        }

        throw new WireFormatException("A listed server has a malformed name, address or key.");
    }
}
